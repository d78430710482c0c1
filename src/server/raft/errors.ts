export type RaftErrorCode =
  | 'proposalDropped'
  | 'localMessage'
  | 'peerNotFound'
  | 'malformedMessage'
  | 'malformedConfChange'
  | 'invalidConfChange'
  | 'invalidConfig'
  | 'notEmpty'
  | 'compacted'
  | 'snapshotOutOfDate';

/** A rejected request. The node continues to work. */
export class RaftError extends Error {
  override readonly name = 'RaftError';
  readonly code: RaftErrorCode;

  constructor(code: RaftErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/**
 * The node's state is inconsistent because of a bug, a faulty storage or a lost
 * log. Do not use the node any longer: it could lose data.
 */
export class RaftInvariantError extends Error {
  override readonly name = 'RaftInvariantError';
}

export function fail(message: string): never {
  throw new RaftInvariantError(message);
}
