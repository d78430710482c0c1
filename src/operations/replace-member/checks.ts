import { type Detail, etcdctl, hint, printable } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import type { Member } from '../../protocol/wire/index.ts';
import { supports } from '../../protocol/wire/releases.ts';
import { followsLeader, majorityOf, type MemberState, memberName, problemText } from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Service } from './service.ts';

const refusal = (text: string, ...details: Detail[]): OperationError =>
  new OperationError('refused', text, { details });

const voters = (states: readonly MemberState[]): MemberState[] => states.filter(({ member }) => !member.isLearner);

/** Normalises a URL, so that different spellings of it compare equal. */
const urlKey = (url: string): string => url.trim().replace(/\/$/, '').toLowerCase();

export const urlsKey = (urls: readonly string[]): string => urls.map(urlKey).toSorted().join();

/**
 * Refuses to continue if a member's state is unknown. It may be running, and must not be removed as if it were down.
 */
export function requireKnownStates({ states, unknown, isUp }: Service): void {
  const fix = hint`name each member in --endpoints, or use member remove and member add`;
  if (unknown.length > 0) {
    throw refusal(
      `${unknown.map(memberName).join(', ')} cannot be reached from here, and there are no metrics that show which members are running`,
      'the cluster has a quorum',
      fix,
    );
  }
  for (const state of states.filter((each) => !isUp(each))) {
    if (state.problem === 'denied') throw refusal(problemText(state), hint`use a user with the role root`);
    if (state.problem === 'other-member' || state.problem === 'proxy') throw refusal(problemText(state), fix);
  }
}

/** Refuses to continue without a quorum, because every step of a replacement needs the votes of a majority. */
export async function requireQuorum({ states, isUp, hasQuorum }: Service): Promise<void> {
  const all = voters(states);
  const down = all.filter((state) => !isUp(state));
  const votes = all.length - down.length;
  const needed = majorityOf(all.length);
  if (votes >= needed) return;
  const count = (state: string): string =>
    `${votes} of ${all.length} voting members are ${state}, and ${needed} are needed`;
  if (await hasQuorum())
    throw refusal(count('known to be in service'), ...down.map(problemText), 'the cluster has a quorum now');
  throw refusal(
    count('in service'),
    ...down.map(problemText),
    hint`start them first; if their disks are gone: ${etcdctl`help recovery`}`,
  );
}

/** Requires another reachable voter, because the old member stops answering once it is removed. */
export function requireOtherEndpoint({ states, isUp }: Service, old: MemberState): void {
  const others = voters(states).filter((state) => state !== old && isUp(state));
  if (others.length === 0 || others.some(followsLeader)) return;
  throw refusal(
    `${memberName(old.member)} is the only member that can be reached from here`,
    hint`run this command on the host of ${others.map(({ member }) => memberName(member)).join(' or ')}`,
  );
}

/**
 * Refuses to continue unless the remaining members form a majority without the new voter. A new voter raises the size
 * of the quorum at once, before it has started.
 */
export function requireRoomForVoter(staying: readonly MemberState[], version: string): void {
  if (staying.length >= majorityOf(staying.length + 1)) return;
  throw refusal(
    `etcd ${printable(version)} has no learners: with a second voting member, the cluster has no quorum until the new member runs`,
    hint`if that is acceptable, save a snapshot, and begin with: ${etcdctl`member add NAME --peer-urls=URL`}`,
  );
}

/** @param staying the members that the cluster has when the new member is added */
export function requireUnused(name: string, peerURLs: readonly string[], staying: readonly Member[]): void {
  const urls = new Set(peerURLs.map(urlKey));
  if (urls.size < peerURLs.length) throw refusal('a peer URL is given twice');
  for (const member of staying) {
    const url = member.peerURLs.find((each) => urls.has(urlKey(each)));
    if (url !== undefined) {
      throw refusal(
        `${url} is already a peer URL of ${memberName(member)}`,
        hint`give another URL; if an earlier member replace added that member, finish with: ${etcdctl`member remove OLD_MEMBER`}`,
      );
    }
  }
  const named = staying.find((member) => member.name === name);
  if (named !== undefined) {
    throw refusal(`member ${formatId(named.ID)} is already named ${memberName(named)}`, hint`give another --name`);
  }
  if (/[,=]/.test(name)) throw refusal('the name of a member must not contain "," or "="');
}

/**
 * Checks in advance that etcd will accept the new member. Otherwise the refusal would come after the old member is
 * already removed.
 */
export function requireAddable({ states: staying, isUp }: Service): void {
  const learner = staying.find(({ member }) => member.isLearner);
  if (learner !== undefined) {
    throw refusal(
      `${memberName(learner.member)} is a learner, and by default etcd allows only one`,
      hint`promote or remove it first; with a higher --max-learners, use member remove and member add --learner`,
    );
  }
  const down = staying.filter((state) => !isUp(state));
  const needsAllVoters = staying.some(
    ({ status }) => status !== undefined && !supports(status.version, 'addWhileDegraded'),
  );
  if (down.length === 0 || !needsAllVoters) return;
  throw refusal(
    'before 3.5.30 and 3.6.11, etcd adds no member while another member is out of service',
    ...down.map(problemText),
    hint`start or remove these members first`,
  );
}
