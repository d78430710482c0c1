/**
 * backup/: saves snapshots, and rotates them in a directory. A backup is removed only after a later state of the same
 * data has been saved from an up-to-date member, verified and synced to disk.
 */
export { type CurrentSnapshot, downloadCurrent, DOWNLOADS_PER_PICK, lagOf, MAX_DOWNLOADS } from './current-snapshot.ts';
export { download, type OnProgress, type SnapshotTarget } from './download.ts';
export { BackupError } from './errors.ts';
export { type KeptSnapshot, listBackups } from './list.ts';
export { PartFile, PartFileError } from './part-file.ts';
export { type BackupOptions, OutdatedBackupError, saveBackup, type SavedSnapshot } from './save.ts';
export { firstUnsavedKey, lacksValue, requireSameHistory, savedKeys } from './safety-copy.ts';
