import { resolve } from 'node:path';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { timeInName } from '../../../base/files/time-in-name.ts';
import {
  etcdctl,
  type FileSystem,
  formatSize,
  type Message,
  quote,
  type Warning,
  warning,
} from '../../../base/index.ts';
import { compareText } from '../../../base/etcd/peer-urls.ts';
import { AlarmType } from '../../../protocol/wire/index.ts';
import { BboltError, type Database } from '../../../storage/bbolt/index.ts';
import {
  type DataDirPaths,
  dataDirPaths,
  type MemberRecord,
  parseSegmentFileName,
} from '../../../storage/schema/index.ts';
import { lastSegment, logExists, SEGMENT_BYTES } from '../../../storage/wal/index.ts';
import { SnapshotError } from '../errors.ts';
import { isLockTimeout, LockedDatabase, STOP_ETCD } from '../member-files/locked-database.ts';
import { isRestoreUnfinished } from '../member-files/placeholder.ts';
import type { MovedAside } from '../member-files/replace-member.ts';
import { initialMembership } from '../membership.ts';
import { readDatabase } from '../read/position.ts';
import { readAlarmTypes } from '../read/small-buckets.ts';
import { formatOfFile } from '../source/packed/formats.ts';
import { refusalOfFile } from '../source/packed/refusal.ts';
import { revisionBounds } from '../verify/revision-bounds.ts';
import { buildDataDir, type DataDirOptions } from './build-data-dir.ts';
import { type Machine, thisMachine } from './machine.ts';
import {
  checkDirectories,
  discardKilledReplacement,
  lastMovedMember,
  movedRevision,
  type OldRevision,
  REVISION_STEP,
  readRevision,
  refuseHiddenParts,
  safeBump,
  walDirOf,
} from './old-member.ts';
import { occupantOf, refuseOtherMember } from './other-member.ts';
import { chooseMembers, type ChosenMembers, restoreToken } from './snapshot-members.ts';
import { Staging } from './staging.ts';
import type { KeyFile } from '../source/packed/age.ts';

export interface MemberRestoreOptions extends DataDirOptions {
  /** The member to restore, by its name in the snapshot. */
  readonly name: string;
  /** Changes of the members in the snapshot: `name=url`, or `name=` for a member that is gone. */
  readonly peers?: readonly string[];
  /** Whether to move an existing member in the data directory aside. */
  readonly replace?: boolean;
  /** Raise the revision above every revision that the old member has served. Overrides `bumpRevision`. */
  readonly autoBump?: boolean;
  readonly now?: Date;
  readonly machine?: Machine;
}

/** The result of a restore. */
export interface RestoredMember {
  readonly name: string;
  readonly clusterId: bigint;
  /** All members of the new cluster, sorted by name. */
  readonly members: readonly MemberRecord[];
  /** Names of learners, which the new cluster does not have. */
  readonly learners: readonly string[];
  /** Whether the snapshot may list members that had left the cluster. */
  readonly mayHaveFormer?: boolean;
  /** The latest revision in the snapshot, and the revision of the restored member. */
  readonly revision: bigint;
  readonly revisionNow: bigint;
  /** The revision of the member that was replaced; undefined if there was none, or it could not be read. */
  readonly oldRevision: bigint | undefined;
  readonly movedAside: MovedAside;
  /** The oldest release of etcd that supports the data, if that is 3.6 or later. */
  readonly oldestRelease: string | undefined;
  readonly warnings: readonly Message[];
}

/**
 * Creates the data directory of one member of the cluster that the snapshot was taken from. Members restored from the
 * same snapshot with the same changes form one new cluster. Members restored differently reject each other.
 * @throws SnapshotError, TextError (an invalid URL), FileError, the signal's reason
 */
export async function restoreMember(options: MemberRestoreOptions): Promise<RestoredMember> {
  const { files = nodeFiles, name, peers = [], autoBump = false, machine = thisMachine } = options;
  const dataDir = options.dataDir || `${name}.etcd`;
  const walDir = walDirOf(files, dataDir, options.walDir);
  const suffix = options.replace
    ? unusedSuffix(files, dataDirPaths(dataDir, walDir), options.now ?? new Date())
    : undefined;
  const staging = new Staging(files, dataDir, walDir, suffix);
  using database = await lockMember(files, staging, machine);
  const requireLogUnused = (): void => refuseLogInUse(files, staging.target.walDir, machine);
  requireLogUnused();
  const occupant = occupantOf(files, staging.target);
  const choose = (snapshot: Database): ChosenMembers => {
    const chosen = chooseMembers(snapshot, peers, name);
    if (occupant && suffix) refuseOtherMember(occupant, snapshot, chosen.voters, name, suffix);
    return chosen;
  };
  if (typeof options.source === 'string') checkBeforeCopy(files, options.source, options.identity, choose);
  const warnings: Message[] = checkDirectories(files, dataDir, walDir).map((text) => warning`${text}`);
  refuseHiddenParts(files, staging.target);
  warnings.push(...killedRestoreWarnings(files, staging.target));
  if (options.replace) discardKilledReplacement(files, staging.target, database);
  checkRoom(files, options, staging.paths, machine);
  const old = readRevision(files, staging.target.database);
  const seen = old ?? movedRevision(files, staging.target);
  const identify = (copy: Database, contentHash: Uint8Array) => {
    const { revision } = revisionBounds(copy, 0n);
    const { voters, learners, mayHaveFormer } = choose(copy);
    const bumpRevision = autoBump ? safeBump(revision, seen) : (options.bumpRevision ?? 0n);
    const membership = initialMembership(voters, restoreToken(contentHash, voters, bumpRevision));
    warnings.push(...alarmWarnings(copy));
    return { name, membership, learners, mayHaveFormer, revision, bumpRevision };
  };
  const hasRoomForCopy = (bytes: number): boolean => machine.freeBytes(dataDir) >= bytes + SEGMENT_BYTES;
  const place = { database, lockDirectory: machine.lock, requireLogUnused, hasRoomForCopy, keepsOwner: true };
  const { identity, lastRecord, movedAside, ...built } = await buildDataDir(
    staging,
    { ...options, checksRecords: options.replace === true },
    identify,
    place,
  );
  const { membership, learners, mayHaveFormer, revision, bumpRevision } = identity;
  const revisionNow = lastRecord + bumpRevision > revision ? lastRecord + bumpRevision : revision;
  return {
    name,
    clusterId: membership.clusterId,
    members: membership.members.toSorted((a, b) => compareText(a.name, b.name)),
    learners,
    mayHaveFormer,
    revision,
    revisionNow,
    oldRevision: old?.revision,
    movedAside,
    oldestRelease: built.oldestRelease,
    warnings: [
      ...warnings,
      ...built.warnings,
      ...revisionWarnings(revisionNow, bumpRevision, seen, autoBump && membership.members.length > 1),
    ],
  };
}

/**
 * Warns if an earlier restore was killed. The files that this restore moves aside are then only the killed restore's
 * leftovers, so the warning says where the original member's files are.
 */
function killedRestoreWarnings(files: FileSystem, target: DataDirPaths): Warning[] {
  const moved = isRestoreUnfinished(files, target.database) ? lastMovedMember(files, target) : undefined;
  return moved
    ? [warning`an earlier restore was killed here: the member from before that restore is in ${quote(moved)}`]
    : [];
}

/** Warns about the alarms that are stored in the snapshot, because they stay active in the restored cluster. */
function alarmWarnings(database: Database): Message[] {
  const alarms = new Set(readAlarmTypes(database));
  const effect = 'alarm, so the restored cluster is unhealthy and rejects writes; once the cluster is running';
  if (alarms.has(AlarmType.CORRUPT))
    return [warning`the snapshot has a CORRUPT ${effect}, check its data, then: ${etcdctl`alarm disarm`}`];
  if (!alarms.has(AlarmType.NOSPACE)) return [];
  return [warning`the snapshot has a NOSPACE ${effect}, free space: ${etcdctl`alarm resolve`}`];
}

/**
 * @param mustAgree whether the cluster has other hosts, which must all raise the revision by the same amount although
 * each host computes that amount from its own old member
 */
function revisionWarnings(now: bigint, bump: bigint, old: OldRevision | undefined, mustAgree: boolean): Warning[] {
  if (old === undefined) return [];
  if (!old.isUnused && now < old.revision) {
    return [
      warning`${
        `the revision goes back from ${old.revision} to ${now}: restart all clients that watch, ` +
        `or restore with --bump-revision=${safeBump(now - bump, old)} on every host`
      }`,
    ];
  }
  if (!mustAgree || bump === REVISION_STEP) return [];
  return [
    warning`the old member had reached revision ${old.revision}: restore every other host with --bump-revision=${bump}, including hosts that are already restored`,
  ];
}

/** Returns `.old-<time>`. Uses a later time if an earlier restore has already used that suffix. */
function unusedSuffix(files: FileSystem, paths: DataDirPaths, time: Date): string {
  const suffix = `.old-${timeInName(time)}`;
  const isUsed = [paths.dataDir, paths.memberDir, paths.walDir].some((path) => files.stat(resolve(path) + suffix));
  return isUsed ? unusedSuffix(files, paths, new Date(time.getTime() + 1000)) : suffix;
}

/**
 * Refuses a wrong member name before gigabytes are copied. Any other problem with the file is detected during the copy.
 */
function checkBeforeCopy(
  files: FileSystem,
  path: string,
  identity: KeyFile | undefined,
  check: (snapshot: Database) => void,
): void {
  const format = formatOfFile(files, path, identity);
  if (format?.reader) return;
  if (format) throw refusalOfFile(files, path, format);
  try {
    readDatabase(files, path, check);
  } catch (error) {
    if (!(error instanceof BboltError)) throw error;
  }
}

const etcdRunsOn = (flag: string, path: string): SnapshotError =>
  new SnapshotError('exists', `etcd runs on ${flag} ${quote(path)}`, {
    hint: `stop it first; ${STOP_ETCD}`,
    reason: 'etcd-runs',
  });

/** Locks the old database, so that no server can start on it meanwhile. */
async function lockMember(files: FileSystem, { target }: Staging, { lock }: Machine): Promise<LockedDatabase> {
  try {
    return await LockedDatabase.lock(target.database, { files, lock, lockTimeoutMs: 0 });
  } catch (error) {
    if (!isLockTimeout(error)) throw error;
    throw etcdRunsOn('data-dir', target.dataDir);
  }
}

/** A running member may have another data directory, or its database may have been deleted. */
function refuseLogInUse(files: FileSystem, walDir: string, machine: Machine): void {
  const hasSegment = logExists(files, walDir) && files.list(walDir).some(parseSegmentFileName);
  if (!hasSegment || !machine.isLogInUse(lastSegment(files, walDir).path)) return;
  throw etcdRunsOn('wal-dir', walDir);
}

/** The old data is kept, so the disk needs room for both the old and the new data. */
function checkRoom(
  files: FileSystem,
  { source }: DataDirOptions,
  { dataDir, database }: DataDirPaths,
  machine: Machine,
): void {
  if (typeof source !== 'string') return;
  const needed = (files.stat(source)?.size ?? 0) + SEGMENT_BYTES;
  // The staged database of a killed restore is removed before the copy begins.
  const free = machine.freeBytes(dataDir) + (files.stat(database)?.size ?? 0);
  if (free >= needed) return;
  const sizes = `${formatSize(BigInt(needed))} needed, ${formatSize(BigInt(free))} free`;
  throw new SnapshotError('exists', `not enough room in ${quote(dataDir)}: ${sizes}`, {
    hint: 'make room (old data is kept), or choose another directory with --data-dir=DIR',
  });
}
