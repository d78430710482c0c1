/**
 * snapshot/: offline work on snapshots and data directories, without a running server: status, verification, hashes,
 * key listings, restore, migration to another release, and defragmentation. Progress is reported as log events. Errors
 * are SnapshotError, BboltError, FileError, TextError (an invalid URL) or WalError. A failed operation leaves no
 * partial result.
 */
export { type Database, openDatabase } from '../../storage/bbolt/index.ts';
export { dataDirPaths } from '../../storage/schema/index.ts';
export type { Progress } from './restore/copy-snapshot.ts';
export { defragment, type DefragmentOptions } from './defragment.ts';
export {
  type DatabaseSource,
  isDataDirectory,
  isPlainSnapshot,
  lockForReading,
  openSource,
  type SourceOptions,
} from './source/database-source.ts';
export { diffKeys, type KeyChange } from './read/diff-keys.ts';
export { SnapshotError, type SnapshotFault } from './errors.ts';
export { hashKv, type HashKvOptions, type KvHash } from './read/hash-kv.ts';
export { changeAt, eachChange } from './read/each-change.ts';
export { eachRecord } from './read/each-record.ts';
export { groupKeys, groupKeysBy, type GroupOptions, type KeyGroup, prefixLength } from './read/key-groups.ts';
export { canCountersFollow, canFollow, type Lineage, lineage } from './read/lineage.ts';
export type { KeyState, StoredHistory } from './read/lineage.ts';
export { readDatabase, withDatabase } from './read/position.ts';
export { type Identity, identityOf } from './read/identity.ts';
export { hasLiveKeys } from './read/live-keys.ts';
export { hasKeysIn, liveKeys, type LiveKey, type LiveKeysOptions, type Prefetch } from './read/live-keys.ts';
export { accessProblem, type AccessProblem, type EtcdUser, likelyEtcdUser } from './member-files/access.ts';
export { LockedDatabase } from './member-files/locked-database.ts';
export { isRestoreUnfinished } from './member-files/placeholder.ts';
export { migrate, type MigrateOptions } from './migrate/migrate.ts';
export { readPosition, type StoredPosition, storedPosition } from './stored-position.ts';
export { thisMachine } from './restore/machine.ts';
export { lastMovedMember, REVISION_STEP } from './restore/old-member.ts';
export { restore, type Restored, type RestoreOptions } from './restore/restore.ts';
export { type MemberRestoreOptions, type RestoredMember, restoreMember } from './restore/restore-member.ts';
export { type RevisionBounds, revisionBounds } from './verify/revision-bounds.ts';
export { snapshotStatus, type SnapshotStatus, type StatusOptions } from './read/status.ts';
export {
  hasValidDigest,
  isOtherDatabase,
  laterReleaseNote,
  newFormatText,
  type Verification,
  verifySnapshot,
} from './verify/verify.ts';
export { parseTargetVersion, type Version } from './version.ts';
export { checkEntry, ENTRY_CHECKS, isUnknownKey } from './verify/entry-checks.ts';
export { damageHint, hasPages } from './source/damage-hint.ts';
export { hasRoomForCopy, temporaryCopies } from './source/temporary-copy.ts';
export { unusedPath } from './source/unused-path.ts';
export { refusePackedFile } from './source/packed/refusal.ts';
export { KeyFile, lacksKey } from './source/packed/age.ts';
export { chunksOf } from './source/packed/archives.ts';
export { type Content, contentsOf, type UnpackOptions } from './source/packed/contents.ts';
export { type Spool, spool } from './source/spool.ts';
export { checkedSnapshotStream, META_BYTES, type SnapshotSource, statedSize } from './source/stream.ts';
export { formatOf, formatOfFile, headOf } from './source/packed/formats.ts';
export { entryName, isMemberDatabase, seriesOf, snapshotChunks, withUnpacked } from './source/packed/snapshot.ts';
export { keysOf, readAlarmTypes, readClusterVersion, readMembers } from './read/small-buckets.ts';
export { memberStoreJson } from './member-store.ts';
export { untilAborted } from './until-aborted.ts';
