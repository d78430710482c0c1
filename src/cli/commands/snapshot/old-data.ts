/** Tells the user where `snapshot restore --replace` has kept the old data, and how to see what only that data has. */
import { basename } from 'node:path';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { advice, type Advice, attempt, etcdutl } from '../../../base/index.ts';
import { dataDirPaths, type RestoredMember, unusedPath } from '../../../offline/snapshot/index.ts';
import { isStored } from '../../command-parts/snapshot-source.ts';

/**
 * `snapshot diff` reads only a database, and a member's last writes are only in its log, so `salvage` comes first. The
 * two commands are not chained, because a successful salvage usually exits with 6 or 7.
 * @param path the snapshot, as the user has named it
 * @param dataDir the directory of the restored member
 */
export function oldDataLines({ movedAside }: RestoredMember, path: string, dataDir: string): Advice[] {
  const source = movedAside.dataDir ?? movedAside.walDir;
  if (source === undefined) return [];
  const kept = Object.values(movedAside);
  const walDir = source !== movedAside.walDir && hasLog(movedAside.walDir) ? movedAside.walDir : undefined;
  const output = unusedPath(nodeFiles, `salvaged-${basename(source)}`, '.db', [dataDir, ...kept]);
  // A pipe cannot be read again. The restored database has the same keys, until etcd starts and locks it.
  const [restored, when] = isStored(path)
    ? [path, 'then']
    : [dataDirPaths(dataDir).database, 'then, before etcd starts,'];
  return [
    ...kept.map((directory) => `the old data is in ${directory}`),
    'the restored member has only what the snapshot holds; to see the difference,',
    advice`  read the old data with its log: ${etcdutl`salvage ${source} ${{ walDir }} --all-entries --output=${output}`}`,
    advice`  ${when} compare (+ marks a key that only the old data has): ${etcdutl`snapshot diff ${restored} ${output}`}`,
  ];
}

/** `salvage` refuses a `--wal-dir` without a log. */
const hasLog = (walDir: string | undefined): boolean =>
  walDir !== undefined && attempt(() => nodeFiles.list(walDir).some((name) => name.endsWith('.wal'))) === true;
