/** What a reader of the past asks for, and what it gets. */
import type { KeyRange } from '../../base/index.ts';
import type { Visit, Watched } from './replay.ts';
import type { Store } from './store.ts';

/** Asks for the changes of a range, from `start` to the store's revision. */
export interface Question {
  readonly range: KeyRange;
  readonly start: bigint;
  /** The changes that have to come with the version that they have replaced. Default: none. */
  readonly withPrevious?: 'puts' | 'all' | undefined;
  /**
   * If set, only the keys matter whose state after this revision differs from their state before `start`. The changes
   * of other keys may be left out, and only the changes of each key are in order.
   */
  readonly keysChangedUntil?: bigint | undefined;
}

/** One way to read the changes. All routes give the same changes. */
export interface Route {
  /** The first revision that `replay` visits. */
  readonly start: bigint;
  /** Whether no change can be missing. A watch does not prove that, because old releases report its end too early. */
  readonly isExact: boolean;
  /** Yields the keys of a range at `start` or at a later revision. */
  readonly pagesAt: Store['pagesAt'];
  /**
   * Visits the changes in order. Their bytes are only valid during the call.
   * @returns the compacted revision if some of the changes are compacted
   */
  replay(visit: Visit): Promise<bigint | undefined>;
}

export const watchedOf = ({ range, withPrevious }: Question): Watched => ({
  ...range,
  withPrevious: withPrevious !== undefined,
});

/** The route to changes that are compacted. */
export const compactedRoute = (store: Store, start: bigint, compacted: bigint): Route => ({
  start,
  isExact: false,
  pagesAt: store.pagesAt,
  replay: async () => compacted,
});
