/** Recognizes the runs that a probe has ended. At its usual log level, the kubelet leaves no record of that on the node. */
import type { SupervisorRecords } from '../../../host/machine/facts/index.ts';
import type { PastRun } from './past-runs.ts';

/** The kubelet counts a probe's delay in whole seconds, and may begin the liveness probe one period of the startup probe late. */
const TOLERANCE_MS = { early: 2000, late: 15_000 };
const LAST_PROBE_MS = 15_000;

/**
 * Whether a signal has ended the run, and points to a probe: the pod's events say so, or etcd has just failed a health
 * check, or the signal came exactly when a probe that never succeeds runs out of patience.
 */
export function isEndedByProbe(
  { end, startMs = Number.NaN, endMs, logged }: PastRun,
  supervisor: SupervisorRecords | undefined,
): boolean {
  const { stopReason, probing } = supervisor ?? {};
  if (end?.kind !== 'signal') return false;
  if (stopReason !== undefined && stopReason.timeMs >= startMs) return stopReason.kind === 'probe';
  const signalMs =
    (logged?.ending.kind === 'signal' ? logged.ending.lines[0]?.timeMs : undefined) ?? endMs ?? Number.NaN;
  const wasUnhealthy = logged?.errors.some(
    ({ text, last }) => /\/health|^Health check/.test(text) && signalMs - (last.timeMs ?? 0) < LAST_PROBE_MS,
  );
  const lastedMs = signalMs - startMs;
  return (probing?.deadlines ?? []).some(
    ({ minMs, maxMs }) =>
      lastedMs >= minMs - TOLERANCE_MS.early && (wasUnhealthy || lastedMs <= maxMs + TOLERANCE_MS.late),
  );
}
