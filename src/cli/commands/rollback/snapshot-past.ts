import { nodeFiles } from '../../../base/files/node-files.ts';
import { cause, etcdutl, hint, type ShellCommand } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { eachRecord, liveKeys, revisionBounds, unusedPath, verifySnapshot } from '../../../offline/snapshot/index.ts';
import { snapshotVersions } from '../../../operations/history/index.ts';
import { type Past, spanOf } from '../../../operations/rollback/index.ts';
import type { Context } from '../../program/context.ts';
import { commandError } from '../../errors/errors.ts';
import { withKeys } from '../../command-parts/snapshot-keys.ts';
import { isStored } from '../../command-parts/snapshot-source.ts';
import { requireHistory } from './advice.ts';
import type { Options } from './options.ts';

/** Verifies the snapshot of `--from`, and lets `work` read its history. */
export async function withSnapshotPast<T>(
  context: Context,
  options: Options,
  signal: AbortSignal,
  work: (past: Past) => Promise<T>,
): Promise<T> {
  const { from, skipHashCheck, toRev } = options;
  const salvage = (): ShellCommand =>
    etcdutl`salvage ${isStored(from) ? from : 'FILE'} --output=${unusedPath(nodeFiles, 'salvaged', '.db', [from])}`;
  const file = {
    path: from,
    timeout: context.settings.commandTimeoutMs,
    skipHashCheck,
    range: options.range,
    revision: toRev,
  };
  return withKeys(context, file, async (database, _signal, files) => {
    // Verify the snapshot first. If a key in it were unreadable, the rollback would delete that key from the cluster.
    const { problemCount, problems, digest } = await verifySnapshot(database.file.path, { files, signal });
    if (problemCount > 0) {
      throw commandError(`${from} is damaged: nothing was changed`, [
        ...problems.slice(0, 1),
        hint`use another backup, or recover the readable data: ${salvage()}`,
      ]);
    }
    if (digest === 'absent' && !skipHashCheck) {
      throw commandError(`${from} has no digest: nothing was changed`, [
        cause`its values cannot be verified, and a member's database lacks the last writes, which are in the log`,
        hint`add --skip-hash-check, or make a snapshot of it: ${salvage()}`,
      ]);
    }
    const bounds = revisionBounds(database, 0n);
    requireHistory(options, bounds.compacted);
    return work({
      isLive: false,
      revision: bounds.revision,
      versions: snapshotVersions(database, signal),
      async *pagesAt(range, revision) {
        if (revision > 0n && revision < bounds.compacted)
          throw new OperationError('compacted', `revision ${revision} has been compacted`);
        for await (const live of liveKeys(database, { range, revision, signal })) yield [live.read()];
      },
      async events(range, revisions, visit) {
        const [first] = spanOf(revisions);
        await eachRecord(database, { range, signal }, (key, _size, { revision, keyValue }) => {
          if (revision.main < first) return;
          const { value, lease, createRevision } = keyValue;
          visit(
            { key, value, lease, create_revision: createRevision, mod_revision: revision.main },
            revision.isTombstone,
          );
        });
        return true;
      },
    });
  });
}
