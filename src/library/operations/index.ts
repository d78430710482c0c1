/**
 * `etcdctl doctor` and `etcdctl snapshot save --dir` as functions.
 * @module etcdctl/operations
 */
export { EtcdError } from '../errors.ts';
export { OperationError } from './errors.ts';
export { type BackupOptions, saveBackup, type SavedBackup } from './backup.ts';
export { doctor, type DoctorOptions } from './doctor.ts';
export type { DoctorReport, Finding } from '../../operations/doctor/report.ts';
