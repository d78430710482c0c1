import type { ClientError } from '../../client/index.ts';
import type { AnsweringMember } from '../cluster/index.ts';
import { type DefragMember, freeBytes } from './report.ts';

/** One member that can be defragmented: how it is named, the connection to it, and its state. */
export interface Target extends Pick<AnsweringMember, 'endpoint' | 'client' | 'status'> {
  /** Empty if the member list could not be had. */
  readonly name: string;
  /** Whether the cluster has other voting members. */
  readonly hasPeers: boolean;
  /** The other voting members that answered. */
  readonly others: readonly AnsweringMember[];
}

/** A member could not be defragmented, or is not known to be back. */
export class MemberFailure extends Error {
  readonly outcome: DefragMember;
  override readonly cause: ClientError;

  constructor(outcome: DefragMember, cause: ClientError) {
    super(cause.message);
    this.outcome = { ...outcome, reason: cause.message };
    this.cause = cause;
  }
}

export const describeTarget = ({ name, endpoint, status }: Target): Omit<DefragMember, 'result'> => ({
  id: status.header?.member_id ?? 0n,
  name,
  endpoint,
  sizeBefore: status.dbSize,
  free: freeBytes(status),
});
