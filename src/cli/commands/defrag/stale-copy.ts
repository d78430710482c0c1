import { staleDefragCopy } from '../../../base/etcd/stale-defrag-copy.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { attempt, FileError, isDeniedFile, isMissingFile, workError } from '../../../base/index.ts';
import { candidatesOf } from '../../../host/machine/index.ts';
import { dataDirPaths, readStoredIdentity } from '../../../offline/rescue/index.ts';
import type { Io } from '../../io/io.ts';

/**
 * Looks for a stale `db.tmp` at the members of this host, whichever endpoints the command has. Only the IDs in a member's
 * log prove that it is the member in question. Files that we may not read stop nothing.
 * @throws FileError if an I/O error hides whether that member has such a file
 */
export function findStaleCopyOnHost(
  { env, nodeRoot }: Io,
  { clusterId, memberId }: { readonly clusterId: bigint; readonly memberId: bigint | undefined },
): string | undefined {
  const root = env['ETCDCTL_LOCAL_ROOT'] || nodeRoot;
  const candidates = root === undefined ? [] : (attempt(() => candidatesOf({ root, member: '' })) ?? []);
  for (const { running, nextStart } of candidates) {
    const { dataDir, walDir } = running ?? nextStart ?? {};
    if (!dataDir) continue;
    const isInQuestion = (): boolean => {
      const stored = identityIn(dataDirPaths(dataDir, walDir));
      return stored?.clusterId === clusterId && (memberId === undefined || stored.memberId === memberId);
    };
    let stale: string | undefined;
    try {
      stale = staleDefragCopy(dataDir);
    } catch (error) {
      // The failing disk of another member does not matter.
      if (isInQuestion()) throw error;
    }
    if (stale && isInQuestion()) return stale;
  }
  return undefined;
}

/** Returns undefined for a log that is missing, forbidden or damaged. @throws FileError for an I/O error */
function identityIn(paths: ReturnType<typeof dataDirPaths>): ReturnType<typeof readStoredIdentity> {
  try {
    return readStoredIdentity(nodeFiles, paths);
  } catch (thrown) {
    const error = workError(thrown);
    if (error instanceof FileError && !isMissingFile(error) && !isDeniedFile(error)) throw error;
    return undefined;
  }
}
