/** Tells the user what `snapshot restore --replace` has given up. Going back in time is no error, so this only warns. */
import { nodeFiles, quote } from '../../../base/index.ts';
import { dataDirPaths } from '../../../offline/rescue/index.ts';
import {
  consistentIndex,
  findGivenUp,
  isPlainSnapshot,
  type RestoredMember,
  withDatabase,
} from '../../../offline/snapshot/index.ts';

interface Restore {
  /** The snapshot, as the user has named it. */
  readonly path: string;
  readonly dataDir: string;
  /** The index of the old log's last entry that writes keys. */
  readonly lastWriteIndex: bigint | undefined;
  readonly signal: AbortSignal;
}

export async function givenUpWarnings(restored: RestoredMember, restore: Restore): Promise<string[]> {
  const keptDir = restored.movedAside.dataDir;
  const loss = keptDir === undefined ? undefined : await lossOf(restored, keptDir, restore);
  if (keptDir === undefined || loss === undefined) return [];
  return [`${loss}. The restored member lacks that data, which is kept in ${quote(keptDir)}`];
}

async function lossOf(
  { revision }: RestoredMember,
  keptDir: string,
  { path, dataDir, lastWriteIndex = 0n, signal }: Restore,
): Promise<string | undefined> {
  const replaced = { keptDir, restoredDatabase: dataDirPaths(dataDir).database, revision };
  // The restore is complete, so neither damaged old data nor an interrupt may fail it now.
  const found = await findGivenUp(nodeFiles, replaced, signal).catch(() => undefined);
  if (found?.kind === 'revisions')
    return `the old member had newer data than the snapshot: it had reached revision ${found.revision}, and the snapshot has revision ${revision}`;
  if (found?.kind === 'keys')
    return `the old member had keys that the snapshot lacks, or has only in an older version: ${found.count}, such as ${quote(found.example)}`;
  // The last writes of a member are only in its log. The log does not say whether a request has succeeded.
  const index = isPlainSnapshot(nodeFiles, path)
    ? await withDatabase(nodeFiles, path, consistentIndex).catch(() => undefined)
    : undefined;
  return index !== undefined && lastWriteIndex > index
    ? `the old member probably had newer data than the snapshot: its log has writes up to entry ${lastWriteIndex}, and the snapshot ends at entry ${index}`
    : undefined;
}
