import { type CallBounds, type Client, ClientError, failedWith } from '../../../client/index.ts';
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
  readonly details: readonly string[];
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

export async function checkEndpoint(
  access: ClusterAccess,
  clients: Clients,
  endpoint: string,
  bounds: CallBounds,
  send: Sender = sendOnce,
): Promise<Finding> {
  let client: Client;
  try {
    client = await clientOf(access, clients, endpoint);
  } catch (error) {
    if (!(error instanceof ClientError) || error.kind === 'config') throw error;
    return failed(endpoint, error, undefined);
  }
  const startMs = performance.now();
  // A linearizable read of any key succeeds only if the member reaches a quorum.
  const read = await send(bounds, (each) => client.kv.range({ key: keyBytes('health') }, each)).catch(asValue);
  const tookNs = BigInt(Math.round((performance.now() - startMs) * 1e6));
  // "Permission denied" also proves a quorum, because the server checks permissions after the linearizable read.
  if (read instanceof ClientError && !failedWith(read, 'permission-denied')) return failed(endpoint, read, tookNs);
  const finding = { endpoint, tookNs, details: [], hasQuorum: true, ...(await alarmsOf(client, bounds, send)) };
  if (!finding.health) return read instanceof ClientError ? finding : { ...finding, readHeader: read.header };
  if (!(read instanceof ClientError)) return { ...finding, header: read.header ?? finding.header };
  if (finding.header !== undefined) return finding;
  // Before etcd 3.5, the alarm list has no response header, so a status request supplies the header.
  const status = await send(bounds, (each) => client.maintenance.status(each)).catch(asValue);
  return status instanceof ClientError ? finding : { ...finding, header: status.header };
}

const failed = (endpoint: string, failure: ClientError, tookNs: bigint | undefined): Finding => ({
  endpoint,
  health: false,
  tookNs,
  error: failure.message,
  summary: failure.summary(),
  details: failure.lines(),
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
