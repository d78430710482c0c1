import { type CallBounds, ClientError } from '../../client/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import { type MemberStatus, readLinearizable, readStatus, requestFailure, sleep } from '../cluster/index.ts';
import { type DefragDependencies, requestBounds, waitDeadline } from './dependencies.ts';
import type { Target } from './target.ts';

const POLL_MS = 1000;
/** A member that is this many log entries behind has caught up. At 5,000, etcd refuses requests. */
const FEW_ENTRIES = 100n;

/**
 * Waits until a member serves requests, follows a leader and has caught up with it. etcd does not even tell the status
 * of a member while it defragments.
 * @throws ClientError after 15 minutes, or after the timeout if one was given
 */
export async function waitUntilServing(deps: DefragDependencies, target: Target): Promise<MemberStatus> {
  const { signal } = deps;
  const deadline = waitDeadline(deps);
  for (;;) {
    let failure = new ClientError('rpc', 'the member has not caught up with the leader');
    try {
      const bounds = { deadline: deadline.min(requestBounds(deps).deadline), signal };
      const status = await readStatus(target.client, bounds);
      const committed = await committedIndex(target, status, bounds);
      // A cluster that has lost its quorum has no leader to follow.
      const isLed = status.leader !== 0n || target.status.leader === 0n;
      if (isLed && committed - status.raftAppliedIndex <= FEW_ENTRIES) return status;
    } catch (error) {
      failure = requestFailure(error);
    }
    if (signal.aborted || deadline.hasPassed) throw failure;
    // An interrupt ends the pause; the next round then fails.
    await sleep(POLL_MS, signal);
  }
}

/** The leader knows best what is committed. A member that was away does not know yet what it missed. */
async function committedIndex({ client, others }: Target, status: MemberStatus, bounds: CallBounds): Promise<bigint> {
  const leader = others.find(({ member }) => member.ID === status.leader);
  if (leader !== undefined) return (await leader.client.maintenance.status(bounds)).raftIndex;
  // 3.3 does not tell its committed index. A linearizable read waits until the member has applied it.
  const isFollower = ![0n, status.header?.member_id].includes(status.leader);
  if (isFollower && !supports(status.version, 'statusAppliedIndex')) await readLinearizable(client, bounds);
  return status.raftIndex;
}
