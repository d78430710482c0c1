import type { Event } from '../../../src/protocol/wire/index.ts';

/** Builds a watch event for a key at a revision: a put of `value`, or a delete if there is no value. */
export const event = (revision: number, key: string, value?: string): Event => ({
  type: value === undefined ? 1 : 0,
  kv: {
    key: Buffer.from(key),
    value: Buffer.from(value ?? ''),
    mod_revision: BigInt(revision),
    create_revision: 0n,
    version: 0n,
    lease: 0n,
  },
  prev_kv: undefined,
});
