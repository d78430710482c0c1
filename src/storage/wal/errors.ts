import { detailsOf, ExplainedError, hint } from '../../base/index.ts';

/**
 * What is wrong with a write-ahead log.
 * - `not-found`: there is no segment, or none that starts at or before the requested snapshot
 * - `exists`: the directory already contains a log
 * - `gap`: a segment in the middle is missing
 * - `torn`: the last record was cut short by a crash; `repairLog` repairs it
 * - `corrupt`: any other damage; it cannot be repaired
 * - `metadata-conflict`: the segments belong to different members
 * - `snapshot-missing`: the log has no record of the requested snapshot
 * - `snapshot-mismatch`: the log's record of the requested snapshot has another term
 * - `unusable`: an earlier write failed, so what is on disk is unknown
 */
export type WalFault =
  | 'not-found'
  | 'exists'
  | 'gap'
  | 'torn'
  | 'corrupt'
  | 'metadata-conflict'
  | 'snapshot-missing'
  | 'snapshot-mismatch'
  | 'unusable';

/** The position of a record: the path of the segment and the byte offset in it. */
export interface WalPosition {
  readonly path: string;
  readonly offset: number;
}

const TORN = hint`the member was stopped in the middle of a write: start etcd on the directory once, which repairs its log`;

export class WalError extends ExplainedError {
  override readonly name = 'WalError';
  readonly fault: WalFault;
  readonly position: WalPosition | undefined;

  constructor(fault: WalFault, reason: string, position?: WalPosition, options?: ErrorOptions) {
    const message = position ? `${reason}: in file '${position.path}' at position: ${position.offset}` : reason;
    super(message, { details: fault === 'torn' ? [TORN] : detailsOf(options?.cause), ...options });
    this.fault = fault;
    this.position = position;
  }
}
