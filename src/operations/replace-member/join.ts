/** The steps by which the new member joins as a learner or, with etcd before 3.4, as a voter. */
import { assert, Deadline, etcdctl, hint, printable, sleep } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import type { Member } from '../../protocol/wire/index.ts';
import {
  findRemoteMembers,
  limitToWait,
  problemText,
  promoteMember,
  provesQuorum,
  viewCluster,
} from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { urlsKey } from './checks.ts';
import { type ReplaceDependencies, type Step, settled } from './steps.ts';

const POLL_MS = 1000;

export interface NewMember {
  /** If empty, the new member takes the old member's name, provided that the old member is down. */
  readonly name: string;
  readonly peerURLs: readonly string[];
  /** How long to wait until the new member has started and caught up. */
  readonly waitMs: number;
}

/** @param added the new member, if an earlier run has added it */
export function joinSteps(
  { name, peerURLs, waitMs }: NewMember,
  added: Member | undefined,
  isLearner: boolean,
): Step[] {
  let id = added?.ID;
  const urls = peerURLs.join(',');
  const role = isLearner ? 'learner' : 'voting member';
  const add: Step = {
    title: added
      ? `keep the ${role} ${printable(name)}, with ${urls}`
      : `add ${printable(name)} as a ${role}, with ${urls}`,
    command: () =>
      added ? etcdctl`member list` : etcdctl`member add ${name} ${{ learner: isLearner }} --peer-urls=${urls}`,
    run: async (deps) => {
      const { access, onProgress } = deps;
      const { cluster } = await access.client();
      const response = added
        ? { ...(await cluster.memberList({ linearizable: true }, access.freshBounds())), member: added }
        : await settled(
            deps,
            cluster.memberAdd({ peerURLs: [...peerURLs], isLearner }, access.freshBounds()),
            (list) => {
              const member = list.members.find((each) => urlsKey(each.peerURLs) === urlsKey(peerURLs));
              return member && { ...list, member };
            },
          );
      id = response.member?.ID;
      onProgress({ kind: 'added', response, name, urls });
    },
  };
  const newId = (): bigint => {
    assert(id !== undefined, 'the response names the new member');
    return id;
  };
  const title = `wait until ${printable(name)} has started and caught up`;
  const promote: Step = {
    title: `${title}, then promote it`,
    // Identify the new member by its ID or peer URL, because a member has no name until it has started.
    command: () => etcdctl`member promote ${id === undefined ? (peerURLs[0] ?? name) : formatId(id)} --wait=10m`,
    run: async (deps) => {
      const onProgress = (text: string): void => deps.onProgress({ kind: 'waiting', text });
      const response = await settled(deps, promoteMember({ ...deps, onProgress }, newId(), waitMs), (list) =>
        list.members.some((each) => each.ID === id && !each.isLearner) ? list : undefined,
      );
      deps.onProgress({ kind: 'promoted', id: newId(), response });
    },
  };
  const wait: Step = {
    title,
    command: () => etcdctl`endpoint health --cluster --wait=10m`,
    run: (deps) => waitForVoter(deps, newId(), waitMs),
  };
  // A voter that has started needs no settings.
  return isLearner ? [add, promote] : added?.name ? [wait] : [add, wait];
}

/** @throws OperationError `not-ready` */
export async function waitForVoter(deps: ReplaceDependencies, id: bigint, waitMs: number): Promise<void> {
  const deadline = Deadline.after(waitMs);
  const limited = { ...deps, access: limitToWait(deps.access, waitMs) };
  for (;;) {
    const problem = await problemOf(limited, id);
    if (problem === undefined) return;
    if (deadline.remainingMs() <= POLL_MS) {
      throw new OperationError('not-ready', `the new member is not in service: ${problem}`, {
        details: [
          hint`the new member already counts for the quorum, so start it or remove it: ${etcdctl`member remove ${formatId(id)}`}`,
        ],
      });
    }
    deps.onProgress({ kind: 'waiting', text: problem });
    await sleep(POLL_MS, deps.signal);
    deps.signal.throwIfAborted();
  }
}

async function problemOf(deps: ReplaceDependencies, id: bigint): Promise<string | undefined> {
  const { states } = await viewCluster(deps.access);
  const state = states.find(({ member }) => member.ID === id);
  if (state === undefined) throw new OperationError('not-ready', `${formatId(id)} is no longer a member`);
  if (state.status === undefined) {
    const remote = await findRemoteMembers(deps, states);
    return remote.some(({ member, isConnected }) => member.ID === id && isConnected) ? undefined : problemText(state);
  }
  // A linearizable read succeeds only at a member that has applied all committed entries.
  return (await provesQuorum(deps.access, [state])) ? undefined : `${printable(state.member.name)} has not caught up`;
}
