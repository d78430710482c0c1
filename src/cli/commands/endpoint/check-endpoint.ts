import type { Detail } from '../../../base/index.ts';
import { type CallBounds, type Client, ClientError, failedWith } from '../../../client/index.ts';
import { withResends } from '../../../operations/cluster/index.ts';
import { AlarmType, type ResponseHeader } from '../../../protocol/wire/index.ts';
import type { ClusterAccess } from '../../../operations/index.ts';
import type { EndpointHealth } from '../../printers/index.ts';
import { keyBytes } from '../../command-parts/ranges.ts';

const alarmNames: Readonly<Record<number, string>> = {
  [AlarmType.NOSPACE]: 'NOSPACE',
  [AlarmType.CORRUPT]: 'CORRUPT',
};

/** The result for one endpoint, with additional lines that explain a failure. */
export interface Finding extends EndpointHealth {
  readonly details: readonly Detail[];
  /** The error of the request that failed, if any. */
  readonly failure?: ClientError;
  readonly hasAlarm?: boolean;
  /** Whether the read has succeeded, so that only the alarms can have made the endpoint unhealthy. */
  readonly hasQuorum?: boolean;
  /** The response header, which identifies the member that answered. */
  readonly header?: ResponseHeader | undefined;
  /** If only the alarms have made the endpoint unhealthy, the header of the read. It names the cluster. */
  readonly readHeader?: ResponseHeader | undefined;
}

/** Clients by endpoint, so that repeated checks open no further connections. */
export type Clients = Map<string, Promise<Client>>;

/** A client that could not be created is not kept, so that `--wait` repeats a failed login. */
export function clientOf(access: ClusterAccess, clients: Clients, endpoint: string): Promise<Client> {
  const known = clients.get(endpoint);
  if (known !== undefined) return known;
  const client = access.connect({ endpoints: [endpoint] });
  clients.set(endpoint, client);
  client.catch(() => clients.delete(endpoint));
  return client;
}

/** Sends a request, either once or with retries. */
type Sender = <T>(bounds: CallBounds, request: (bounds: CallBounds) => Promise<T>) => Promise<T>;
const sendOnce: Sender = (bounds, request) => request(bounds);

/** A move of the leader can last as long as the election timeout, which may be several seconds. */
const ALARM_RESEND_MS = [400, 800, 1600, 3200, 6400];
const resendAlarms: Sender = (bounds, request) => withResends(bounds, request, ALARM_RESEND_MS);

/**
 * The requests that are sent again while they have no answer. The request for the alarms is a proposal, which etcd
 * drops without an error while it moves the leader.
 */
export type Resent = 'none' | 'alarms' | 'all';

/** As in Go's etcdctl, the login has the dial timeout, and the deadline of the requests begins after the login. */
export async function checkEndpoint(
  access: ClusterAccess,
  clients: Clients,
  endpoint: string,
  resent: Resent,
): Promise<Finding> {
  let client: Client;
  try {
    client = await clientOf(access, clients, endpoint);
  } catch (error) {
    if (!(error instanceof ClientError) || error.kind === 'config') throw error;
    return failed(endpoint, error, undefined);
  }
  const bounds = access.freshBounds();
  const send = resent === 'all' ? withResends : sendOnce;
  const startMs = performance.now();
  // A linearizable read of any key succeeds only if the member reaches a quorum.
  const read = await send(bounds, (each) => client.kv.range({ key: keyBytes('health') }, each)).catch(asValue);
  const tookNs = BigInt(Math.round((performance.now() - startMs) * 1e6));
  // "Permission denied" also proves a quorum, because the server checks permissions after the linearizable read.
  if (read instanceof ClientError && !failedWith(read, 'permission-denied')) return failed(endpoint, read, tookNs);
  const alarms = await alarmsOf(client, bounds, resent === 'none' ? sendOnce : resendAlarms);
  const finding = { endpoint, tookNs, details: [], hasQuorum: true, ...alarms };
  if (!finding.health) return read instanceof ClientError ? finding : { ...finding, readHeader: read.header };
  if (!(read instanceof ClientError)) return { ...finding, header: read.header ?? finding.header };
  if (finding.header !== undefined) return finding;
  // Before etcd 3.5, the alarm list has no response header, so a status request supplies the header.
  const status = await send(bounds, (each) => client.maintenance.status(each)).catch(asValue);
  return status instanceof ClientError ? finding : { ...finding, header: status.header };
}

/** Whether the server's certificate has expired. Other TLS errors may concern only this client. */
export const hasExpired = ({ failure }: Finding): boolean => failure?.tlsCode === 'CERT_HAS_EXPIRED';

const failed = (endpoint: string, failure: ClientError, tookNs: bigint | undefined): Finding => ({
  endpoint,
  health: false,
  tookNs,
  error: failure.message,
  summary: failure.summary(),
  details: failure.details,
  failure,
});

function asValue(error: unknown): ClientError {
  if (error instanceof ClientError) return error;
  throw error;
}

async function alarmsOf(
  client: Client,
  bounds: CallBounds,
  send: Sender,
): Promise<Pick<Finding, 'health' | 'error' | 'failure' | 'hasAlarm' | 'header'>> {
  try {
    const { alarms, header } = await send(bounds, (each) => client.maintenance.alarm({}, each));
    if (alarms.length === 0) return { health: true, error: '', header };
    const names = alarms.map(({ alarm }) => `${alarmNames[alarm] ?? 'UNKNOWN'} `).join('');
    return { health: false, error: `Active Alarm(s): ${names}`, hasAlarm: true };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return { health: false, error: 'Unable to fetch the alarm list', failure: error };
  }
}
