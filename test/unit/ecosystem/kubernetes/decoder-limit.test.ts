import { describe, expect, it } from 'vitest';
import { decoderForAny, readabilityChecker, whyUnreadable } from '../../../../src/ecosystem/kubernetes/index.ts';
import { ProtobufReader } from '../../../../src/ecosystem/kubernetes/protobuf-reader.ts';

const KEY = Buffer.from('/registry/configmaps/default/x');

/** Encodes a length-delimited protobuf field whose number is below 16. */
function field(number: number, ...parts: (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.of(number * 8 + 2, ...varint(content.length)), content]);
}

const varint = (number: number): number[] => (number < 128 ? [number] : [(number % 128) + 128, ...varint(number >> 7)]);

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

describe('the reason for a value that is not decoded completely', () => {
  const decode = async (value: Buffer) => (await decoderForAny())({ key: KEY, value });

  it.each([
    ['f97e00', 'NaN'],
    ['f9fc00', '-Infinity'],
    ['fa7fc00000', 'NaN'],
    ['fb7ff0000000000000', 'Infinity'],
  ])('the CBOR number %s is named as %s', async (hex, number) => {
    const reason = `it has the number ${number}, which JSON lacks`;
    expect(await decode(Buffer.from(`d9d9f7${hex}`, 'hex'))).toMatchObject({ type: 'damaged', reason });
  });

  it('only the first 1,000 unknown fields of an object are named', async () => {
    const decoded = await decode(configMap(Buffer.from(`${'f80700'.repeat(1000)}f00700`, 'hex')));
    expect(decoded).toMatchObject({ unknownFields: ['metadata.127'], notice: expect.stringContaining('first 1000') });
  });

  it('a protobuf message may not be nested deeper than 500 levels', () => {
    let bytes = field(1);
    for (let level = 0; level < 500; level++) bytes = field(1, bytes);
    let reader = new ProtobufReader(bytes);
    const descend = (): void => {
      reader.tag();
      reader = reader.message();
    };
    for (let level = 0; level < 500; level++) descend();
    expect(descend).toThrow('it nests deeper than 500 levels');
  });
});
