import { type Clock, type LogSink, messageOf } from '../../base/index.ts';
import { HOUR_MS } from '../../base/time/units.ts';
import { EtcdError } from '../../protocol/wire/etcd-error.ts';
import type { Retention } from './check-settings.ts';

export interface CompactorDeps {
  readonly clock: Clock;
  readonly log: LogSink;
  /** The current revision. */
  readonly revision: () => bigint;
  /** Only the leader compacts. The other members keep recording revisions in case they become leader. */
  readonly isLeader: () => boolean;
  readonly compact: (revision: bigint) => Promise<unknown>;
}

const REVISION_INTERVAL_MS = 300_000;
/**
 * In periodic compaction, the current revision is recorded this many times per period, or per hour if the period is
 * longer. A failed compaction is retried at the same rate.
 */
const SAMPLES_PER_PERIOD = 10;
const OUT_OF_RANGE = 11;

/**
 * Starts automatic compaction (etcd's --auto-compaction-*). The mode `periodic` keeps the history for a given duration,
 * and the mode `revision` keeps a given number of revisions. Returns a function that stops it.
 */
export function startCompactor(retention: NonNullable<Retention>, deps: CompactorDeps): () => void {
  const turn = 'ms' in retention ? periodicTurn(retention.ms, deps) : revisionTurn(retention.revisions, deps);
  const intervalMs = 'ms' in retention ? Math.min(retention.ms, HOUR_MS) / SAMPLES_PER_PERIOD : REVISION_INTERVAL_MS;
  let cancel: (() => void) | undefined;
  let isStopped = false;
  const next = (): void => {
    cancel = deps.clock.after(intervalMs, () => {
      void turn().finally(() => {
        if (!isStopped) next();
      });
    });
  };
  next();
  return () => {
    isStopped = true;
    cancel?.();
  };
}

/**
 * Compacts at the revision that was current one period ago. The first compaction runs after one period. Later
 * compactions run once per period, but at least hourly.
 */
function periodicTurn(periodMs: number, deps: CompactorDeps): () => Promise<void> {
  const sampleEveryMs = Math.min(periodMs, HOUR_MS) / SAMPLES_PER_PERIOD;
  const kept = Math.floor(periodMs / sampleEveryMs) + 1;
  const samples = [deps.revision()];
  let lastRevision = 0n;
  let lastSuccessMs = deps.clock.nowMs();
  let waitMs = periodMs;
  return async () => {
    const [revision = 0n] = samples;
    const isDue = deps.clock.nowMs() - lastSuccessMs >= waitMs && revision !== lastRevision;
    if (deps.isLeader() && isDue) {
      waitMs = Math.min(periodMs, HOUR_MS);
      if (await compact('periodic', revision, deps)) {
        lastRevision = revision;
        lastSuccessMs = deps.clock.nowMs();
      }
    }
    samples.push(deps.revision());
    if (samples.length > kept) samples.shift();
  };
}

function revisionTurn(retention: bigint, deps: CompactorDeps): () => Promise<void> {
  let last = 0n;
  return async () => {
    const revision = deps.revision() - retention;
    if (!deps.isLeader() || revision <= 0n || revision === last) return;
    if (await compact('revision', revision, deps)) last = revision;
  };
}

/** Returns whether the revision is compacted now, by this call or an earlier one. */
async function compact(mode: string, revision: bigint, { log, compact: run }: CompactorDeps): Promise<boolean> {
  log({ level: 'info', message: `starting auto ${mode} compaction`, fields: { revision } });
  try {
    await run(revision);
  } catch (error) {
    const isDone = error instanceof EtcdError && error.code === OUT_OF_RANGE && error.message.includes('compacted');
    if (!isDone) {
      const fields = { revision, error: messageOf(error) };
      log({ level: 'warn', message: `failed auto ${mode} compaction`, fields });
      return false;
    }
  }
  log({ level: 'info', message: `completed auto ${mode} compaction`, fields: { revision } });
  return true;
}
