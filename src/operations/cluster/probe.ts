import { childController, type Deadline, sleep, utf8Encode } from '../../base/index.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import type { ResponseHeader } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectTo } from './connections.ts';
import { ignoreDenial, isDenied, requestFailure } from './failures.ts';
import { withResends } from './resend.ts';
import { type MemberStatus, readAlarms, readStatus } from './status.ts';
import { hasOwnCorruptAlarm } from './status-alarms.ts';

/** An election takes less than this. */
export const ELECTION_MS = 2000;

/** The key that `endpoint health` reads. */
const HEALTH_KEY = utf8Encode('health');

/**
 * Makes a linearizable read. Success proves that the member is in touch with a quorum and has applied everything that
 * was committed before the call. "Permission denied" proves the same, because etcd checks permissions last.
 * @returns undefined if the user may not read the key
 */
export async function readLinearizable(
  { kv }: Client,
  bounds: CallBounds,
  key: Uint8Array = HEALTH_KEY,
): Promise<ResponseHeader | undefined> {
  const response = await kv.range({ key, count_only: true }, bounds).catch(ignoreDenial);
  return response?.header;
}

/** An endpoint that answered. */
export interface Probe {
  readonly endpoint: string;
  readonly client: Client;
  /** Undefined if the user may not read the member's status. */
  readonly status: MemberStatus | undefined;
  readonly header: ResponseHeader | undefined;
  /** Why the member may lack committed writes. Undefined if it is proved to have all of them. */
  readonly doubt: string | undefined;
  /** Set if the doubt is no sign of a fault, as for a learner that has a leader. */
  readonly isDoubtUsual?: boolean;
}

export interface ProbeOptions {
  readonly signal?: AbortSignal | undefined;
  readonly key?: Uint8Array | undefined;
  /** How long to wait for a member that has no leader. The default is the duration of an election. */
  readonly electedBy?: Deadline;
}

/**
 * Finds out whether the member at an endpoint has applied all committed writes. Returns the error if the member does
 * not answer.
 */
export async function probeEndpoint(
  access: ClusterAccess,
  endpoint: string,
  { signal, key, electedBy }: ProbeOptions,
): Promise<Probe | ClientError> {
  const client = await connectTo(access, endpoint).catch(requestFailure);
  if (client instanceof ClientError) return client;
  using done = childController(signal);
  const bounds = (): CallBounds => ({ ...access.freshBounds(), signal: done.signal });
  const asking = readStatus(client, bounds()).catch(requestFailure);
  // The read is sent in parallel with the status request, to save a round trip.
  const reading = readLinearizable(client, bounds(), key).catch(requestFailure);
  reading.catch(() => undefined);
  const answer = await asking;
  if (answer instanceof ClientError && !isDenied(answer)) return answer;
  const status = answer instanceof ClientError ? undefined : answer;
  const probe = { endpoint, client, status, header: status?.header };
  if (hasOwnCorruptAlarm(status)) return { ...probe, doubt: 'it has a CORRUPT alarm' };
  const hasNoLeader = status?.leader === 0n;
  if (status?.isLearner) return { ...probe, doubt: 'it is a learner', isDoubtUsual: !hasNoLeader };
  if (hasNoLeader) void sleep(electedBy?.remainingMs() ?? ELECTION_MS, done.signal).then(() => done.abort());
  const read = await reading;
  if (read instanceof ClientError)
    return { ...probe, doubt: hasNoLeader ? 'it has no leader' : `a linearizable read failed: ${read.message}` };
  const header = latestHeader(read, status);
  if (status === undefined || status.alarms !== undefined) return { ...probe, header, doubt: undefined };
  const alarms = await withResends({ ...access.freshBounds(), ...(signal && { signal }) }, (each) =>
    readAlarms(client, each),
  );
  const doubt = alarmDoubt({ ...status, alarms });
  return { ...probe, header, status: { ...status, alarms }, doubt, isDoubtUsual: alarms === undefined };
}

function alarmDoubt(status: MemberStatus): string | undefined {
  if (status.alarms === undefined) return 'its alarms could not be read';
  return hasOwnCorruptAlarm(status) ? 'it has a CORRUPT alarm' : undefined;
}

/**
 * Returns the header of a linearizable read, but with the status's revision if that is higher. Behind a proxy, the read
 * and the status may come from different members, and the member that served the read may have lost data.
 */
function latestHeader(read: ResponseHeader | undefined, status: MemberStatus | undefined): ResponseHeader | undefined {
  const other = status?.header;
  if (read === undefined || other === undefined) return read ?? other;
  const isPeer = other.cluster_id === read.cluster_id && other.member_id !== read.member_id && status?.leader !== 0n;
  return isPeer && other.revision > read.revision ? { ...read, revision: other.revision } : read;
}
