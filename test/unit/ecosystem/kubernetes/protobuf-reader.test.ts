import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { expect, it } from 'vitest';
import { ProtobufReader } from '../../../../src/ecosystem/kubernetes/protobuf-reader.ts';

it('reads integers of every length as the protobuf library writes them', () => {
  const powers = Array.from({ length: 63 }, (_, bits) => 1n << BigInt(bits));
  const integers = [...powers.flatMap((power) => [power - 1n, power + 1n, -power]), 2n ** 63n - 1n, -(2n ** 63n)];
  const read = (integer: bigint): bigint =>
    new ProtobufReader(Buffer.from(new BinaryWriter().int64(integer).finish())).int64();
  expect(integers.map(read)).toEqual(integers);
});
