import type { Shape } from './shapes/struct.ts';

/** An array, or a list that creates each item when it is read. It can be read more than once. */
export interface Sequence<Item> extends Iterable<Item> {
  readonly length: number;
}

export const isSequence = (value: Shape): value is Sequence<Shape> =>
  typeof value === 'object' && value !== null && Symbol.iterator in value && !(value instanceof Uint8Array);

const BATCH_LENGTH = 1000;

/** Splits a sequence for an encoder that takes only arrays, so that it never holds a million items. */
export function* batchesOf<Item>(items: Sequence<Item>): Generator<Item[], undefined> {
  let batch: Item[] = [];
  for (const item of items) {
    if (batch.push(item) < BATCH_LENGTH) continue;
    yield batch;
    batch = [];
  }
  if (batch.length > 0) yield batch;
}
