/**
 * backup/: saves snapshots, and rotates them in a directory. A backup is removed only after a later state of the same
 * data has been saved from an up-to-date member, verified and synced to disk.
 */
export { DOWNLOADS_PER_PICK, lagOf, MAX_DOWNLOADS } from './current-snapshot.ts';
export {
  type Downloaded,
  type DownloadOptions,
  downloadSnapshot,
  type Exemption,
  OutdatedSnapshotError,
} from './download.ts';
export { BackupError } from './errors.ts';
export { type KeptSnapshot, listBackups } from './list.ts';
export { KeyFile } from '../../offline/snapshot/source/packed/age.ts';
export { parsePeriod, type Period, type Retention } from './retention.ts';
export { PartFileError } from './part-file.ts';
export { type BackupOptions, KeptBackupError, saveBackup, type SavedSnapshot } from './save.ts';
export { isUnconfirmed } from './files.ts';
