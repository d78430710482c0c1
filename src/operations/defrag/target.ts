import type { ClientError } from '../../client/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import type { AnsweringMember } from '../cluster/index.ts';
import { type DefragMember, freeBytes } from './report.ts';

/** One member that can be defragmented: how it is named, the connection to it, and its state. */
export interface Target extends Pick<AnsweringMember, 'endpoint' | 'client' | 'status' | 'isBalanced'> {
  /** Empty if the member list could not be read. */
  readonly name: string;
  /** Whether the cluster has other voting members. */
  readonly hasPeers: boolean;
  /** The other voting members that answered. */
  readonly others: readonly AnsweringMember[];
  /** Returns the voting members that cannot be reached from here, but are not down. */
  readonly findRemote: () => Promise<readonly Member[]>;
  /**
   * With `member`, exactly this member must be defragmented. With `endpoint`, any member that answers there will do.
   */
  readonly selectedBy: 'member' | 'endpoint';
}

/** A member could not be defragmented, or is not known to be serving requests again. */
export class MemberFailure extends Error {
  readonly outcome: DefragMember;
  override readonly cause: ClientError;

  constructor(outcome: DefragMember, cause: ClientError) {
    super(cause.message);
    this.outcome = { ...outcome, reason: cause.message };
    this.cause = cause;
  }
}

/** An endpoint could not be reached. Nothing suggests that its member is defragmenting, so the run can continue. */
export class UnreachedMember extends MemberFailure {}

/** Behind a balancer, only the endpoint is known. */
export const describeTarget = ({ name, endpoint, status, isBalanced }: Target): Omit<DefragMember, 'result'> =>
  isBalanced
    ? { id: 0n, name: '', endpoint }
    : { id: status.header?.member_id ?? 0n, name, endpoint, sizeBefore: status.dbSize, free: freeBytes(status) };
