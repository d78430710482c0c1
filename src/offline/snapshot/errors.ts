import { type Advice } from '../../base/index.ts';
/**
 * Why an operation on a snapshot or data directory failed.
 * - `argument`: the options are invalid, whatever the files contain
 * - `exists`: the target path is already in use
 * - `digest-missing`, `digest-wrong`: the SHA-256 of the snapshot is missing or wrong
 * - `invalid`: the file is damaged or not what the operation expects
 * - `packed`: the file must be decompressed or unpacked first; `hint` says how
 * - `archive`: a compressed file or archive is cut short or damaged
 * - `choice`: an archive has no snapshot, or several
 * - `version`: the storage version does not allow the operation
 */
export type SnapshotFault =
  | 'argument'
  | 'exists'
  | 'digest-missing'
  | 'digest-wrong'
  | 'invalid'
  | 'packed'
  | 'archive'
  | 'choice'
  | 'version';

/**
 * The cases within a fault that callers treat differently.
 * - `encrypted` (`packed`): the entry of an archive needs a password
 * - `no-snapshot` (`choice`): an archive has neither a snapshot nor a data directory
 * - `etcd-runs` (`exists`): etcd has the target open
 */
type SnapshotReason = 'encrypted' | 'no-snapshot' | 'etcd-runs';

interface SnapshotErrorOptions extends ErrorOptions {
  readonly hint?: Advice;
  readonly reason?: SnapshotReason | undefined;
}

/** An error of this module. The message is etcd's if etcd has one for the case. */
export class SnapshotError extends Error {
  override readonly name = 'SnapshotError';
  readonly fault: SnapshotFault;
  readonly reason: SnapshotReason | undefined;
  /** How to solve the problem, if that depends on the file. */
  readonly hint: Advice | undefined;

  constructor(fault: SnapshotFault, message: string, options: SnapshotErrorOptions = {}) {
    super(message, options);
    this.fault = fault;
    this.reason = options.reason;
    this.hint = options.hint;
  }
}
