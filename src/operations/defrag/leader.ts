import { Deadline, type Detail, hint, sleep } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { memberName, requestFailure, successorsOf } from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { DefragDependencies } from './dependencies.ts';
import { memberLabel } from './report.ts';
import type { Target } from './target.ts';

const MOVE_MS = 5000;
const POLL_MS = 50;

export interface LeaderMove {
  readonly from: bigint;
  readonly to: bigint;
}

export const isLeader = ({ status }: Pick<Target, 'status'>): boolean => status.header?.member_id === status.leader;

/**
 * Moves leadership from `leader` to the follower with the highest applied index. While a leader defragments, leases are
 * not renewed and may expire.
 * @throws OperationError `leader-not-moved` if no other member becomes the leader within five seconds
 */
export async function moveLeadership({ signal, onProgress }: DefragDependencies, leader: Target): Promise<LeaderMove> {
  const from = leader.status.leader;
  const [follower] = successorsOf(from, leader.others);
  const transferee = follower?.member ?? (await leader.findRemote())[0];
  if (transferee === undefined) throw notMoved(leader, 'another member: no follower answers');
  const bounds = { deadline: Deadline.after(MOVE_MS, 'fixed'), signal };
  const { maintenance } = leader.client;
  const result = await maintenance.moveLeader({ targetID: transferee.ID }, bounds).catch(requestFailure);
  const name = memberName(transferee);
  const known = [transferee, ...leader.others.map(({ member }) => member)];
  for (;;) {
    // Leadership may have moved in spite of a failure.
    const { leader: to } = await maintenance.status(bounds).catch(() => leader.status);
    if (to !== 0n && to !== from) {
      const elected = known.find(({ ID }) => ID === to) ?? { ID: to, name: '' };
      onProgress({ kind: 'notice', text: `Moved leadership from ${memberLabel(leader)} to ${memberName(elected)}` });
      return { from, to };
    }
    if (result instanceof ClientError) throw notMoved(leader, `${name}: ${result.message}`, result.details);
    if (bounds.deadline.hasPassed) throw notMoved(leader, `${name}: no new leader after five seconds`);
    signal.throwIfAborted();
    await sleep(POLL_MS);
  }
}

function notMoved(leader: Target, toWhom: string, causes: readonly Detail[] = []): OperationError {
  const name = memberLabel(leader);
  return new OperationError('leader-not-moved', `leadership could not be moved from ${name} to ${toWhom}`, {
    details: [
      ...causes,
      hint`--move-leader=false defragments ${name} while it is still the leader, but no leases are renewed during that time`,
    ],
  });
}
