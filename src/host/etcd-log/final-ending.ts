import type { Ending, LogEvent, LogLine, Run } from './log.ts';

/**
 * Decides how a run has ended. Where the journal has dropped the levels, only the position of a line shows that it was fatal.
 * @param event the event of the last line, if that line has no level
 */
export function finalEnding(
  { ending, exit, etcdLineCount, wasReady }: Pick<Run, 'ending' | 'exit' | 'etcdLineCount' | 'wasReady'>,
  event: LogEvent | undefined,
  lastLines: readonly LogLine[],
): Ending {
  if (ending.kind !== 'open') return ending;
  if (exit?.end?.kind === 'never-started' && etcdLineCount === 0) return { kind: 'never-started', lines: [exit.line] };
  const end = exit?.end;
  const hasGivenUp = end?.kind === 'exited' && end.status > 0 && end.status < 128;
  const endsWithFault = event !== undefined && !wasReady && end === undefined;
  if (!hasGivenUp && !endsWithFault) return { kind: exit?.isPending === false ? 'silent' : 'open' };
  const lines = event === undefined ? lastLines.slice(-2) : [event.line];
  return { kind: 'error', lines, event, isPresumed: exit === undefined };
}
