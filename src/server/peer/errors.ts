/**
 * Why communication with another member failed.
 * - `unreachable`: no connection, or the connection was lost
 * - `removed`: the peer responded that this member is no longer in the cluster
 * - `mismatch`: another cluster ID, or an incompatible version
 * - `refused`: the peer responded with an error
 * - `malformed`: the received data violates the protocol
 */
export type PeerFault = 'unreachable' | 'removed' | 'mismatch' | 'refused' | 'malformed';

export class PeerError extends Error {
  override readonly name = 'PeerError';
  readonly fault: PeerFault;

  constructor(fault: PeerFault, message: string, options?: ErrorOptions) {
    super(message, options);
    this.fault = fault;
  }
}
