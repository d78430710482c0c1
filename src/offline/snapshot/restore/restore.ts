import { nodeFiles } from '../../../base/index.ts';
import { parsePeerUrlMap, parsePeerUrls } from '../../../base/peer-urls.ts';
import { SnapshotError } from '../errors.ts';
import { initialMembership } from '../membership.ts';
import { type Resolver, systemResolver } from '../source/resolve.ts';
import { checkBootstrap } from './bootstrap-check.ts';
import { buildDataDir, type DataDirOptions } from './build-data-dir.ts';
import { Staging } from './staging.ts';

export interface RestoreOptions extends DataDirOptions {
  readonly name: string;
  /** All members of the new cluster: `name=url,name=url`. */
  readonly initialCluster: string;
  readonly initialClusterToken: string;
  readonly initialAdvertisePeerUrls: readonly string[];
  readonly resolver?: Resolver;
}

/**
 * Creates a member's data directory from a snapshot. The new cluster has the snapshot's keys, leases, users and roles,
 * but new members. Leaves no files behind if it fails or is aborted.
 * @throws SnapshotError, TextError (an invalid URL), FileError, the signal's reason
 */
export async function restore(options: RestoreOptions): Promise<void> {
  const { log = () => undefined, files = nodeFiles, signal, bumpRevision = 0n, markCompacted = false, name } = options;
  if (bumpRevision > 0n !== markCompacted) {
    throw new SnapshotError('argument', '--mark-compacted required if --revision-bump > 0');
  }
  const advertised = parsePeerUrls(options.initialAdvertisePeerUrls);
  const cluster = parsePeerUrlMap(options.initialCluster);
  await checkBootstrap(name, advertised, cluster, options.resolver ?? systemResolver(log, signal));
  const membership = initialMembership(cluster, options.initialClusterToken);
  const staging = new Staging(files, options.dataDir || `${name}.etcd`, options.walDir || undefined);
  await buildDataDir(staging, { ...options, files, log }, () => ({ name, membership, bumpRevision }));
}
