/** The sentences about a restart loop: when etcd has ended, why, and how far the records show that. */
import { roughDuration } from '../../../base/time/rough-duration.ts';
import type { Detections } from '../cause.ts';
import type { History } from '../evidence/histories.ts';
import { endTimeOf, type PastRun } from '../evidence/past-runs.ts';
import type { RestartLoop } from '../evidence/restart-loop.ts';
import { atTime } from '../times.ts';
import { endText } from './endings.ts';
import { type Fix, inline, phrase } from '../fix.ts';

export const atEnd = (run: PastRun | undefined): string => atTime(run && endTimeOf(run));

/**
 * A healthy etcd logs nothing, so a log that the user has given shows a short uptime only if its last start is recent by
 * our own clock. A time without a zone is that of this host, or UTC as in most containers.
 */
export function mayBeOver({ current, records }: History, { overAfterMs }: RestartLoop, clockMs: number): boolean {
  if (!records.isGiven || !current?.mayHaveServed) return false;
  const { startMs = Number.NaN, logged } = current.run ?? {};
  const { lacks, shiftMs = 0 } = logged?.first.clock ?? {};
  const readings = lacks === undefined ? [startMs] : [startMs, startMs + shiftMs];
  return !readings.some((timeMs) => Math.abs(clockMs - timeMs) <= overAfterMs);
}

export function lastEndText({ last }: RestartLoop): string {
  if (last.endedByMs === undefined) return atEnd(last) || ' at an unknown time';
  return atTime({ timeMs: last.endedByMs, clock: last.logged?.last.clock }).replace(' at', ' before its start at');
}

export function reasonText({ supervisor }: History, { count, runs, last }: RestartLoop): string {
  const reason = `The last of these runs ${endText(last.end)}`;
  const logged = runs.filter((run) => run.logged !== undefined).length;
  if (logged >= count) return reason;
  const counted = `The count comes from ${supervisor?.title ?? 'its supervisor'}, and the log holds ${logged || 'none'} of these runs`;
  return last.end.kind === 'unknown' ? counted : `${counted}. ${reason}`;
}

export function describePossibleLoop(history: History, loop: RestartLoop, clockMs: number): Detections {
  const { count, last } = loop;
  return (
    !mayBeOver(history, loop, clockMs) && {
      level: 'warn',
      text: `may be in a restart loop: etcd has ended ${count} times, most recently${lastEndText(loop)}, and no record shows whether the earlier ends were recent. ${reasonText(history, loop)}`,
      fix: phrase`run doctor again in some minutes, because a count that rises shows a loop. To learn why etcd has ended, ${readLog(history)}`,
      values: { count, reason: last.end.kind },
    }
  );
}

export const readLog = ({ records: { logCommand } }: History): Fix =>
  logCommand === undefined ? 'read the end of its earlier runs' : phrase`read its log with ${inline(logCommand)}`;

export function stateText({ current, condition }: History): string {
  if (current === undefined) return ` etcd is ${condition === 'stopping' ? 'shutting down' : 'down'}.`;
  return current.uptimeMs === undefined ? '' : ` The latest run has lasted ${roughDuration(current.uptimeMs)}.`;
}
