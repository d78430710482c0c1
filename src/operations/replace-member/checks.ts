import { formatId } from '../../base/member-ids.ts';
import type { Member } from '../../wire/index.ts';
import { followsLeader, type MemberState, memberName, problemText } from '../cluster/index.ts';
import { OperationError } from '../errors.ts';

const refusal = (text: string, ...details: string[]): OperationError =>
  new OperationError('refused', text, { details });

const voters = (states: readonly MemberState[]): MemberState[] => states.filter(({ member }) => !member.isLearner);

/** Two spellings of one URL are the same. */
export const urlKey = (url: string): string => url.trim().replace(/\/$/, '').toLowerCase();

/** A member that could not be asked may be running, and must not be removed as one that is down. */
export function requireKnownStates(states: readonly MemberState[]): void {
  for (const state of states) {
    if (state.problem === 'denied') throw refusal(problemText(state), 'hint: use a user with the role root');
    if (state.problem === 'other-member') {
      throw refusal(problemText(state), 'hint: name each member in --endpoints, or use member remove and member add');
    }
  }
}

/** Every step needs the votes of a majority. */
export function requireQuorum(states: readonly MemberState[]): void {
  const all = voters(states);
  const down = all.filter((state) => !followsLeader(state));
  const votes = all.length - down.length;
  const needed = Math.floor(all.length / 2) + 1;
  if (votes >= needed) return;
  throw refusal(
    `${votes} of ${all.length} voting members are in service, and ${needed} are needed`,
    ...down.map(problemText),
    'hint: start them first; if their disks are gone: etcdctl help recovery',
  );
}

/** @param staying the members that the cluster has when the new one is added */
export function requireUnused(name: string, peerURLs: readonly string[], staying: readonly Member[]): void {
  const urls = new Set(peerURLs.map(urlKey));
  if (urls.size < peerURLs.length) throw refusal('a peer URL is given twice');
  for (const member of staying) {
    const url = member.peerURLs.find((each) => urls.has(urlKey(each)));
    if (url !== undefined) {
      throw refusal(
        `${url} is already a peer URL of ${memberName(member)}`,
        'hint: give another URL; if an earlier run has promoted that member, finish with etcdctl member remove',
      );
    }
  }
  const named = staying.find((member) => member.name === name);
  if (named !== undefined) {
    throw refusal(`member ${formatId(named.ID)} is already named ${memberName(named)}`, 'hint: give another --name');
  }
  if (/[,=]/.test(name)) throw refusal('the name of a member must not contain "," or "="');
}

/** Finds the reasons for which etcd would refuse the new member only after the old one is removed. */
export function requireAddable(staying: readonly MemberState[]): void {
  const learner = staying.find(({ member }) => member.isLearner);
  if (learner !== undefined) {
    throw refusal(
      `${memberName(learner.member)} is a learner, and by default etcd allows only one`,
      'hint: promote or remove it first; with a higher --max-learners, use member remove and member add --learner',
    );
  }
  const down = staying.filter((state) => !followsLeader(state));
  const needsAllVoters = staying.some(({ status }) => status !== undefined && /^3\.[0-6]\./.test(status.version));
  if (down.length === 0 || !needsAllVoters) return;
  throw refusal(
    'before 3.7, etcd adds no member while another is out of service',
    ...down.map(problemText),
    'hint: start or remove these members first',
  );
}
