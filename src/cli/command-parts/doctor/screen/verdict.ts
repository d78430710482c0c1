/** The first line of the screen, which says what the findings mean for clients. */
import { counted } from '../../../../base/text/plural.ts';
import { majorityOf } from '../../../../operations/cluster/index.ts';
import { listSome } from '../../../../base/text/list-some.ts';
import {
  type DoctorReport,
  type Finding,
  hasPassed,
  type MemberEvidence,
  requiredChecks,
} from '../../../../operations/doctor/report.ts';
import { inWords, isGap, isStanding } from './opinion.ts';

type Code = Finding['code'];

/** Why a voter is missing, with the words for one voter and for several. */
const LOSSES: readonly (readonly [readonly Code[], string, string])[] = [
  [['member-down', 'member-stopped', 'member-not-started'], 'is down', 'are down'],
  [['member-unreachable'], 'does not answer', 'do not answer'],
  [['member-without-leader', 'member-cut-off'], 'has no leader', 'have no leader'],
  [['member-lagging'], 'does not catch up', 'do not catch up'],
];

/** The failures that stop clients although there is a quorum, the worst first. */
const STOPS_CLIENTS: readonly (readonly [Code, string])[] = [
  ['alarm-corrupt', 'writes are refused: etcd has found corrupt data'],
  ['alarm-nospace', 'writes are refused: the database is full'],
  ['data-differ', 'clients can get different answers: the data of the members differs'],
  ['read-failed', 'requests fail or time out, although there is a leader'],
  ['token-refused', 'requests are refused: a member accepts no token'],
];

const SLOW: readonly (readonly [Code, string])[] = [
  ['cpu-starved', 'etcd seems to get too little CPU time'],
  ['disk-stalls', 'the disk stalls'],
  ['slow-wal-fsync', 'writes wait for the disk'],
  ['slow-backend-commit', 'writes wait for the disk'],
  ['slow-network', 'messages between the members take long'],
  ['expensive-reads', 'large reads keep etcd busy'],
  ['slow-requests', 'requests take long'],
];

export const nameOf = ({ member }: Pick<MemberEvidence, 'member'>): string =>
  member === undefined ? 'etcd' : member === 'default' ? 'the member "default"' : member;

const failuresOf = ({ findings }: DoctorReport, ...codes: readonly Code[]) =>
  findings.filter(({ level, code }) => level === 'fail' && codes.includes(code));

/** A voter that only this client cannot reach is neither serving nor lost. */
function quorumOf(report: DoctorReport) {
  const voters = report.overview?.members.filter(({ role }) => role !== 'learner') ?? [];
  const lost = voters.filter(({ isMissing }) => isMissing).map(({ name }) => name);
  const withFailure = (codes: readonly Code[]): string[] =>
    lost.filter((name) => failuresOf(report, ...codes).some(({ member }) => member === name));
  const [codes = [], one, many] = LOSSES.find(([each]) => withFailure(each).length > 0) ?? [];
  const names = withFailure(codes);
  const serving = voters.filter(({ role, isMissing }) => role !== 'voter' && !isMissing).length;
  return {
    stands: serving >= majorityOf(voters.length),
    spare: voters.length - lost.length - majorityOf(voters.length),
    lostText:
      names.length === 0
        ? undefined
        : `${names.length === 2 ? names.join(' and ') : listSome(names)} ${names.length === 1 ? one : many}`,
    servingText: `${serving} of ${counted(voters.length, 'voting member')} answered`,
  };
}

function stateText(report: DoctorReport, evidence: MemberEvidence): string | undefined {
  const name = nameOf(evidence);
  if (evidence.state === 'down') return `${name} is down and serves no clients`;
  if (evidence.state === 'stopping') return `${name} is shutting down`;
  if (failuresOf(report, 'restart-loop').some(({ member }) => member === evidence.member))
    return `${name} keeps restarting, and drops its clients each time`;
  return evidence.state === 'starting' ? `${name} has started, but is not ready for clients` : undefined;
}

/** Returns what stops clients now. */
function outageText(report: DoctorReport, state: string | undefined): string | undefined {
  const { stands, spare, lostText } = quorumOf(report);
  if (failuresOf(report, 'separate-clusters').length > 0)
    return 'clients can get different answers: there are separate clusters';
  const [noLeader] = failuresOf(report, 'no-leader');
  if (noLeader && spare < 0 && lostText) return `no quorum: ${lostText}, so nothing can be written`;
  if (noLeader?.check === 'members' && noLeader.values?.['needed'])
    return 'no quorum: too few members answer, so nothing can be written';
  if (state !== undefined && !stands) return state;
  if (noLeader && !stands)
    return `no leader: nothing can be written through ${noLeader.member ?? 'the members that were examined'}`;
  if (report.overview !== undefined && report.overview.clusterId === undefined) return 'no endpoint serves this client';
  return STOPS_CLIENTS.find(([code]) => failuresOf(report, code).length > 0)?.[1];
}

function slowText(findings: readonly Finding[]): string | undefined {
  const reason = SLOW.find(([code]) => findings.some((finding) => finding.code === code))?.[1];
  return reason && `slow: ${reason}`;
}

export function badVerdict(report: DoctorReport, evidence: MemberEvidence | undefined): string {
  const state = evidence && stateText(report, evidence);
  const outage = outageText(report, state);
  if (outage !== undefined) return outage;
  const { stands, spare, lostText } = quorumOf(report);
  const would = failuresOf(report, 'member-unreachable').length > 0 ? 'may' : 'would';
  if (stands && lostText && spare === 0) return `one more failure ${would} lose the quorum: ${lostText}`;
  if (stands && lostText) return `the quorum stands, but ${lostText}`;
  if (state !== undefined) return state;
  const failures = report.findings.filter((each) => each.level === 'fail' && !isGap(each));
  if (failures[0] !== undefined)
    return (
      slowText(failures.slice(0, 1)) ??
      `${stands ? 'the quorum stands, but ' : ''}clients are at risk: ${inWords(failures[0].code)}`
    );
  return report.findings.some(({ level }) => level !== 'warn')
    ? 'doctor cannot tell whether etcd is healthy'
    : 'no check has failed, but warnings, skipped checks or the upgrade fail this run';
}

export function goodVerdict(report: DoctorReport): string {
  const warnings = report.findings.filter((each) => !each.isAdvice && !isStanding(each));
  const but = warnings.length === 0 ? '' : ', but there are warnings';
  const slow = slowText(warnings);
  if (slow !== undefined) return slow;
  if (report.overview === undefined) return `the log shows no failure${but}`;
  const ran = report.results
    .filter((result) => hasPassed(result) || result.findings.length > 0)
    .map(({ check }) => check);
  if (![...requiredChecks, 'members' as const].every((check) => ran.includes(check)))
    return `the checks that ran found no failure${but}`;
  if (warnings.length > 0) return `the cluster works${but}`;
  const { members } = report.overview;
  if (members.every(({ role }) => role !== 'voter')) return `the cluster is healthy: ${quorumOf(report).servingText}`;
  const reached = members.filter(({ version }) => version !== undefined).map(({ name }) => name);
  return `healthy as far as can be seen: only ${listSome(reached)} ${reached.length === 1 ? 'is' : 'are'} reachable from here`;
}
