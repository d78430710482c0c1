import { type AdviceText } from '../../io/adviser.ts';
import { stepByStep } from '../../../base/advice/advice.ts';
import {
  advice,
  type Advice,
  type Detail,
  detailsOf,
  etcdctl,
  hint,
  messageOf,
  printable,
  warning,
} from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { wayBack } from '../../../ecosystem/distributions/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import {
  createInspector,
  followsLeader,
  limitToWait,
  type MemberState,
  memberName,
  problemText,
  viewCluster,
} from '../../../operations/cluster/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import {
  chanceOfRemoval,
  planReplacement,
  type ReplaceEvent,
  replaceMember,
  type ReplacementPlan,
  type ReplacementReport,
  urlsKey,
} from '../../../operations/replace-member/index.ts';
import type { Report } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { defineCommand } from '../../program/command.ts';
import { confirm } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';
import { badArgs, CliError, commandError, SilentExit } from '../../errors/errors.ts';
import { interruptExitCode } from '../../errors/exit-codes.ts';
import { bool, duration, freeText } from '../../flags/index.ts';
import {
  addedLine,
  addedText,
  leaderMovedText,
  promotedText,
  removedText,
  startSettings,
} from '../../printers/member-text.ts';
import { type StatusLine, statusLine } from '../../io/status-line.ts';
import { memberIdArgument, only } from '../../command-parts/arguments.ts';
import { findMember, isOnHost } from '../../command-parts/find-member.ts';
import { peerUrls } from './peer-urls.ts';
import { findSetup, type SettingKind, startSettingsAs } from './start-settings.ts';
import type { ReplaceJson } from '../../printers/documents/maintenance.ts';

const flags = {
  peerUrls: freeText(
    '',
    "peer URLs of the new member (default: the old member's URLs, if it is down and keeps its name)",
    {
      empty: 'refused',
    },
  ),
  name: freeText('', "name of the new member (default: the old member's name, if that member is down)", {
    empty: 'ignored',
  }),
  wait: duration('10m', 'how long to wait until the new member has started and caught up'),
  dryRun: bool(false, 'print the steps and do nothing'),
} as const;

/** Smaller numbers are more likely names that happen to be hexadecimal, such as `db1`. */
const MIN_PASTED_ID = 2n ** 32n;
const AFTER_REMOVAL = 'if an earlier run removed the member';

interface Options {
  readonly text: string;
  /** Undefined if the new member takes over the old member's URLs. */
  readonly peerURLs: readonly string[] | undefined;
  readonly name: string;
  readonly waitMs: number;
  readonly isDryRun: boolean;
}

const dependencies = (context: Context) => ({
  access: clusterAccess(context),
  inspector: createInspector(context.settings.client),
});

async function plan(context: Context, options: Options) {
  const { text } = options;
  const deps = dependencies(context);
  const access = limitToWait(deps.access, options.waitMs);
  const given = { name: options.name || undefined, peerUrls: options.peerURLs?.join(','), dryRun: options.isDryRun };
  const removal = (id: string) => etcdctl`member replace ${id} ${given}`;
  const found = await findMember(context, text, memberIdArgument, access, removal).catch((error: unknown) =>
    error instanceof CliError ? error : Promise.reject(error),
  );
  const view = await viewCluster(deps.access);
  const old = view.states.find(({ member }) => !(found instanceof CliError) && member.ID === found.id);
  const isId = !(found instanceof CliError) && found.id >= MIN_PASTED_ID;
  // A removed member's name is known only if the user has typed it.
  const isName = old === undefined && !isId && !/:|^[\d.]+$/.test(text);
  const failure = found instanceof CliError ? found : undefined;
  const peerURLs = options.peerURLs ?? keptUrls(old, options, failure);
  const wanted = { ...options, peerURLs, name: options.name || (isName ? text : '') };
  if (old === undefined) {
    // Members are often named after their hosts, so the new member may be on the host that the removed name spells.
    const isOther = (member: Member): boolean => urlsKey(member.peerURLs) !== urlsKey(peerURLs);
    const isMeant = (member: Member): boolean => member.name === text || (isOnHost(member, text) && isOther(member));
    const isAbsent = text !== '' && !view.members.some(isMeant);
    const chance = isAbsent ? chanceOfRemoval(view, wanted) : 'none';
    // A name may be mistyped, and that must not change the cluster. An ID is pasted, as from the hint to continue.
    if (chance !== 'likely' && !(chance === 'possible' && isId && wanted.name !== '')) {
      const rest =
        chance === 'none' ? undefined : await planReplacement(deps, view, old, wanted).catch(() => undefined);
      throw noSuchMember(text, failure, stepsAfterRemoval(rest));
    }
  }
  const replacement = await planReplacement(deps, view, old, wanted).catch((error: unknown) => {
    throw error instanceof OperationError && error.reason === 'name-needed' ? badArgs(error.message) : error;
  });
  return { old, replacement, peerURLs, ...(await findSetup(deps, view.states, old, context.settings.local)) };
}

/** A member that runs still needs its URLs, and a new name suggests a new host. */
function keptUrls(old: MemberState | undefined, { text, name }: Options, failure: CliError | undefined): string[] {
  if (old === undefined) throw noSuchMember(text, failure, [hint`${AFTER_REMOVAL}, continue with --peer-urls=URL`]);
  const { member } = old;
  const isRenamed = name !== '' && member.name !== '' && name !== member.name;
  if (!followsLeader(old) && !isRenamed) return [...member.peerURLs];
  throw badArgs('member peer urls not provided', [
    followsLeader(old)
      ? `${memberName(member)} is running, and still needs its URLs`
      : 'a new name may mean a new host',
    hint`give the new member's URLs with --peer-urls=URL`,
  ]);
}

/** Only the operator knows whether the host is new. @param dead the old member, unless it runs or was removed */
function newNodeNote(dead: Member | undefined, peerUrls: readonly string[]): Advice {
  const entry = dead && { id: dead.ID, hasStarted: true };
  const { steps } = wayBack({ entry, peerUrls, distribution: 'kubeadm' }, 'new');
  return advice`Note: go on only if the new member's host has etcd's manifest and certificates. A kubeadm node that is new, or was installed again, needs kubeadm join, which fails after member replace.
For a new or reinstalled node, ${stepByStep(steps)}`;
}

/** @param rest the plan for the case that an earlier run has removed the member */
const stepsAfterRemoval = (rest: ReplacementPlan | undefined): Detail[] =>
  rest
    ? [hint`${AFTER_REMOVAL}, these steps are left to do:`, ...rest.steps.map(({ command }) => advice`  ${command()}`)]
    : [hint`${AFTER_REMOVAL}, check whether the new member was added: ${etcdctl`member list`}`];

function noSuchMember(text: string, found: CliError | undefined, fix: readonly Detail[]): CliError {
  const { exitCode, message, details } = found ?? commandError(`there is no member ${text}`);
  return new CliError(exitCode, message, { details: [...details, ...fix] });
}

async function run(context: Context, options: Options): Promise<void> {
  const { old, replacement, peerURLs, kind, distribution } = await plan(context, options);
  const state = old && (replacement.isRunning ? `${memberName(old.member)} is running` : problemText(old));
  if (!state) context.report(warning`there is no member ${options.text}: assuming that an earlier run has removed it`);
  if (distribution === 'kubeadm')
    context.report(newNodeNote(replacement.isRunning ? undefined : old?.member, peerURLs));
  if (options.peerURLs === undefined)
    context.report(
      `The new member keeps --peer-urls=${printable(peerURLs.join(','))}, so it must be on the same host.`,
    );
  const question = state ? `${state}. Replace it?` : 'Add the new member?';
  if (!options.isDryRun) await confirm(context.io, context.settings.yes, { text: question });
  const signal = context.io.interrupts();
  const line = statusLine(context);
  const onProgress = (event: ReplaceEvent): void => show(context, line, event, kind);
  const { report, failure } = await replaceMember(
    { ...dependencies(context), signal, onProgress },
    replacement,
    options,
  );
  line.clear();
  context.print.report(replacementReport(report, context.adviser.text));
  if (failure instanceof OperationError && failure.reason === 'unknown-outcome' && !signal.aborted) {
    // The command of a single step would fail if the step was applied.
    const { text, name } = options;
    const member = old ? formatId(old.member.ID) : text;
    const again = etcdctl`member replace ${member} ${{ name: name || old?.member.name }} --peer-urls=${peerURLs.join(',')}`;
    throw commandError(failure.message, [...failure.details, hint`to continue: ${again}`]);
  }
  if (failure !== undefined) throw explain(context, report, failure, signal);
  if (!options.isDryRun) context.report('The replacement has finished: the new member is in service.');
}

/** In the text formats each step was already printed as it ran, so this report only adds the plan of `--dry-run`. */
const replacementReport = ({ steps, isDryRun }: ReplacementReport, text: AdviceText): Report => ({
  lines: () =>
    isDryRun
      ? [...steps.map(({ title }, at) => `${at + 1}/${steps.length} ${title}`), 'nothing was done (--dry-run)']
      : [],
  shape: () =>
    jsonObject<ReplaceJson>({
      steps: steps.map(({ title, command, result }) => jsonObject({ step: title, command: text(command), result })),
      dry_run: isDryRun || undefined,
      ok: steps.every(({ result }) => result === 'done' || result === 'planned'),
    }),
  table: () => ({
    head: ['STEP', 'COMMAND', 'RESULT'],
    rows: steps.map(({ title, command, result }) => [title, text(command), result.replaceAll('_', ' ')]),
    texts: ['STEP', 'COMMAND'],
  }),
});

function show(context: Context, line: StatusLine, event: ReplaceEvent, kind: SettingKind): void {
  if (event.kind === 'waiting') return line.show(event.text);
  line.clear();
  if ('text' in event) return context.report(event.text);
  if (event.kind === 'moved') return context.print.line(leaderMovedText(event.from, event.to));
  if (event.kind !== 'added') {
    return context.print.line((event.kind === 'promoted' ? promotedText : removedText)(event.id, event.response));
  }
  const { response, name, urls } = event;
  // json, table and yaml print nothing until the command ends. The user needs the start settings earlier, to start the
  // new member, so they are written to stderr.
  const isPrintedLater = ['json', 'table', 'yaml'].includes(context.settings.format);
  // If stdout is not a terminal, always print the ETCD_* variables, because scripts parse them. A terminal gets them
  // only if the members are configured by variables.
  const hasVariables = kind === 'variable' || !context.io.stdout.isTty;
  if (isPrintedLater && hasVariables) context.report(startSettings(response, name, urls));
  context.print.line(hasVariables || isPrintedLater ? addedText(response, name, urls) : addedLine(response));
  if (kind !== 'variable') context.report(startSettingsAs(kind, response, name, urls));
  // With the old member's data, etcd ignores these settings, and this command would wait in vain.
  context.report('Start the new member with an empty data directory. If it has old data, move that data away first.');
}

/** Returns the error to throw, with the commands for the remaining steps. */
function explain(context: Context, { steps }: ReplacementReport, failure: unknown, signal: AbortSignal): Error {
  const commands = steps.filter(({ result }) => result !== 'done').map(({ command }) => advice`  ${command}`);
  if (signal.aborted) {
    for (const text of ['Left to do:', ...commands]) context.report(text);
    return new SilentExit(interruptExitCode(signal));
  }
  // The remaining steps would remove a member that may be needed.
  if (failure instanceof OperationError && failure.reason === 'corrupt') return failure;
  // The promotion's own hint to continue would leave out the later steps.
  const isBehind = failure instanceof OperationError && failure.reason === 'not-ready';
  const causes = detailsOf(failure).filter(({ kind }) => !isBehind || kind !== 'hint');
  const details = [...causes, 'left to do:', ...commands];
  return commandError(messageOf(failure), details, failure);
}

export const command = defineCommand({
  usage: '<member: ID, name or URL>',
  flags,
  completions: 'members',
  surveysMembers: true,
  mutatesCluster: ({ isDryRun }) => !isDryRun,
  runsLong: true,
  prints: () => ['line', 'report'],
  options: (values, parsed): Options => ({
    text: only(parsed, 'member ID is not provided'),
    peerURLs: values.peerUrls === '' ? undefined : peerUrls(values.peerUrls),
    name: values.name,
    waitMs: values.wait,
    isDryRun: values.dryRun,
  }),
  run,
});
