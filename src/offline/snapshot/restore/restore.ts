import type { TakeLock } from '../../../base/files/file-lock.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { type Message, onRelease, TextError } from '../../../base/index.ts';
import { parsePeerUrlMap, parsePeerUrls } from '../../../base/etcd/peer-urls.ts';
import type { Database } from '../../../storage/bbolt/index.ts';
import type { MemberRecord } from '../../../storage/schema/index.ts';
import { SnapshotError } from '../errors.ts';
import { LockedDatabase } from '../member-files/locked-database.ts';
import { initialMembership } from '../membership.ts';
import { readMembers } from '../read/small-buckets.ts';
import { type Resolver, systemResolver } from '../source/resolve.ts';
import { checkBootstrap } from './bootstrap-check.ts';
import { buildDataDir, type DataDirOptions } from './build-data-dir.ts';
import { type Machine, thisMachine } from './machine.ts';
import { Staging } from './staging.ts';

export interface RestoreOptions extends DataDirOptions {
  readonly name: string;
  /** All members of the new cluster: `name=url,name=url`. */
  readonly initialCluster: string;
  readonly initialClusterToken: string;
  readonly initialAdvertisePeerUrls: readonly string[];
  readonly resolver?: Resolver;
  readonly machine?: Pick<Machine, 'lock'>;
}

export interface Restored {
  readonly dataDir: string;
  /** The members in the snapshot that have no peer URL of the new cluster. */
  readonly droppedMembers: readonly MemberRecord[];
  /** The oldest release of etcd that supports the data, if that is 3.6 or later. */
  readonly oldestRelease: string | undefined;
  readonly warnings: readonly Message[];
}

/**
 * Pretends to lock the database. This restore accepts only an empty data directory, so there is no database file to
 * lock yet.
 */
const noLock: TakeLock = async () => ({ held: true, ...onRelease(() => undefined) });

/**
 * Creates a member's data directory from a snapshot. The new cluster has the snapshot's keys, leases, users and roles,
 * but new members. Leaves no files behind if it fails or is aborted.
 * @throws SnapshotError, TextError (an invalid URL), FileError, the signal's reason
 */
export async function restore(options: RestoreOptions): Promise<Restored> {
  const { log = () => undefined, files = nodeFiles, signal, bumpRevision = 0n, markCompacted = false, name } = options;
  if (bumpRevision > 0n !== markCompacted) {
    throw new SnapshotError('argument', '--mark-compacted required if --revision-bump > 0');
  }
  const advertised = parsePeerUrls(options.initialAdvertisePeerUrls);
  const cluster = parsePeerUrlMap(options.initialCluster);
  await checkBootstrap(name, advertised, cluster, options.resolver ?? systemResolver(log, signal));
  const membership = initialMembership(cluster, options.initialClusterToken);
  const staging = new Staging(files, options.dataDir || `${name}.etcd`, options.walDir || undefined);
  const { dataDir, database: path } = staging.target;
  const database = await LockedDatabase.lock(path, { files, lock: noLock, lockTimeoutMs: 0 });
  const { identity, oldestRelease, warnings } = await buildDataDir(
    staging,
    { ...options, files, log },
    (copy) => ({ name, membership, bumpRevision, oldMembers: membersIn(copy) }),
    { database, lockDirectory: (options.machine ?? thisMachine).lock, hasRoomForCopy: () => false, keepsOwner: false },
  );
  const peerUrls = membership.members.flatMap((member) => member.peerUrls);
  const droppedMembers = identity.oldMembers.filter((member) => !member.peerUrls.some((url) => peerUrls.includes(url)));
  return { dataDir, droppedMembers, oldestRelease, warnings };
}

/** The restore removes the member records anyway, so an invalid record must not make it fail. */
function membersIn(snapshot: Database): MemberRecord[] {
  try {
    return readMembers(snapshot);
  } catch (error) {
    if (error instanceof TextError) return [];
    throw error;
  }
}
