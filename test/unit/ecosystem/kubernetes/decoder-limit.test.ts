import { describe, expect, it } from 'vitest';
import { readabilityChecker, whyUnreadable } from '../../../../src/ecosystem/kubernetes/index.ts';

const KEY = Buffer.from('/registry/configmaps/default/x');

/** Encodes a length-delimited protobuf field of less than 128 bytes. */
function field(number: number, ...parts: (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.of(number * 8 + 2, content.length), content]);
}

const configMap = (metadata: Buffer): Buffer =>
  Buffer.concat([
    Buffer.from('k8s\0'),
    field(1, field(1, 'v1'), field(2, 'ConfigMap')),
    field(2, field(1, metadata)),
    field(3),
    field(4),
  ]);

const FAR_FUTURE = configMap(field(8, Buffer.from('08ffffffffffff01', 'hex')));
const NUMERIC_NAME = configMap(Buffer.of(0x08, 1));
const DEEP_CBOR = Buffer.concat([Buffer.from('d9d9f7', 'hex'), Buffer.alloc(600, 0x81), Buffer.of(0)]);

describe('values beyond the limits of our decoder', () => {
  it.each([
    ['a time after the year 9999', 'not-decoded', FAR_FUTURE],
    ['a field of another type', 'not-decoded', NUMERIC_NAME],
    ['very deep nesting', 'not-decoded', DEEP_CBOR],
    ['a time after the year 9999 and an incomplete envelope', 'damaged', FAR_FUTURE.subarray(0, -2)],
    ['a name that is longer than its message', 'damaged', configMap(Buffer.of(0x0a, 9))],
  ])('an object with %s counts as %s', async (_, state, value) => {
    const check = await readabilityChecker(undefined, new Set());
    expect(check(KEY, value, 'configmaps').state).toBe(state);
  });

  it('a deeply nested object may be written, but a truncated object may not', async () => {
    const evidence = { encryption: undefined, currentValue: async () => undefined };
    expect(await whyUnreadable(KEY, DEEP_CBOR, evidence)).toBeUndefined();
    expect(await whyUnreadable(KEY, DEEP_CBOR.subarray(0, 100), evidence)).toContain('it is damaged');
  });
});
