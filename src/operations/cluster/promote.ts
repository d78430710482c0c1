import { advice, Deadline, etcdctl, hint, sleep } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { ClientError, hasReason } from '../../client/index.ts';
import type { MemberPromoteResponse } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { OperationError } from '../../base/operation-error.ts';
import { lacksQuorum, requestFailure } from './failures.ts';
import { listMembers, memberName } from './members.ts';
import { problemText, surveyMembers } from './view.ts';

const RETRY_MS = 1000;
/** The minimum timeout of a request, because even an attempt at the very end of the wait needs time for a response. */
const MIN_REQUEST_MS = 2000;

/** Shortens the request timeout so that requests do not outlast a wait of `waitMs`. Does nothing if `waitMs` is 0. */
export function limitToWait(access: ClusterAccess, waitMs: number): ClusterAccess {
  if (waitMs <= 0) return access;
  const end = Deadline.after(waitMs);
  const timeoutMs = (): number => Math.min(access.requestTimeoutMs, Math.max(end.remainingMs(), MIN_REQUEST_MS));
  return {
    ...access,
    get requestTimeoutMs() {
      return timeoutMs();
    },
    freshBounds: () => {
      const limitMs = timeoutMs();
      return { deadline: Deadline.after(limitMs, limitMs < access.requestTimeoutMs ? 'wait' : 'command-timeout') };
    },
  };
}

interface PromoteDependencies {
  readonly access: ClusterAccess;
  readonly signal?: AbortSignal | undefined;
  /** Called with the progress of the learner: `m3: 61% of 842 revisions`. */
  readonly onProgress: (state: string) => void;
}

/**
 * Promotes a learner, and retries once a second until it has caught up with the leader.
 * @param waitMs how long to keep trying, or 0 for a single attempt
 * @throws OperationError `not-ready` or `interrupted`
 */
export async function promoteMember(
  { access: unlimited, signal, onProgress }: PromoteDependencies,
  id: bigint,
  waitMs: number,
): Promise<MemberPromoteResponse> {
  const access = limitToWait(unlimited, waitMs);
  const { cluster } = await access.client();
  const deadline = Deadline.after(waitMs);
  const again = etcdctl`member promote ${formatId(id)} --wait=10m`;
  const bounds = () => ({ ...access.freshBounds(), ...(signal && { signal }) });
  for (let isRetry = false; ; isRetry = true) {
    const result = await cluster.memberPromote({ ID: id }, bounds()).catch(requestFailure);
    if (!(result instanceof ClientError)) return result;
    if (signal?.aborted) break;
    // The learner was already promoted, by an earlier attempt that timed out or by another client.
    if (isRetry && isVoter(result)) return cluster.memberList({ linearizable: true }, bounds());
    if (!isBehind(result) && !(waitMs > 0 && lacksQuorum(result))) throw result;
    const state = await learnerState(access, id).catch(() => `${formatId(id)} is still a learner`);
    if (deadline.remainingMs() <= RETRY_MS) {
      const fix = hint`${waitMs > 0 ? 'to continue' : 'to wait until it has caught up'}: ${again}`;
      throw new OperationError('not-ready', result.message, { details: [state, fix], cause: result });
    }
    onProgress(state);
    await sleep(RETRY_MS, signal);
    if (signal?.aborted) break;
  }
  throw new OperationError('interrupted', `${formatId(id)} is still a learner`, {
    details: [advice`To continue: ${again}`],
  });
}

const isBehind = ({ message }: ClientError): boolean => hasReason(message, 'learner-behind');
const isVoter = ({ message }: ClientError): boolean => hasReason(message, 'not-a-learner');

async function learnerState(access: ClusterAccess, id: bigint): Promise<string> {
  const directory = await listMembers(access);
  const [state] = await surveyMembers(
    access,
    directory,
    directory.members.filter(({ ID }) => ID === id),
  );
  if (state === undefined) return `${formatId(id)} is no longer a member`;
  if (state.error !== undefined) return problemText(state);
  const { maintenance } = await access.client();
  const leading = (await maintenance.status(access.freshBounds())).header?.revision ?? 0n;
  const share = leading === 0n ? 0n : ((state.status.header?.revision ?? 0n) * 100n) / leading;
  return `${memberName(state.member)}: ${share}% of ${leading} revisions`;
}
