import { withCauses } from '../../base/bugs.ts';
import { type Advice, detailsOf, ExplainedError, hint, type Message } from '../../base/index.ts';
import { DecodeError } from '../../protocol/wire/key-value-reader.ts';
import { ANOTHER_COPY, BboltError, SAVE_AND_SALVAGE } from '../../storage/bbolt/errors.ts';
import { WalError } from '../../storage/wal/errors.ts';

export { BboltError };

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
  'argument' | 'exists' | 'digest-missing' | 'digest-wrong' | 'invalid' | 'packed' | 'archive' | 'choice' | 'version';

/**
 * The cases within a fault that callers treat differently.
 * - `encrypted` (`packed`): the entry of an archive needs a password
 * - `no-key` (`packed`): the keys of `--identity` cannot be read, or do not open the file
 * - `public-key` (`packed`): like `no-key`, for a file that has a public key in the place of a secret key
 * - `no-snapshot` (`choice`): an archive has neither a snapshot nor a data directory
 * - `etcd-runs` (`exists`): etcd has the target open
 */
type SnapshotReason = 'encrypted' | 'no-key' | 'public-key' | 'no-snapshot' | 'etcd-runs';

interface SnapshotErrorOptions extends ErrorOptions {
  readonly hint?: Advice;
  readonly reason?: SnapshotReason | undefined;
}

const HINTS: Partial<Record<SnapshotFault, readonly Message[]>> = {
  'digest-missing': [
    hint`it was cut short, or is a database copied from a data directory, which lacks the last writes in the log; accept a copied database with --skip-hash-check, or ${SAVE_AND_SALVAGE}`,
  ],
  'digest-wrong': [
    hint`it was damaged after it was written; use another copy of it, accept it anyway with --skip-hash-check, or ${SAVE_AND_SALVAGE}`,
  ],
  archive: [ANOTHER_COPY],
  exists: [
    hint`a restore creates new directories: move the existing directory away (--as=NAME with --replace does that), or choose another path with --data-dir=DIR or --wal-dir=DIR`,
  ],
};

/** An error of this module. The message is etcd's if etcd has one for the case. */
export class SnapshotError extends ExplainedError {
  override readonly name = 'SnapshotError';
  readonly fault: SnapshotFault;
  readonly reason: SnapshotReason | undefined;
  /** Whether the hint was made for this file, so that the general advice on damage does not apply. */
  readonly hasOwnHint: boolean;

  constructor(fault: SnapshotFault, message: string, options: SnapshotErrorOptions = {}) {
    const own = options.hint === undefined ? undefined : [hint`${options.hint}`];
    super(message, { details: own ?? HINTS[fault] ?? detailsOf(options.cause), cause: options.cause });
    this.fault = fault;
    this.reason = options.reason;
    this.hasOwnHint = own !== undefined;
  }
}

const DIGEST_DAMAGES = ['digest-missing', 'digest-wrong', 'archive'];
const DATABASE_DAMAGES = ['invalid', 'checksum', 'truncated', 'corrupt'];
const LOG_DAMAGES = ['corrupt', 'gap', 'metadata-conflict', 'snapshot-missing', 'snapshot-mismatch'];

/** Returns the fault of the error or of a cause if it shows a damaged file, for which `damageHint` has advice. */
export function damageOf(error: unknown): string | undefined {
  for (const each of withCauses(error)) {
    if (each instanceof SnapshotError && each.hasOwnHint) return undefined;
    if (each instanceof DecodeError) return 'corrupt';
    if (each instanceof SnapshotError && DIGEST_DAMAGES.includes(each.fault)) return each.fault;
    if (each instanceof BboltError && DATABASE_DAMAGES.includes(each.fault)) return each.fault;
    if (each instanceof WalError && LOG_DAMAGES.includes(each.fault)) return each.fault;
  }
  return undefined;
}
