import { ClientError } from '../../../client/index.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import {
  checkNames,
  checkUpgrade,
  connectionFailure,
  diagnose,
  diagnoseLog,
  type DoctorDependencies,
  type DoctorOptions,
  type DoctorReport,
  gatherFacts,
  type OptionalCheckName,
  optionalChecks,
  readClientNeeds,
  readRefusal,
  reportWithoutEvidence,
  requiredChecks,
  upgradeWithoutAnswer,
} from '../../../operations/doctor/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { quietFlag } from '../../command-parts/quiet-flag.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';
import { defineCommand, type Arguments, type TargetFailure } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, badFeature, CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { bool, filePath, flagName, stringSlice } from '../../flags/index.ts';
import { isDocument } from '../../connection/index.ts';
import { statusLine } from '../../io/status-line.ts';
import type { Report } from '../../printers/report.ts';
import { withUpgrade } from '../../command-parts/upgrade/report.ts';
import { upgradeTarget, upgradeToFlag } from '../../command-parts/upgrade/target.ts';
import { doctorReport } from '../../command-parts/doctor/report.ts';
import type { ScreenOptions } from '../../command-parts/doctor/screen/index.ts';
import { withoutPasswords } from '../../../base/text/passwords.ts';
import { withObjectCounts } from '../../command-parts/values/object-counts.ts';
import { connectionError, namesCause } from './connection-error.ts';
import { givenRecords } from './given-log.ts';
import { localDoctorCommand } from './local-hint.ts';
import { doctorTarget } from './metrics-target.ts';
import { advice, askedFlags, warning } from '../../../base/index.ts';

const flags = {
  hash: bool(false, "always compare the members' data, even if each member must read its whole database"),
  objects: bool(false, "check Kubernetes' objects and namespaces too (reads all their values)"),
  encryptionConfig: filePath(
    "file with the API server's EncryptionConfiguration, to test its keys; implies --objects",
    { empty: 'ignored' },
  ),
  strict: bool(false, 'also exit with 1 for warnings, and for checks that cannot run on this cluster'),
  only: stringSlice([], `run these checks only: ${checkNames.join(', ')}`, { values: checkNames, empty: 'ignored' }),
  skip: stringSlice([], 'skip these checks (leader and alarms cannot be skipped)', {
    values: optionalChecks,
    empty: 'ignored',
  }),
  log: stringSlice([], 'explain this log of etcd, or stdin for -; without --local, no cluster is contacted', {
    completes: 'files',
    empty: 'refused',
    emptyError: '--log needs a file, or - for stdin',
    takesFurtherWords: true,
  }),
  verbose: bool(false, 'on a terminal, print all evidence, and each finding in full with its own fix'),
  upgradeTo: upgradeToFlag,
  ...quietFlag,
} as const;

type Options = DoctorOptions & {
  readonly target: string | undefined;
  /** A path; empty if there is none. */
  readonly encryptionConfig: string;
  /** The files of `--log`. */
  readonly logs: readonly string[];
  readonly isLogOnly: boolean;
  readonly showsAll: boolean;
};

async function upgradeRequestOf({ settings }: Context, { target, isStrict }: Options) {
  if (target === undefined) return undefined;
  const { upgradeRequest } = await import('../../command-parts/upgrade/facts.ts');
  return { ...upgradeRequest(target, settings.local), isStrict };
}

const REFUSALS = {
  'no-user': advice`cannot read or write any key: authentication is enabled, so log in with ${askedFlags('--user=NAME')}`,
  'permission-denied': advice`may not read the key "health". If its own keys are refused too, grant its user a role, or log in with ${askedFlags('--user=NAME')}`,
};

/** The room on the screen for an error with its hints. */
const ERROR_LINES = 8;

const isOnScreen = ({ io, settings }: Context): boolean => io.stdout.isTty && settings.format === 'simple';

/** A terminal gets one screen. Elsewhere, what scripts do not expect on stdout goes to stderr. */
function show(
  context: Context,
  options: Options,
  report: DoctorReport,
  screen: ScreenOptions,
  extend = (own: Report) => own,
): void {
  const { local, route, format } = context.settings;
  const held = context.reporter.take();
  const notices = [...held.map(context.adviser.messageText), ...(screen.notices ?? [])];
  // A user who has selected checks knows that the others were left out.
  const hasOnlyEndpoints = !local && !route && options.checks === undefined && !options.isLogOnly;
  const own = doctorReport(report, {
    ...screen,
    notices,
    localSummary: local?.summary,
    hasOnlyEndpoints,
    localCommand: hasOnlyEndpoints && isOnScreen(context) ? localDoctorCommand(context) : undefined,
    showsAll: options.showsAll,
    listsCertificates: options.showsAll || options.checks?.join() === 'certificates',
  });
  // The report's own warnings go to stdout, and so do all others on a terminal.
  const hasWarning = report.findings.some(({ level, isAdvice }) => level === 'warn' && !isAdvice);
  if (hasWarning || (isOnScreen(context) && screen.refusal) || held.some(({ kind }) => kind === 'warning'))
    context.reporter.endQuiet();
  context.print.report(extend(own));
  if (isOnScreen(context)) return;
  const evidence = format === 'simple' && (!report.isOk || options.showsAll) ? own.evidence() : [];
  for (const line of [...withoutPasswords(notices), ...evidence]) context.report(line);
  // A monitor that reads a document needs no login, and cron would mail the line after each run.
  if (screen.refusal) context[isDocument(format) ? 'inform' : 'report'](warning`this client ${screen.refusal}`);
}

const withoutAnswer =
  ({ adviser }: Context, { target }: Options) =>
  (own: Report): Report =>
    target === undefined ? own : withUpgrade(own, upgradeWithoutAnswer('no member was asked', target), adviser.text);

/** Returns what `doctor` can read besides the members' answers: this node with `--local`, or else a pod's records. */
async function localSources(
  { settings: { client, local, route } }: Context,
  requestTimeoutMs: number,
): Promise<Pick<DoctorDependencies, 'node' | 'host' | 'apiServer' | 'records'>> {
  if (!local && !route) return {};
  const { nodeDependencies, nodeRecords, podRecords } = await import('./on-node.ts');
  if (!local) return { records: route && (() => podRecords(route.kubectl, route.pods)) };
  return { ...nodeDependencies(local, client, requestTimeoutMs), records: async () => [await nodeRecords(local)] };
}

/** With `--local`, the log of `--log` takes the place of the log that is found on the node. */
async function withGivenLog(
  context: Context,
  { logs, skip }: Options,
  found: DoctorDependencies['records'],
): Promise<DoctorDependencies['records']> {
  if (found !== undefined && skip?.includes('log')) return async () => [];
  if (logs.length === 0) return found;
  const given = await givenRecords(context, logs);
  const { log, sources } = given;
  const isUsable = log !== undefined && log.etcdLineCount > 0 && log.gap === undefined;
  return async () => ((await found?.()) ?? []).flatMap((own) => (isUsable ? { ...own, log, sources } : [own, given]));
}

async function runOnLog(context: Context, options: Options): Promise<number> {
  const startMs = performance.now();
  const given = await givenRecords(context, options.logs);
  const deps = {
    print: context.adviser.spans,
    access: clusterAccess(context),
    inspector: createInspector(context.settings.client),
    records: async () => [given],
  };
  const report = await diagnoseLog(deps, options, startMs);
  show(context, options, report, {});
  return report.isOk ? ExitCode.Success : ExitCode.Error;
}

async function run(context: Context, options: Options): Promise<number> {
  if (options.isLogOnly) return runOnLog(context, options);
  const { route } = context.settings;
  const warn = (text: string): void => context[isOnScreen(context) ? 'inform' : 'report'](warning`${text}`);
  if (route?.pods.isPartial) warn(`without the right to list pods, only ${route.target.pod} can be reached`);
  if (context.settings.client.endpoints.includes(''))
    warn('the list of endpoints has an empty entry. A variable may be unset');
  // Always say which member `--local` found. Other commands print that line only on a terminal or after a failure, so
  // print it here if stderr is not a terminal.
  if (context.settings.local && !context.io.stderr.isTty) context.report(context.settings.local.summary);
  const progress = statusLine(context);
  const startMs = performance.now();
  const { client } = context.settings;
  const access = clusterAccess(context);
  const sources = await localSources(context, access.requestTimeoutMs);
  const deps = {
    print: context.adviser.spans,
    access,
    inspector: createInspector(client),
    ...sources,
    records: await withGivenLog(context, options, sources.records),
    encryption: await readEncryptionConfig(options.encryptionConfig),
  };
  progress.show('checking the members');
  const facts = await gatherFacts(deps);
  const failure = connectionFailure(facts);
  if (failure)
    progress.show('no client request succeeds, so doctor is checking the peer ports, the metrics and the files');
  const isScheduled = context.settings.format === 'prometheus';
  const diagnosed = await diagnose(facts, { ...options, isScheduled }, startMs).finally(() => progress.clear());
  if (failure) return reportFailure(context, diagnosed, options, failure);
  const request = await upgradeRequestOf(context, options);
  const { report, upgrade } = request ? await checkUpgrade(deps, facts, diagnosed, request) : { report: diagnosed };
  if (upgrade?.obstacles.some(({ level }) => level === 'warn')) context.reporter.endQuiet();
  const clientNeeds = showsClientNeeds(context, options, report)
    ? await readClientNeeds(deps, facts, client.user !== undefined || client.jwt !== undefined).catch(() => undefined)
    : undefined;
  const refusal = (options.checks?.includes('leader') ?? true) ? await readRefusal(deps, facts) : undefined;
  const screen = {
    clientNeeds,
    refusal: refusal && context.adviser.text(REFUSALS[refusal]),
    linesAfter: options.objects ? 2 : 0,
  };
  show(context, options, report, screen, (own) =>
    upgrade ? withUpgrade(withObjectCounts(own, report), upgrade, context.adviser.text) : withObjectCounts(own, report),
  );
  return report.isOk ? ExitCode.Success : ExitCode.Error;
}

/** If etcd has no failure, the reason for a client's failure is often a mismatch between the two. */
const showsClientNeeds = (context: Context, { checks, target }: Options, { findings }: DoctorReport): boolean =>
  isOnScreen(context) &&
  checks === undefined &&
  target === undefined &&
  findings.every(({ level }) => level !== 'fail');

/** Prints the report of a cluster in which no endpoint serves clients, and returns the exit code. @throws the connection's error, unless the screen explains it */
function reportFailure(context: Context, report: DoctorReport, options: Options, failure: Error): number {
  const hasFix = report.findings.some(({ fix }) => fix !== undefined);
  // With --local, doctor has already looked for the reason on this host.
  const mayHaveStopped = !context.settings.local && failure instanceof ClientError && failure.obstacle === 'connection';
  const error = connectionError(context, report, failure, mayHaveStopped);
  const isOnOneScreen = isOnScreen(context) && context.io.stderr.isTty && !options.showsAll;
  // Below the cause, gRPC's "context deadline exceeded" would read as a second fault.
  if (isOnOneScreen && (hasFix || report.evidence) && error instanceof CliError) {
    // The hints are about this client's settings, which do not matter while the member does not serve.
    const mayServe = report.evidence?.some(({ state }) => state === 'serving') ?? true;
    const details = mayServe && !namesCause(report) && failure instanceof ClientError ? failure.details : [];
    const notices = details.filter(({ kind }) => kind === 'hint').map(context.adviser.messageText);
    show(context, options, report, { notices }, withoutAnswer(context, options));
    return ExitCode.BadConnection;
  }
  // Without a fix, the findings would add nothing to the error message. A screen still begins with the verdict.
  const hasVerdict = isOnScreen(context) && report.findings.some(({ level }) => level === 'fail');
  if (hasFix || hasVerdict || isDocument(context.settings.format))
    show(context, options, report, { linesAfter: ERROR_LINES }, withoutAnswer(context, options));
  else for (const line of doctorReport(report).evidence()) context.report(line);
  throw error;
}

/** Reports what can be known without a cluster: why this node has no usable member, or at least a document for a monitor. */
async function diagnoses(context: Context, options: Options, failure: TargetFailure): Promise<void> {
  const extend = withoutAnswer(context, options);
  const showBeforeError = (report: DoctorReport): void =>
    show(context, options, report, { linesAfter: ERROR_LINES }, extend);
  if ('otherCluster' in failure) {
    const found = { check: 'members', code: 'endpoint-not-a-member', level: 'fail', ...failure.otherCluster } as const;
    const reason = new Error("the endpoints are not those of this node's cluster");
    return showBeforeError(reportWithoutEvidence(context.adviser.spans, reason, options, performance.now(), [found]));
  }
  const { error, startMs, flags: globals } = failure;
  if (globals.local || globals.localRoot !== '' || globals.localMember !== '') {
    const { examineWithoutMember } = await import('./on-node.ts');
    const report = await examineWithoutMember(context, options, globals);
    if (report !== undefined) return showBeforeError(report);
  }
  if (isDocument(context.settings.format))
    context.print.report(extend(doctorReport(reportWithoutEvidence(context.adviser.spans, error, options, startMs))));
}

/** A shell pattern after `--log` gives several words. All but the first arrive as arguments. */
function logOptions(paths: readonly string[], { given, args }: Arguments): Pick<Options, 'logs' | 'isLogOnly'> {
  if (!given.has('log')) return { logs: [], isLogOnly: false };
  const isLogOnly = !['local', 'localMember', 'localRoot'].some((name) => given.has(name));
  const other = ['hash', 'objects', 'encryptionConfig', 'upgradeTo', 'only', 'skip'].find((name) => given.has(name));
  if (other !== undefined && isLogOnly)
    throw badArgs(`--${flagName(other)} needs a cluster, but --log without --local contacts none`);
  return { logs: [...paths, ...args], isLogOnly };
}

function skippedCheck(text: string): OptionalCheckName {
  if (['quorum', ...requiredChecks].includes(text.trim()))
    throw badFeature(`cannot skip ${text.trim()}: the quorum, the leader and alarms are always checked`);
  return checkOf(text, optionalChecks);
}

function checkOf<Name extends string>(text: string, names: readonly Name[]): Name {
  const name = names.find((known) => known === text.trim());
  if (name === undefined) throw badFeature(`unknown check ${JSON.stringify(text)}: must be one of ${names.join(', ')}`);
  return name;
}

export const command = defineCommand<typeof flags, Options>({
  usage: '',
  endpointUse: 'compared',
  surveysMembers: true,
  purpose: 'health',
  isCheck: () => true,
  mutatesCluster: false,
  needsNoCluster: ({ isLogOnly }) => isLogOnly,
  flags,
  prints: () => ['report', 'colours'],
  metrics: (request) => ({ prefix: 'etcdctl_doctor', target: doctorTarget(request) }),
  options: ({ hash, objects, encryptionConfig, strict, only, skip, log, verbose, upgradeTo }, parsed) => ({
    ...logOptions(log, parsed),
    checks: only.length > 0 ? only.map((text) => checkOf(text, checkNames)) : undefined,
    hash,
    objects: objects || encryptionConfig !== '',
    encryptionConfig,
    skip: skip.map(skippedCheck),
    isStrict: strict,
    showsAll: verbose,
    target: upgradeTarget(upgradeTo, parsed.given.has('upgradeTo')),
  }),
  diagnoses,
  run,
});
