/** While a voter is missing, its return comes first, and no fix stops another voter. This holds for every cause. */
import { plural } from '../../base/text/plural.ts';
import { followsLeader } from '../cluster/index.ts';
import { CERTIFICATES } from './advice/log-wording/wording.ts';
import type { FindingCode } from './codes.ts';
import { type Facts, voterStates } from './evidence/facts.ts';
import { missingVoters } from './evidence/member-conditions.ts';
import { isSameSubject, memberName } from './evidence/subject.ts';
import { stepsOf, withCondition } from './fix.ts';
import { listSome } from '../../base/text/list-some.ts';
import type { Found } from './ranking.ts';
import type { CheckName } from './report.ts';

/** An alarm is an outage of its own, and the other checks find faults of clients. */
const EXEMPT_CHECKS: readonly CheckName[] = ['alarms', 'watchers', 'objects'];
const OF_CLIENTS: readonly FindingCode[] = ['leaked-leases', 'many-leases'];
/** These fixes only lead to the missing voter, or decide which cluster it belongs to. */
const EXEMPT_CODES: readonly FindingCode[] = ['separate-clusters', 'wrong-cluster', 'even-voters', 'read-failed'];
/** Such a fault of one voter can shut out another voter, which then never returns without the fix. */
const SHUTS_OUT: readonly FindingCode[] = [
  ...CERTIFICATES,
  'peer-url-differs',
  'peer-url-unreachable',
  'peers-behind-proxy',
];

/** Most fixes need a restart even if they do not say so. So a fix has to wait unless it is known to be exempt. */
export async function guarded(facts: Facts, found: Found): Promise<Found> {
  const { fix, subject, check, code, cause, level } = found;
  if (fix === undefined || EXEMPT_CHECKS.includes(check) || [...OF_CLIENTS, ...EXEMPT_CODES].includes(code))
    return found;
  const [voters, missing] = await Promise.all([voterStates(facts), missingVoters(facts)]);
  if (missing.length === 0 || missing.some(({ member }) => isSameSubject(member, subject))) return found;
  if (level === 'fail' && SHUTS_OUT.includes(code) && missing.some(({ mayRun }) => mayRun)) return found;
  const isTuning = cause?.level === 'warn';
  // Without a leader there is no quorum to keep, and the cure of a failure may bring it back.
  if (!isTuning && !voters.some(followsLeader)) return found;
  const concernsVoter = subject
    ? voters.some(({ member }) => isSameSubject(member, subject))
    : isTuning || stepsOf(fix).some(({ kind }) => kind === 'stop' || kind === 'restart');
  if (!concernsVoter) return found;
  const names = `${listSome(missing.map(({ member }) => memberName(member)))} ${plural(missing.length, 'is', 'are')}`;
  const condition = `wait until ${names} back before any step that stops, pauses or reconfigures another member: `;
  return { ...found, fix: withCondition(condition, fix), mustWait: true };
}
