/** What a check says besides its findings: figures that are within their limits, and what it could not examine. */
import { messageOf } from '../../../base/index.ts';
import { ClientError, failedWith } from '../../../client/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import {
  type AnsweringMember,
  hasNoLeader,
  isDenied,
  type MissingMetrics,
  requestFailure,
} from '../../cluster/index.ts';
import { METRICS_FIX, PROXY_FIX, REACH_FIX } from '../advice/reach.ts';
import type { Detection } from '../cause.ts';
import type { Facts } from '../evidence/facts.ts';
import { isExcused, isOutOfReach, type KnownMember } from '../evidence/reach.ts';
import type { Subject } from '../evidence/subject.ts';
import type { CheckName, PastEvent, Values } from '../report.ts';
import type { Fix } from '../fix.ts';

/** The codes of findings that only say that something could not be checked, with their descriptions in the manual. */
export const GAPS = {
  'no-answer': 'No endpoint has returned the member list.',
  'not-checked': 'A member could not be asked, or a request failed.',
  'permission-denied': 'The user may not read what the check needs.',
  'metrics-unreadable': "A member's metrics should be readable, but are not.",
  'hash-unavailable': 'A member has given no hash.',
  'hashes-not-comparable': 'The hashes cover different revisions, or the endpoints belong to separate clusters.',
} as const;

export const SKIPS = {
  'skip-requested': 'The check was left out with `--skip`.',
  'reported-elsewhere': 'The check has found a cause that another check reports more exactly.',
  'too-little-evidence': 'A member has done too little work to be checked, or the figures could not be read.',
  'not-compared': "Without `--hash`, the members' data is compared only where that is cheap and possible.",
  'end-of-log': 'The log of `--log` shows no problem, but says nothing about the time after its last line.',
  'out-of-reach': 'A member or a file cannot be reached from here.',
  'no-log': "etcd's log was not found, or cannot be read.",
  defragmenting: 'A member is being defragmented while other members serve clients.',
  'no-metrics': 'A member does not serve its metrics to this client, or lacks a metric.',
  'no-member-list': 'The endpoint is a gRPC proxy, which does not list the members.',
  'no-objects': 'etcd has no Kubernetes objects.',
  'not-decrypted': 'Objects are encrypted with keys that `doctor` does not have.',
  'deletion-in-progress': 'A namespace is terminating, and may still finish by itself.',
} as const;

/** A measurement's `load` says how close the measured value is to its threshold. */
export type Observation =
  | (Detection & { readonly level: 'unknown' | 'fail'; readonly code: keyof typeof GAPS })
  | (Omit<Detection, 'level'> & {
      readonly level: 'skipped';
      readonly code: keyof typeof SKIPS;
    })
  | { readonly level: 'ok'; readonly subject?: Subject | undefined; readonly values: Values; readonly load: number }
  | { readonly level: 'past'; readonly subject: Subject | undefined; readonly past: PastEvent };

export type Observer = (facts: Facts) => Promise<readonly Observation[]>;

export const measured = (values: Values, subject?: Subject, load: number = 0): Observation => ({
  level: 'ok',
  subject,
  values,
  load,
});

const remark =
  <Level, Code>(level: Level) =>
  (code: Code, text: string, subject?: Subject, fix?: Fix) => ({ level, code, subject, text, fix });

export const unknown = remark<'unknown', keyof typeof GAPS>('unknown');
export const skipped = remark<'skipped', keyof typeof SKIPS>('skipped');

/**
 * Reports a member that could not be queried. A member that was never started is not reported, as it has nothing to
 * check.
 */
export function notChecked(state: KnownMember): Observation[] {
  const { member, problem, error, connection, defragmentation } = state;
  if (problem === undefined || problem === 'not-started') return [];
  const skip = (code: keyof typeof SKIPS, text: string, fix?: Fix) => [skipped(code, text, member, fix)];
  const gap = (why: string) => [unknown('not-checked', `not checked: ${why}`, member)];
  if (defragmentation === 'alone') return gap('it is being defragmented');
  if (defragmentation) return skip('defragmenting', 'is being defragmented, and answers again when that has finished');
  if (isOutOfReach(state))
    return skip('out-of-reach', `cannot be reached from here, but is connected to ${connection?.witness}`, REACH_FIX);
  if (problem === 'denied' && !failedWith(error, 'invalid-token'))
    return [
      unknown('permission-denied', `not checked: ${error.message}`, member, 'run doctor as a user with the role root'),
    ];
  if (problem === 'unreachable') return gap('it does not answer');
  return gap(problem === 'no-leader' ? 'a login needs a leader' : error.message);
}

/**
 * Reports a member that could not be queried, unless the member works in the cluster and only this host cannot reach
 * it. It is meant for checks in which the other members' answers are enough.
 */
export const notCheckedInReach = (state: KnownMember): Observation[] => (isExcused(state) ? [] : notChecked(state));

export function withoutMetrics(member: Member, { error, isRuledOut, blocked }: MissingMetrics): Observation {
  if (!isRuledOut) return unknown('metrics-unreadable', `/metrics cannot be read: ${error}`, member);
  const elsewhere = blocked ? 'connections to the usual metrics ports time out' : 'were not found elsewhere';
  const text = `its metrics are not served at its client URL, and ${elsewhere}`;
  return skipped('no-metrics', text, member, METRICS_FIX);
}

/** @param what the missing figure, such as `its quota` */
export const lacksMetric = (member: Member, what: string): Observation =>
  skipped('no-metrics', `does not report ${what}`, member, "check this figure on that member's host");

/** A failed read is only a skip, so that a user who may not read all keys still gets the verdict of the other checks. */
export function unreadable({ member }: AnsweringMember, what: string, error: unknown): Observation {
  const fix = 'run doctor while the cluster has a quorum, and as a user with the role root';
  return skipped('too-little-evidence', `${what} could not be read: ${messageOf(requestFailure(error))}`, member, fix);
}

export const behindProxy = skipped(
  'no-member-list',
  'the endpoint is a gRPC proxy, which does not list the members',
  undefined,
  PROXY_FIX,
);

export function withoutMemberList(error: unknown, check: CheckName): Observation {
  const isClientError = error instanceof ClientError;
  if (isClientError && hasNoLeader(error)) return unknown('not-checked', 'not checked: a login needs a leader');
  const cause = isClientError ? error.summary() : messageOf(error);
  const code = isClientError && isDenied(error) ? 'permission-denied' : 'no-answer';
  return check === 'members' && isClientError && error.obstacle !== undefined
    ? { level: 'fail', code, text: `no endpoint answers: ${cause}` }
    : unknown(code, `not checked: ${cause}`);
}
