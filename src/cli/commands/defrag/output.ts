import { etcdctl, explained, formatMs, formatSize, hint, printable } from '../../../base/index.ts';
import { staleDefragCopy } from '../../../base/etcd/stale-defrag-copy.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import {
  type DefragDependencies,
  type DefragEvent,
  type DefragRun,
  MemberFailure,
} from '../../../operations/defrag/index.ts';
import { type DefragResult, memberLabel } from '../../../operations/defrag/report.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { imitates } from '../../io/release-traits.ts';
import type { Context } from '../../program/context.ts';
import { SilentExit, withDetails } from '../../errors/errors.ts';
import { ExitCode, interruptExitCode } from '../../errors/exit-codes.ts';
import { statusLine } from '../../io/status-line.ts';
import { showsRemarks } from '../../io/audience.ts';

/**
 * Creates the dependencies of a defragmentation, with callbacks that print its progress. `clear` erases the status
 * line.
 * @param say prints the line for a member that has finished
 */
export function defragDependencies(
  context: Context,
  say: (line: string) => void,
): DefragDependencies & { clear(): void } {
  const { io, settings } = context;
  const dataDir = settings.local?.definition?.dataDir;
  const line = statusLine(context);
  let timer: NodeJS.Timeout | undefined;
  const clear = (): void => {
    clearInterval(timer);
    line.clear();
  };
  const onProgress = (event: DefragEvent): void => {
    clear();
    if (event.kind === 'reminder') return context.reporter.remind(event.text);
    if ('text' in event) return event.kind === 'warning' ? context.report(event.text) : context.inform(event.text);
    const { endpoint, tookMs = 0, sizeBefore = 0n, sizeAfter = 0n } = event.member;
    const name = memberLabel(event.member);
    if (event.kind === 'started') {
      let seconds = 0;
      const size = event.member.sizeBefore === undefined ? '' : ` ${formatSize(sizeBefore)}`;
      const show = (): void => line.show(`${name}: defragmenting${size}, ${seconds++}s`);
      show();
      timer = setInterval(show, 1000).unref();
    } else if (event.kind === 'defragmented') {
      const took = imitates(context, 'defragOmitsDuration') ? '' : `. took ${formatMs(tookMs)}`;
      say(`Finished defragmenting etcd member[${printable(endpoint)}]${took}`);
    } else if (showsRemarks(context))
      context.report(`  ${name}: ${formatSize(sizeBefore)} -> ${formatSize(sizeAfter)}`);
  };
  return {
    access: clusterAccess(context),
    inspector: createInspector(settings.client),
    signal: io.interrupts(),
    timeoutMs: settings.hasExplicitTimeout ? settings.commandTimeoutMs : undefined,
    onProgress,
    async findStaleCopy(ids) {
      const own = dataDir && staleDefragCopy(dataDir);
      if (own) return own;
      const { findStaleCopyOnHost } = await import('./stale-copy.ts');
      return findStaleCopyOnHost(io, ids);
    },
    clear,
  };
}

/**
 * Prints why the run stopped, and which members were and were not defragmented. Returns the error for the command to
 * throw.
 */
export function explainFailure(
  context: Context,
  { report, failure, unreached = [] }: DefragRun,
  signal: AbortSignal,
): unknown {
  for (const member of unreached) reportMember(context, member, []);
  const named = (title: string, wanted: DefragResult): string[] => {
    const members = report.members.filter(({ result }) => result === wanted);
    return members.length === 0 ? [] : [`${title}: ${members.map(memberLabel).join(', ')}`];
  };
  const done = named('done', 'done');
  const summary = [...done, ...named('not started', 'not_started')];
  if (failure instanceof MemberFailure) {
    reportMember(context, failure, summary);
    return new SilentExit(signal.aborted ? interruptExitCode(signal) : ExitCode.Error);
  }
  if (signal.aborted) {
    for (const line of summary) context.report(line);
    return new SilentExit(interruptExitCode(signal));
  }
  if (!(failure instanceof OperationError) || done.length === 0) return failure;
  return withDetails(failure, [...failure.details, ...summary]);
}

function reportMember(context: Context, { outcome, cause }: MemberFailure, summary: readonly string[]): void {
  const { endpoint, result, tookMs = 0 } = outcome;
  const name = memberLabel(outcome);
  const waits = context.settings.hasExplicitTimeout
    ? 'without --command-timeout, defrag waits until it finishes; '
    : '';
  const fix = hint`${waits}to see when ${name} is back: ${etcdctl`endpoint health --only-endpoints=${endpoint}`}`;
  const lines =
    result === 'busy'
      ? [`${name} is still defragmenting and cannot serve requests`, ...summary, fix]
      : [...cause.details, ...summary];
  const took = imitates(context, 'defragOmitsDuration') ? '' : `. took ${formatMs(tookMs)}.`;
  context.report(explained(`Failed to defragment etcd member[${endpoint}]${took} (${cause.message})`, lines));
}
