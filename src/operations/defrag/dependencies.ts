import { Deadline, type Detail } from '../../base/index.ts';
import type { Inspector } from '../cluster/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import type { DefragMember } from './report.ts';

export type DefragEvent =
  /** A `reminder` is a warning about etcd's release, which is the same in every run. */
  | { readonly kind: 'notice' | 'warning' | 'reminder'; readonly text: Detail }
  /**
   * `defragmented` means that the member's database file has been rewritten. `serving` means that the member has also
   * caught up with the leader.
   */
  | { readonly kind: 'started' | 'defragmented' | 'serving'; readonly member: Omit<DefragMember, 'result'> };

export interface DefragDependencies {
  readonly access: ClusterAccess;
  readonly inspector: Inspector;
  readonly signal: AbortSignal;
  /**
   * The timeout of each long step: waiting for the lock, defragmenting, catching up. Undefined if the user gave none.
   */
  readonly timeoutMs: number | undefined;
  readonly onProgress: (event: DefragEvent) => void;
  /**
   * Returns the path of the file that a killed defragmentation has left at a member, if that member runs on this host.
   * `memberId` is undefined if any member of the cluster may get the request.
   */
  readonly findStaleCopy?: (ids: { clusterId: bigint; memberId: bigint | undefined }) => Promise<string | undefined>;
}

/**
 * The minimum timeout of ordinary requests, because a shorter --command-timeout may be meant only for defragmenting.
 */
export const MIN_REQUEST_MS = 1000;
const MAX_WAIT_MS = 15 * 60_000;

export const requestTimeoutMs = ({ access }: DefragDependencies): number =>
  Math.max(access.requestTimeoutMs, MIN_REQUEST_MS);

export const requestBounds = (deps: DefragDependencies): { deadline: Deadline; signal: AbortSignal } => ({
  deadline: Deadline.after(requestTimeoutMs(deps)),
  signal: deps.signal,
});

/** The deadline for waiting for a member or for another run. */
export const waitDeadline = ({ timeoutMs = MAX_WAIT_MS }: DefragDependencies): Deadline =>
  Deadline.after(Math.max(timeoutMs, MIN_REQUEST_MS));
