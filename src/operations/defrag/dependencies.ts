import { Deadline } from '../../base/index.ts';
import type { Inspector } from '../cluster/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import type { DefragMember } from './report.ts';

export type DefragEvent =
  | { readonly kind: 'notice' | 'warning'; readonly text: string }
  /** `defragmented`: the file is rewritten. `serving`: the member has also caught up. */
  | { readonly kind: 'started' | 'defragmented' | 'serving'; readonly member: Omit<DefragMember, 'result'> };

export interface DefragDependencies {
  readonly access: ClusterAccess;
  readonly inspector: Inspector;
  readonly signal: AbortSignal;
  /** Limits each long step: waiting for the lock, a defragmentation, catching up. Undefined: no limit was given. */
  readonly timeoutMs: number | undefined;
  readonly onProgress: (event: DefragEvent) => void;
}

/** A short timeout may be meant for the defragmentation. Other requests have at least this long. */
export const MIN_REQUEST_MS = 1000;
const MAX_WAIT_MS = 15 * 60_000;

export const requestTimeoutMs = ({ access }: DefragDependencies): number =>
  Math.max(access.requestTimeoutMs, MIN_REQUEST_MS);

export const requestBounds = (deps: DefragDependencies): { deadline: Deadline; signal: AbortSignal } => ({
  deadline: Deadline.after(requestTimeoutMs(deps)),
  signal: deps.signal,
});

/** The end of a wait for a member or for another run. */
export const waitDeadline = ({ timeoutMs = MAX_WAIT_MS }: DefragDependencies): Deadline =>
  Deadline.after(Math.max(timeoutMs, MIN_REQUEST_MS));
