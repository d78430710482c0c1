/** backup/check/: verifies the backups of any tool. It has its own index, because saving does not need to load it. */
export { type BackupCheck, checkBackups, choiceOf } from './check-backups.ts';
export { namesSnapshot } from './names.ts';
export { type CheckedBackup, noKeysText } from './results.ts';
