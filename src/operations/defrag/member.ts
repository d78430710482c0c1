import { Deadline, sleep, warning } from '../../base/index.ts';
import { type CallBounds, ClientError } from '../../client/index.ts';
import { isTransient, mayHaveBeenApplied } from '../../client/outcome.ts';
import { StatusCode } from '../../protocol/grpc/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import { type MemberStatus, readLinearizable, readStatus, requestFailure } from '../cluster/index.ts';
import { type DefragDependencies, requestBounds, waitDeadline } from './dependencies.ts';
import type { DefragMember } from './report.ts';
import { describeTarget, MemberFailure, type Target } from './target.ts';

const POLL_MS = 1000;
/**
 * A member has caught up if it is at most this many log entries behind. etcd refuses requests when it is 5,000 entries
 * behind.
 */
const MAX_LAG_ENTRIES = 100n;

/**
 * Waits until a member serves requests, follows a leader and has caught up with it. A member does not even answer
 * status requests while it defragments.
 * @throws ClientError after 15 minutes, or after the timeout if the user gave one
 */
async function waitUntilServing(deps: DefragDependencies, target: Target): Promise<MemberStatus> {
  const { signal } = deps;
  const deadline = waitDeadline(deps);
  for (;;) {
    let failure = new ClientError('rpc', 'the member has not caught up with the leader');
    try {
      const bounds = { deadline: deadline.min(requestBounds(deps).deadline), signal };
      const status = await readStatus(target.client, bounds);
      const committed = await committedIndex(target, status, bounds);
      // Wait for a leader only if the member had one before the defragmentation, because a cluster without a quorum
      // elects none.
      const isLed = status.leader !== 0n || target.status.leader === 0n;
      if (isLed && committed - status.raftAppliedIndex <= MAX_LAG_ENTRIES) return status;
    } catch (error) {
      failure = requestFailure(error);
    }
    if (signal.aborted || deadline.hasPassed) throw failure;
    // An interrupt ends this pause early, and the next iteration then throws.
    await sleep(POLL_MS, signal);
  }
}

/**
 * Asks the leader for the committed index if possible, because a member that was paused does not know yet what it
 * missed.
 */
async function committedIndex({ client, others }: Target, status: MemberStatus, bounds: CallBounds): Promise<bigint> {
  const leader = others.find(({ member }) => member.ID === status.leader);
  if (leader !== undefined) return (await leader.client.maintenance.status(bounds)).raftIndex;
  // etcd 3.3 does not report its committed index. Instead, a linearizable read waits until the member has caught up.
  const isFollower = ![0n, status.header?.member_id].includes(status.leader);
  if (isFollower && !supports(status.version, 'statusAppliedIndex')) await readLinearizable(client, bounds);
  return status.raftIndex;
}

/** Defragments one member and waits until it serves requests again. @throws MemberFailure */
export async function defragmentMember(deps: DefragDependencies, target: Target): Promise<DefragMember> {
  const { signal, timeoutMs, onProgress } = deps;
  const startMs = performance.now();
  const describe = () => ({ ...describeTarget(target), tookMs: performance.now() - startMs });
  const failure = (result: 'failed' | 'busy', error: ClientError) =>
    new MemberFailure({ ...describe(), result }, error);
  onProgress({ kind: 'started', member: describe() });
  const bounds = { ...(timeoutMs !== undefined && { deadline: Deadline.after(timeoutMs) }), signal };
  const error = await target.client.maintenance.defragment(bounds).then(() => undefined, requestFailure);
  let member = describe();
  if (error === undefined) onProgress({ kind: 'defragmented', member });
  // The member continues to defragment after the client has stopped waiting.
  else if (error.code === StatusCode.DeadlineExceeded || error.code === StatusCode.Canceled)
    throw failure('busy', error);
  // After a lost connection, the member may still be busy or may have finished, so that case is checked below.
  else if (!isTransient(error) || !mayHaveBeenApplied(error)) throw failure('failed', error);
  const after = await waitUntilServing(deps, target).catch(requestFailure);
  if (after instanceof ClientError) {
    if (error !== undefined) throw failure('busy', error);
    throw failure('failed', after.wrap(`it is defragmented, but does not serve requests yet: ${after.message}`));
  }
  if (target.isBalanced || after.header?.member_id !== target.status.header?.member_id) {
    const text = `${target.endpoint} leads to several members: it is not known which one was defragmented`;
    const unknown = { id: 0n, name: '', endpoint: target.endpoint, tookMs: member.tookMs };
    if (error !== undefined || target.selectedBy === 'member')
      throw new MemberFailure({ ...unknown, result: 'failed' }, error ?? new ClientError('rpc', text));
    onProgress({ kind: 'warning', text: warning`${text}; name each member in --endpoints, or use --cluster` });
    return { ...unknown, result: 'done' };
  }
  if (error !== undefined) {
    // A smaller file proves that the defragmentation finished, because no other operation shrinks the file.
    if (after.dbSize >= target.status.dbSize) throw failure('failed', interrupted(error));
    member = describe();
    onProgress({ kind: 'defragmented', member });
  }
  const done = { ...member, result: 'done', sizeAfter: after.dbSize } as const;
  onProgress({ kind: 'serving', member: done });
  return done;
}

/**
 * The error for a member that may have crashed while defragmenting. The run stops, so that it cannot crash the next
 * member too.
 */
const interrupted = ({ message, code, explanations }: ClientError): ClientError =>
  new ClientError('rpc', message, {
    ...(code !== undefined && { code }),
    explanations: [
      ...explanations,
      { cause: 'it serves requests again, but its database is as large as before', hint: 'its log tells why' },
    ],
  });
