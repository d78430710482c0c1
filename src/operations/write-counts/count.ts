import type { KeyRange, Warning } from '../../base/index.ts';
import { decoderForAny, type EncryptionConfig } from '../../ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { type CounterOptions, WriteCounter } from './counter.ts';
import { describeWrite } from './write.ts';

export interface CountOptions extends CounterOptions {
  readonly range: KeyRange;
  /** Narrows the range further. */
  readonly matches: ((key: Uint8Array) => boolean) | undefined;
  /** The first revision to count. With 0, all revisions after the last compaction are counted. */
  readonly firstRevision: bigint;
  readonly encryption: EncryptionConfig | undefined;
}

/** The first and the last of consecutive revisions. If `last` is less than `first`, there are no such revisions. */
export interface Revisions {
  readonly first: bigint;
  readonly last: bigint;
}

export interface CountedWrites {
  readonly counter: WriteCounter;
  /** The revisions whose writes were counted, apart from `missed` and `skipped`. */
  readonly revisions: Revisions;
  /** Revisions that should have been counted, but were compacted. */
  readonly missed: readonly Revisions[];
  /** Revisions that were written during an outage of the endpoints, and are too costly for the cluster to send. */
  readonly skipped?: readonly Revisions[];
  /** Why the new writes after `revisions` could not be counted. */
  readonly failure?: Error | undefined;
  /** For how long new writes were counted. */
  readonly elapsedMs?: number;
  readonly warnings: readonly Warning[];
}

export type AddChange = (kv: KeyValue, previous: KeyValue | undefined) => void;

/** Returns an empty counter, and a function that adds a change to the counter if its key is selected. */
export async function startCount(options: CountOptions): Promise<{ counter: WriteCounter; add: AddChange }> {
  const decode = await decoderForAny(options.encryption);
  const counter = new WriteCounter(options);
  const add: AddChange = (kv, previous) => {
    if (options.matches?.(kv.key) ?? true) counter.add(describeWrite(kv, previous, decode));
  };
  return { counter, add };
}

/**
 * Returns the first revision that can be counted, and the requested revisions before it. A compaction may have removed
 * a part of its own revision, and has removed the versions that its writes replaced.
 */
export function afterCompaction(requested: bigint, compacted: bigint): { first: bigint; missed: Revisions[] } {
  if (requested > compacted) return { first: requested, missed: [] };
  return { first: compacted + 1n, missed: requested === 0n ? [] : [{ first: requested, last: compacted }] };
}
