import { prefixRange, warning } from '../../../base/index.ts';
import { openKeyReader, type ReadDependencies } from '../../../operations/keys/index.ts';
import { clusterKeys, type KeySource, snapshotKeys } from '../../../operations/source/index.ts';
import {
  type CountedWrites,
  countNewWrites,
  type CountOptions,
  countPastWrites,
  countSnapshotWrites,
} from '../../../operations/write-counts/index.ts';
import { type FilterOf, withKeyFilter } from '../../command-parts/key-filter.ts';
import { readWithProgress } from '../../command-parts/key-reading.ts';
import { withPast } from '../../command-parts/past-reading.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';
import { ExitCode, interruptExitCode } from '../../errors/exit-codes.ts';
import { progressBar } from '../../io/progress.ts';
import { statusLine } from '../../io/status-line.ts';
import type { Context } from '../../program/context.ts';
import type { WriteOptions } from './options.ts';
import { revisionsText, writesReport } from './writes-report.ts';

/** Runs `top --by=writes`. An interrupt ends `--for` early, with the result so far and the signal's exit code. */
export async function printWrites(context: Context, options: WriteOptions): Promise<number> {
  const { by, limit, selection, durationMs, firstRevision } = options;
  const stop = durationMs > 0 ? context.io.interrupts() : undefined;
  const counted = await withKeyFilter(context, selection, 'changes', (filterOf) =>
    count(context, options, filterOf, stop),
  );
  const { revisions, missed, skipped = [], warnings, failure } = counted;
  const ranking = counted.counter.ranking(by === 'writes' ? 'writes' : 'bytes', limit);
  context.print.report(writesReport(ranking, counted, options));

  for (const each of warnings) context.report(each);
  for (const gap of missed) context.report(warning`not counted because of a compaction: ${revisionsText(gap)}`);
  for (const gap of skipped) context.report(warning`not counted because of an outage: ${revisionsText(gap)}`);
  if (firstRevision > revisions.last + 1n)
    context.report(warning`--rev=${firstRevision} is after the latest revision, ${revisions.last}`);
  if (ranking.contents.encrypted > 0 && options.groupBy.includes('manager')) {
    const hint = options.encryptionConfig === '' ? '; --encryption-config=FILE decrypts them' : '';
    context.report(`the manager is unknown for puts with encrypted values: ${ranking.contents.encrypted}${hint}`);
  }
  if (failure !== undefined) {
    context.report(warning`not counted because of the following error: all writes after revision ${revisions.last}`);
    throw failure;
  }
  return stop?.aborted ? interruptExitCode(stop) : ExitCode.Success;
}

async function count(
  context: Context,
  options: WriteOptions,
  filterOf: FilterOf,
  stop: AbortSignal | undefined,
): Promise<CountedWrites> {
  const { path, durationMs } = options;
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const optionsFor = async (source: KeySource): Promise<CountOptions> => {
    const { range, matches } = (await filterOf?.(source)) ?? { range: prefixRange(options.prefix), matches: undefined };
    return { ...options, range, matches, encryption };
  };
  if (path !== undefined) {
    const { withKeys } = await import('../../command-parts/snapshot-keys.ts');
    return withKeys(context, { ...options, path, range: prefixRange(options.prefix) }, async (database, signal) =>
      countSnapshotWrites({ database, signal }, await optionsFor(snapshotKeys(database, signal))),
    );
  }
  const line = statusLine(context);
  const countdown = {
    ...line,
    update: (doneMs: number) => line.show(`counting writes: ${Math.ceil((durationMs - doneMs) / 1000)}s left`),
  };
  const read = async (dependencies: ReadDependencies): Promise<CountedWrites> => {
    const request = await optionsFor(clusterKeys(dependencies, (key) => openKeyReader(dependencies, key)));
    if (stop !== undefined) return countNewWrites(dependencies, request, { durationMs, stop });
    const otherWay = 'or count only new writes with --for=30s, or read a backup with --snapshot=FILE';
    return withPast(context, { otherWay }, (past) => countPastWrites({ ...dependencies, past }, request));
  };
  return readWithProgress(context, read, stop === undefined ? progressBar(context, 'revisions') : countdown);
}
