import { measureUsage } from '../../../operations/usage/index.ts';
import { readDependencies } from '../../command-parts/key-reading.ts';
import { type AdviceText } from '../../io/adviser.ts';
import { advice, detailsOf, etcdctl, explained, formatSize, hint, warning } from '../../../base/index.ts';
import { type ResolveEvent, resolveAlarms } from '../../../operations/alarms/index.ts';
import { alarmNames, type AlarmResolution, usagePercent, usageText } from '../../../operations/alarms/report.ts';
import { ELSEWHERE, memberLabel } from '../../../operations/defrag/report.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { factTable, type Report } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import { alarmTypeName, hex } from '../../printers/text.ts';
import { defineCommand } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';
import { CliError, commandError, SilentExit } from '../../errors/errors.ts';
import { interruptExitCode } from '../../errors/exit-codes.ts';
import { bool, uint64 } from '../../flags/index.ts';
import { exactly } from '../../command-parts/arguments.ts';
import { percentFlag } from '../defrag/flags.ts';
import { defragDependencies, explainFailure } from '../defrag/output.ts';
import { defragReport, defragShape } from '../defrag/report.ts';
import { usageName } from '../du/report.ts';
import { clusterMembers } from '../../command-parts/endpoint-targets.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import type { ResolveJson } from '../../printers/documents/maintenance.ts';

const flags = {
  dryRun: bool(false, 'print what would be done'),
  keep: uint64(0n, 'keep this many revisions of history'),
  maxUsage: percentFlag(80, 'disarm the alarm only if every database shrinks below this percentage of its quota'),
} as const;

const shownPrefixes = 5;

const KEPT = {
  defragment: '1/3 the history is kept, because a defragmentation frees enough space',
  disarm: '1/3 the history is kept, because there is room\n2/3 no defragmentation is needed',
};

async function largestPrefixes(context: Context): Promise<string[]> {
  const everything = {
    prefix: keyBytes(''),
    by: 'prefix',
    depth: 1,
    delimiter: keyBytes('/'),
  } as const;
  const { rows } = await measureUsage(readDependencies(context), everything);
  return rows.slice(0, shownPrefixes).map((row) => {
    const { bytes = 0, keys = 0 } = row;
    return `${formatSize(bytes)} in ${keys} keys under ${usageName(row, 'prefix', false)}`;
  });
}

interface Options {
  readonly isDryRun: boolean;
  readonly keep: bigint;
  readonly maxUsage: number;
}

async function run(context: Context, options: Options): Promise<void> {
  const { print } = context;
  let step = '2/3';
  const deps = defragDependencies(context, (text) => {
    print.line(`${step} ${text}`);
    step = '   ';
  });
  const onProgress = (event: ResolveEvent): void => {
    if (event.kind === 'compacted') return print.line(`1/3 ${compactionText(event.revision, options)}`);
    if (event.kind === 'history-kept') return print.line(KEPT[event.firstStep]);
    if (!('space' in event)) return deps.onProgress(event);
    const { alarms, space } = event;
    if (event.kind === 'measured') {
      print.line(`NOSPACE on ${alarmNames(alarms)}: ${usageText(space.usage)}`);
      if (space.isGuessed) print.line('the quota is unknown, so this size is assumed to be the quota');
    } else {
      print.line(alarms.length > 0 ? `3/3 disarmed NOSPACE on ${alarmNames(alarms)}` : '3/3 no alarm is left');
      print.line(`${usageText(space.usage)}; writes work again`);
    }
  };
  const { report, failure } = await resolveAlarms({ ...deps, onProgress }, await clusterMembers(deps.access), options);
  deps.clear();
  if (report.ok && report.alarms.length === 0) print.line('no alarms');
  else if (report.ok && report.firstStep === undefined)
    print.line(`${options.isDryRun ? 'would remove' : 'removed'} the lock of an earlier defragmentation`);
  else if (report.ok && options.isDryRun) printPlan(context, report, options);
  print.report(resolutionReport(report, context.adviser.text));
  if (!report.ok) throw await explain(context, report, failure, deps.signal);
  if (report.outlook === undefined) return;
  const { text, fix } = report.outlook;
  context.report(explained(warning`the database will fill again: ${text}`, [hint`${fix}`]));
}

/** In the text formats each step was already printed as it ran, so this report has no lines. */
function resolutionReport(resolution: AlarmResolution, text: AdviceText): Report {
  const { alarms, outlook, compactedRevision, defrag, disarmed, usage, ok } = resolution;
  const spaceOf = (member: string): string[] => {
    const space = usage?.find(({ name }) => name === member);
    return space === undefined ? ['', ''] : [formatSize(space.size), `${usagePercent(space).toFixed(0)}%`];
  };
  return {
    lines: () => [],
    shape: () =>
      jsonObject<ResolveJson>({
        alarms: alarms.map(({ member, id, alarm }) => jsonObject({ member, id: hex(id), alarm: alarmTypeName(alarm) })),
        compacted_revision: compactedRevision,
        defrag: defrag && defragShape(defrag),
        disarmed: disarmed?.map(hex),
        usage: usage?.map(({ name, size, quota }) => jsonObject({ name, size, quota })),
        cause: outlook && jsonObject({ code: outlook.code, text: outlook.text, fix: text(outlook.fix) }),
        ok,
      }),
    table: (view) => [
      ...(compactedRevision === undefined ? [] : [factTable({ compacted_revision: compactedRevision })]),
      ...(defrag === undefined ? [] : [defragReport(defrag).table(view)].flat()),
      {
        head: ['MEMBER', 'ALARM', 'DISARMED', 'DB SIZE', 'USED OF QUOTA'],
        rows: alarms.map(({ member, id, alarm }) => [
          member || hex(id),
          alarmTypeName(alarm),
          String(disarmed?.includes(id) ?? false),
          ...spaceOf(member),
        ]),
        texts: [],
      },
    ],
  };
}

function compactionText(revision: bigint, { isDryRun }: Options): string {
  if (revision <= 0n) return isDryRun ? 'would compact nothing' : 'nothing to compact';
  return `${isDryRun ? 'would compact' : 'compacted'} revision ${revision}`;
}

function printPlan({ print }: Context, { defrag, alarms }: AlarmResolution, { maxUsage }: Options): void {
  const planned = defrag?.members.filter(({ result }) => result === 'planned') ?? [];
  if (defrag) print.line(`2/3 would defragment ${planned.map(memberLabel).join(', ')}`);
  const elsewhere = defrag?.members.filter(({ reason }) => reason === `it ${ELSEWHERE}`) ?? [];
  if (elsewhere.length > 0)
    print.line(`3/3 would not disarm NOSPACE: ${elsewhere.map(memberLabel).join(', ')} ${ELSEWHERE}`);
  else
    print.line(
      `3/3 would disarm NOSPACE on ${alarmNames(alarms)}, if at most ${maxUsage}% of the quota is in use by then`,
    );
  print.line('nothing was done (--dry-run)');
}

/**
 * Returns the error that a failed `alarm resolve` throws. If alarms remain, the user is told which members have them
 * and what to run next.
 */
async function explain(
  context: Context,
  { alarms, defrag }: AlarmResolution,
  failure: unknown,
  signal: AbortSignal,
): Promise<unknown> {
  if (alarms.length === 0) return failure;
  const error = defrag?.ok === false ? explainFailure(context, { report: defrag, failure }, signal) : failure;
  const reason = failure instanceof OperationError ? failure.reason : undefined;
  const again = reason === 'out-of-reach' ? etcdctl`alarm disarm` : etcdctl`alarm resolve`;
  const next = advice`NOSPACE stays on ${alarmNames(alarms)}${reason === 'history-kept' ? '' : advice`; afterwards run: ${again}`}`;
  if (signal.aborted || !(error instanceof OperationError || error instanceof CliError)) {
    context.report(advice`  ${next}`);
    return signal.aborted ? new SilentExit(interruptExitCode(signal)) : error;
  }
  const largest =
    reason === 'still-full' || reason === 'history-kept' ? await largestPrefixes(context).catch(() => []) : [];
  return commandError(error.message, [...largest, ...detailsOf(error), next], error);
}

export const command = defineCommand({
  usage: '',
  flags,
  prints: () => ['line', 'report'],
  options: ({ dryRun, keep, maxUsage }, parsed) => {
    exactly(0, parsed, 'alarm resolve command accepts no arguments');
    return { isDryRun: dryRun, keep, maxUsage };
  },
  surveysMembers: true,
  mutatesCluster: ({ isDryRun }) => !isDryRun,
  runsLong: true,
  run,
});
