/**
 * vitest compares byte arrays element by element, which is slow for whole databases. This tester recognises
 * equal arrays at once, and leaves all other cases to vitest. A worker loads this module only once.
 */
import { expect } from 'vitest';

const areEqualBytes = (one: unknown, other: unknown): boolean =>
  one instanceof Uint8Array &&
  other instanceof Uint8Array &&
  one.constructor === other.constructor &&
  Buffer.compare(one, other) === 0;

expect.addEqualityTesters([(one, other) => areEqualBytes(one, other) || undefined]);
