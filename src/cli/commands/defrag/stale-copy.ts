import { staleDefragCopy } from '../../../base/etcd/stale-defrag-copy.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { attempt } from '../../../base/index.ts';
import { candidatesOf } from '../../../host/machine/index.ts';
import { dataDirPaths, readStoredIdentity } from '../../../offline/rescue/index.ts';
import type { Io } from '../../io/io.ts';

/**
 * Looks for a stale `db.tmp` at the members of this host, whichever endpoints the command has. Only the IDs in a member's
 * log prove that it is the member in question. Files that we may not read stop nothing.
 */
export function findStaleCopyOnHost(
  { env, nodeRoot }: Io,
  { clusterId, memberId }: { readonly clusterId: bigint; readonly memberId: bigint | undefined },
): string | undefined {
  const root = env['ETCDCTL_LOCAL_ROOT'] || nodeRoot;
  const candidates = root === undefined ? [] : (attempt(() => candidatesOf({ root, member: '' })) ?? []);
  for (const { running, nextStart } of candidates) {
    const { dataDir, walDir } = running ?? nextStart ?? {};
    const stale = dataDir && staleDefragCopy(dataDir);
    if (!dataDir || !stale) continue;
    const stored = attempt(() => readStoredIdentity(nodeFiles, dataDirPaths(dataDir, walDir)));
    if (stored?.clusterId === clusterId && (memberId === undefined || stored.memberId === memberId)) return stale;
  }
  return undefined;
}
