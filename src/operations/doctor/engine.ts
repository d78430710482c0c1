/** Runs the checks and the detectors of all causes, and gives the verdict. */
import { messageOf } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { ClientError } from '../../client/index.ts';
import { followsLeader, hasNoLeader, type MemberState, metricValue } from '../cluster/index.ts';
import { catalogue } from './catalogue.ts';
import { type Cause, listed } from './cause.ts';
import { checks as definitions, observe } from './checks/index.ts';
import { type Observation, skipped as skippedFor, withoutMemberList } from './checks/observation.ts';
import { type DoctorDependencies, type Facts, factsWithoutCluster, gatherFacts } from './evidence/facts.ts';
import { isLeaderless, missingVoters } from './evidence/member-conditions.ts';
import { isSameSubject, memberName, type Subject } from './evidence/subject.ts';
import { type Found, merge, order, rootsOf } from './ranking.ts';
import {
  type CheckName,
  checkNames,
  type CheckResult,
  type DoctorReport,
  type Finding,
  type MemberSummary,
  type OptionalCheckName,
  type Overview,
  type Skip,
} from './report.ts';
import { withOtherData } from './data-guard.ts';
import { placed } from './places.ts';
import { guarded } from './quorum-guard.ts';
import { reasonNotToHash } from './unasked-hash.ts';
import { tried } from './trial.ts';
import { type Fix, fixLines, fixText, nextStepOf, type PrintAdvice } from './fix.ts';
import { evidenceOf } from './exhibits/index.ts';
import { localSituation } from './evidence/node/situation.ts';
import { withoutPasswords } from '../../base/text/passwords.ts';

export interface DoctorOptions {
  /**
   * The checks to run. The default is all checks except `objects`. By default, `node` runs only on a member's node, and
   * `hash` only where it is cheap.
   */
  readonly checks?: readonly CheckName[] | undefined;
  /** Demands the check `hash`, for which each member reads its whole database. */
  readonly hash?: boolean | undefined;
  /** Whether the run is one of many on a schedule, which compares no hashes unless they are demanded. */
  readonly isScheduled?: boolean | undefined;
  /** Adds the check `objects`, which reads all of Kubernetes' objects. */
  readonly objects?: boolean | undefined;
  /** Checks to leave out. They are reported as skipped, and never count as failures. */
  readonly skip?: readonly OptionalCheckName[] | undefined;
  /** Whether warnings, and checks that the cluster's setup prevents, count as failures. */
  readonly isStrict?: boolean | undefined;
  /** The causes to look for. The default is the whole catalogue. */
  readonly causes?: readonly Cause[] | undefined;
}

/** @throws ClientError if no endpoint returns the list of members */
export async function runDoctor(deps: DoctorDependencies, options: DoctorOptions = {}): Promise<DoctorReport> {
  const startMs = performance.now();
  const facts = await gatherFacts(deps);
  const failure = connectionFailure(facts);
  if (failure !== undefined) throw failure;
  return diagnose(facts, options, startMs);
}

/** The reason why no endpoint serves clients. A login that fails for lack of a leader is a finding instead. */
export const connectionFailure = ({ listError }: Facts): Error | undefined =>
  listError instanceof ClientError && hasNoLeader(listError) ? undefined : listError;

/** @param startMs when the run began, according to `performance.now` */
export async function diagnose(facts: Facts, options: DoctorOptions, startMs: number): Promise<DoctorReport> {
  const checks = selectChecks(options, facts);
  const examined = await examine(facts, checks, options);
  const readsMember = (['node', 'log'] as const).some(
    (check) => checks.includes(check) && !options.skip?.includes(check),
  );
  // Those checks read the same sources, so they have reported the error already.
  const evidence = readsMember ? await evidenceOf(facts).catch(() => []) : [];
  const isOk = facts.listError === undefined && examined.results.every((result) => passes(result, options.isStrict));
  // Every caller gets this copy, so no check, cause or printer has to think of passwords.
  return withoutPasswords({
    ...examined,
    ...(evidence.length > 0 && { evidence }),
    isOk,
    overview: await overviewOf(facts, isOk ? [] : await missingVoters(facts)),
    tookMs: performance.now() - startMs,
  });
}

/** Judges only the logs of `deps.records`, and contacts no cluster. The report has no overview. */
export async function diagnoseLog(deps: DoctorDependencies, options: DoctorOptions, startMs: number) {
  const onlyLog = { checks: ['log'], isStrict: options.isStrict } as const;
  const { overview: _, ...report } = await diagnose(factsWithoutCluster(deps), onlyLog, startMs);
  return report;
}

/** Without the member's answer, other findings would take a running member for stopped. */
const isCertain = ({ code }: Found): boolean => code === 'client-port-local' || code === 'api-server-without-etcd';

/**
 * Like `reportWithoutEvidence`, with what is wrong on a node that has no member, or a member that cannot be reached. It
 * contacts no cluster.
 */
export async function diagnoseNode(deps: DoctorDependencies, error: unknown, options: DoctorOptions, startMs: number) {
  const facts = factsWithoutCluster(deps);
  const runs = (['members', 'node'] as const)
    .filter((check) => !options.skip?.includes(check))
    .map((check) => run(facts, check));
  const found = (await Promise.all(runs)).flatMap((each) => each.found.filter(isCertain));
  return reportWithoutEvidence(deps.print, error, options, startMs, found);
}

/** The report of a run that failed before it had the settings for a connection, so that there is no evidence at all. */
export function reportWithoutEvidence(
  print: PrintAdvice,
  error: unknown,
  options: DoctorOptions,
  startMs: number,
  found: readonly Found[] = [],
): DoctorReport {
  const skip: readonly CheckName[] = options.skip ?? [];
  const checks = new Set([...selectChecks(options), ...found.map(({ check }) => check)]);
  const runs = [...checks].map((check) =>
    skip.includes(check)
      ? leftOut(check)
      : { check, observations: [withoutMemberList(error, check)], found: found.filter((each) => each.check === check) },
  );
  const overview = { time: new Date().toISOString(), members: [] };
  return withoutPasswords({ ...combine(runs, print), isOk: false, overview, tookMs: performance.now() - startMs });
}

function selectChecks({ checks, hash, objects }: DoctorOptions, facts?: Facts): CheckName[] {
  const selected = new Set(checks ?? checkNames.filter((name) => definitions[name].isDefault?.(facts) ?? true));
  if (hash) selected.add('hash');
  if (objects) selected.add('objects');
  return [...selected];
}

/** What one check has found, before the findings of all checks are merged. */
interface CheckRun {
  readonly check: CheckName;
  readonly observations: readonly Observation[];
  readonly found: readonly Found[];
}

type Examination = Pick<DoctorReport, 'results' | 'findings'>;

/** @param options by default, the user has asked for all `checks` */
export async function examine(
  facts: Facts,
  checks: readonly CheckName[],
  options: DoctorOptions = { checks },
): Promise<Examination> {
  const skip: readonly CheckName[] = options.skip ?? [];
  const isUnasked = (check: CheckName): boolean =>
    check === 'hash' && !options.hash && options.checks === undefined && !skip.includes(check);
  const asked = checks.filter((check) => !isUnasked(check));
  const runs = await Promise.all(
    asked.map(async (check) => (skip.includes(check) ? leftOut(check) : run(facts, check, options.causes))),
  );
  if (checks.some(isUnasked)) runs.splice(checks.indexOf('hash'), 0, await runUnaskedHash(facts, runs, options));
  return combine(runs, facts.print);
}

const notCompared = ({ text, subject }: Pick<Found, 'text' | 'subject'>): Observation =>
  skippedFor('not-compared', `data not compared (${text}); --hash demands the comparison`, subject);

/** A comparison that nobody has asked for fails a run only if it shows a difference. */
async function runUnaskedHash(facts: Facts, others: readonly CheckRun[], options: DoctorOptions): Promise<CheckRun> {
  const earlier = others.flatMap(({ found }) => found);
  const text = options.isScheduled ? 'metrics are collected on a schedule' : await reasonNotToHash(facts, earlier);
  if (text !== undefined) return { check: 'hash', observations: [notCompared({ text })], found: [] };
  const { observations, found } = await run(facts, 'hash', options.causes);
  const gaps = [...observations, ...found].flatMap((each) => (each.level === 'unknown' ? notCompared(each) : []));
  const differences = found.filter(({ level }) => level === 'fail');
  return { check: 'hash', observations: gaps.length > 0 ? gaps : observations, found: differences };
}

const leftOut = (check: CheckName): CheckRun => ({
  check,
  observations: [{ level: 'skipped', code: 'skip-requested', text: 'left out on request' }],
  found: [],
});

/** If a detector throws, its check is `unknown`, and the other detectors are not affected. */
async function run(facts: Facts, check: CheckName, causes: readonly Cause[] = catalogue): Promise<CheckRun> {
  const errors: Observation[] = [];
  const orError = <Item>(get: () => Promise<readonly Item[]>): Promise<readonly Item[]> =>
    get().catch((error: unknown) => {
      errors.push({ level: 'unknown', code: 'not-checked', text: messageOf(error) });
      return [];
    });
  const detecting = causes.flatMap((cause) =>
    [cause.detect[check] ?? []].flat().map((detect) =>
      orError(async () =>
        Promise.all(
          listed(await detect(facts)).map(async (each) =>
            withFinalFix(facts, {
              ...each,
              check,
              cause: each.isAdvice ? { ...cause, isAdvice: true } : cause,
              code: cause.code,
              level: each.level ?? cause.level,
              isLocal: await isLocalMember(facts, check, each.subject),
            }),
          ),
        ),
      ),
    ),
  );
  const found = Promise.all(detecting).then((all) => distinct(all.flat()));
  const hasFindings = found.then(({ length }) => length > 0);
  const observations = await orError(() => observe(facts, check, hasFindings));
  return { check, found: await found, observations: distinct([...observations, ...errors]) };
}

const withFinalFix = async (facts: Facts, found: Found): Promise<Found> =>
  guarded(facts, placed(facts, await withOtherData(facts, await tried(facts, found))));

async function isLocalMember(facts: Facts, check: CheckName, subject: Subject | undefined): Promise<boolean> {
  const own = await localSituation(facts);
  if (own !== undefined && isSameSubject(own.subject, subject)) return true;
  if (facts.host === undefined) return false;
  if (check === 'log') return true;
  // Several members can share a host, so the address decides only if the host's member is unknown, or gave no ID.
  if (subject === undefined || (own?.subject.ID !== undefined && subject.ID !== undefined)) return false;
  return facts.host.has(subject.peerURLs?.[0] ?? subject.name);
}

/** Removes repetitions, which arise for example when one authority has signed several certificates. */
function distinct<Item extends Observation | Found>(items: readonly Item[]): Item[] {
  const keyOf = (item: Item): string =>
    JSON.stringify({ ...item, cause: undefined, subject: item.subject && memberName(item.subject) });
  return [...new Map(items.map((item) => [keyOf(item), item])).values()];
}

const exactness = ({ cause, check }: Found): number => Object.keys(cause?.detect ?? {}).indexOf(check);

function combine(runs: readonly CheckRun[], print: PrintAdvice): Examination {
  const merged = merge(runs.flatMap(({ found }) => found).toSorted((a, b) => exactness(a) - exactness(b)));
  const ordered = order(
    runs.flatMap(({ check, observations }) => [
      ...merged.filter((found) => found.check === check),
      ...observations.flatMap((each) => (each.level === 'unknown' || each.level === 'fail' ? { ...each, check } : [])),
    ]),
  );
  const roots = rootsOf(ordered);
  return {
    findings: ordered.map((found, at) => ({
      check: found.check,
      ...findingOf(found, print),
      ...(roots[at] !== undefined && { causeIndex: roots[at] }),
    })),
    results: runs.map((each) => resultOf(each, ordered, print)),
  };
}

const named = (subject: Subject | undefined): { member?: string } => (subject ? { member: memberName(subject) } : {});

function rendered(fix: Fix, print: PrintAdvice, occasions: readonly 'local'[] = []): Pick<Finding, 'fix' | 'fixLines'> {
  const lines = fixLines(fix, print, occasions);
  const hasParts = lines.some(({ kind, spans }) => kind !== 'text' || spans !== undefined);
  return { fix: fixText(fix, print, occasions), ...(hasParts && { fixLines: lines }) };
}

function findingOf(found: Found, print: PrintAdvice): Finding {
  const { check, level, code, subject, text, brief, fix, edits, values, cause, isLocal } = found;
  const occasions = isLocal ? (['local'] as const) : [];
  const isFromHost = isLocal === true || (subject !== undefined && check === 'log' && found.explainsEnd === true);
  return {
    level,
    code,
    ...named(subject),
    text,
    ...(brief && { brief }),
    ...(fix !== undefined && {
      ...rendered(fix, print, occasions),
      nextStep: nextStepOf(fix, print, occasions, isFromHost),
    }),
    ...(edits && { edits }),
    ...(values && { values }),
    ...(cause?.isAdvice && { isAdvice: true }),
  };
}

const REPORTED_ELSEWHERE: Skip = {
  code: 'reported-elsewhere',
  text: 'another check reports what this check has found',
};

function resultOf(
  { check, observations, found }: CheckRun,
  ordered: readonly Found[],
  print: PrintAdvice,
): CheckResult {
  const own = ordered.filter((each) => each.check === check);
  const problems = found.filter(({ cause }) => !cause?.isAdvice);
  // A check must not pass because its finding was merged into the finding of another check.
  const isElsewhere = problems.length > 0 && own.every(({ cause }) => cause?.isAdvice);
  const isJudged = ({ subject }: Observation): boolean =>
    !definitions[check].keepsFigures && problems.some((each) => isSameSubject(each.subject, subject));
  const skipped = observations.flatMap((each): Skip[] => {
    if (each.level !== 'skipped' || (['too-little-evidence', 'end-of-log'].includes(each.code) && isJudged(each)))
      return [];
    return [{ code: each.code, ...named(each.subject), text: each.text, ...(each.fix && rendered(each.fix, print)) }];
  });
  const measured = observations
    .flatMap((each) => (each.level !== 'ok' || isElsewhere || isJudged(each) ? [] : each))
    .toSorted((a, b) => b.load - a.load)
    .map(({ subject, values }) => ({ ...named(subject), values }));
  const findings = own.map((each) => findingOf(each, print));
  const history = observations.flatMap((each) =>
    each.level === 'past' ? { ...named(each.subject), ...each.past } : [],
  );
  return {
    check,
    findings,
    skipped: isElsewhere ? [...skipped, REPORTED_ELSEWHERE] : skipped,
    measured,
    ...(history.length > 0 && { history }),
  };
}

/** These skips do not show that the cluster's setup prevents a check. */
const HARMLESS_SKIPS: readonly Skip['code'][] = [
  'no-log',
  'end-of-log',
  'skip-requested',
  'not-compared',
  'too-little-evidence',
  'reported-elsewhere',
];

const passes = ({ findings, skipped }: CheckResult, isStrict = false): boolean =>
  findings.every(({ level, isAdvice }) => isAdvice || (level === 'warn' && !isStrict)) &&
  skipped.every(({ code }) => !isStrict || HARMLESS_SKIPS.includes(code));

async function overviewOf(facts: Facts, missing: readonly { member: Subject }[]): Promise<Overview> {
  const [states, metrics] = await Promise.all([facts.states(), facts.metrics()]);
  const uptimeOf = ({ member }: MemberState): Pick<MemberSummary, 'uptimeMs'> => {
    const samples = metrics.find(({ state }) => state.member.ID === member.ID)?.metrics.samples ?? [];
    const startSeconds = metricValue(samples, 'process_start_time_seconds');
    // The member's clock may be ahead of ours.
    return startSeconds ? { uptimeMs: Math.max(0, Math.round(facts.now.getTime() - startSeconds * 1000)) } : {};
  };
  return {
    time: facts.now.toISOString(),
    ...(facts.listError === undefined && { clusterId: formatId(facts.clusterId) }),
    members: states.map((state) => ({
      name: memberName(state.member),
      id: formatId(state.member.ID),
      role: roleOf(state),
      ...((isLeaderless(state) || missing.some(({ member }) => member.ID === state.member.ID)) && { isMissing: true }),
      ...(state.status && { version: state.status.version, dbSize: Number(state.status.dbSize) }),
      ...uptimeOf(state),
    })),
  };
}

function roleOf(state: MemberState): MemberSummary['role'] {
  if (state.member.isLearner) return 'learner';
  if (!followsLeader(state)) return 'voter';
  return state.status?.leader === state.member.ID ? 'leader' : 'follower';
}
