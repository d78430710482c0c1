import { Deadline, utf8Encode } from '../../base/index.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import type { ResponseHeader } from '../../wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectTo } from './connections.ts';
import { isDenied, requestFailure } from './failures.ts';
import { ELECTION_MS } from './members.ts';
import { type MemberStatus, readStatus, withAlarms } from './status.ts';
import { hasOwnCorruptAlarm } from './status-alarms.ts';

/** The key that `endpoint health` reads. */
const HEALTH_KEY = utf8Encode('health');

/**
 * Makes a linearizable read. Success proves that the member is in touch with a quorum and has applied all that was
 * committed before the call. So does a refusal, because etcd checks permissions afterwards.
 * @returns undefined if the user may not read the key
 */
export async function readLinearizable(
  { kv }: Client,
  bounds: CallBounds,
  key: Uint8Array = HEALTH_KEY,
): Promise<ResponseHeader | undefined> {
  try {
    return (await kv.range({ key, count_only: true }, bounds)).header;
  } catch (error) {
    if (isDenied(requestFailure(error))) return undefined;
    throw error;
  }
}

/** An endpoint that answered. */
export interface Probe {
  readonly endpoint: string;
  readonly client: Client;
  /** Undefined if the user may not read it. */
  readonly status: MemberStatus | undefined;
  readonly header: ResponseHeader | undefined;
  /** Why the member is not known to be current; undefined if it is. */
  readonly doubt: string | undefined;
}

/** Finds out whether the member at an endpoint is current. Returns the error if it does not answer. */
export async function probeEndpoint(
  access: ClusterAccess,
  endpoint: string,
  { signal, key }: { readonly signal?: AbortSignal | undefined; readonly key?: Uint8Array | undefined },
): Promise<Probe | ClientError> {
  const bounds = (): CallBounds => ({ ...access.freshBounds(), ...(signal && { signal }) });
  const client = await connectTo(access, endpoint).catch(requestFailure);
  if (client instanceof ClientError) return client;
  const answer = await readStatus(client, bounds()).catch(requestFailure);
  if (answer instanceof ClientError && !isDenied(answer)) return answer;
  const status = answer instanceof ClientError ? undefined : await withAlarms({ client, status: answer }, bounds());
  const probe = { endpoint, client, status, header: status?.header };
  if (status?.isLearner) return { ...probe, doubt: 'it is a learner' };
  if (hasOwnCorruptAlarm(status)) return { ...probe, doubt: 'it has a CORRUPT alarm' };
  const hasNoLeader = status?.leader === 0n;
  const election = hasNoLeader && { deadline: Deadline.after(Math.min(ELECTION_MS, access.requestTimeoutMs)) };
  const read = await readLinearizable(client, { ...bounds(), ...election }, key).catch(requestFailure);
  if (!(read instanceof ClientError)) {
    const doubt = status !== undefined && status.alarms === undefined ? 'its alarms could not be read' : undefined;
    return { ...probe, header: read ?? probe.header, doubt };
  }
  return { ...probe, doubt: hasNoLeader ? 'it has no leader' : `a linearizable read failed: ${read.message}` };
}
