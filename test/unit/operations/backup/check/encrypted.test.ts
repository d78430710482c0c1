import { expect, it } from 'vitest';
import { mayHoldSnapshot } from '../../../../../src/operations/backup/check/encrypted.ts';

const filled = (start: string, bytes: number): Buffer =>
  Buffer.concat([Buffer.from(start, 'hex'), Buffer.alloc(bytes, 3)]);
const armored = (label: string, bytes: Buffer): Buffer =>
  Buffer.from(
    `-----BEGIN ${label}-----\r\nComment: a-b\r\n\r\n${bytes.toString('base64')}\r\n-----END ${label}-----\r\n`,
  );
const age = (recipients: number): Buffer =>
  Buffer.from(
    `age-encryption.org/v1\n${`-> X25519 ${'a'.repeat(43)}\n${'b'.repeat(43)}\n`.repeat(recipients)}--- ${'c'.repeat(43)}\n`,
  );
const withData = (header: Buffer, bytes: number): Buffer => Buffer.concat([header, filled('d2', bytes)]);
const RSA_4096 = filled('85020c', 524);

it.each<[string, (bytes: number) => Buffer]>([
  ['gpg with a key of 3072 bits', (bytes) => withData(filled('85018c', 396), bytes)],
  ['gpg with two keys of 4096 bits', (bytes) => withData(Buffer.concat([RSA_4096, RSA_4096]), bytes)],
  ['OpenPGP with the new packet format', (bytes) => withData(filled('c1c14c', 524), bytes)],
  ['gpg with armor', (bytes) => armored('PGP MESSAGE', withData(RSA_4096, bytes))],
  ['age with six recipients', (bytes) => withData(age(6), bytes)],
  ['age with armor', (bytes) => armored('AGE ENCRYPTED FILE', withData(age(4), bytes))],
])('a file of %s may hold a snapshot only if its data is large enough without the header', (_, encrypt) => {
  expect([60, 511].map((bytes) => mayHoldSnapshot(encrypt(bytes), true))).toEqual([false, true]);
});

it('the random first bytes of a cipher without a header are not read as a header', () => {
  expect([400, 511].map((bytes) => mayHoldSnapshot(filled('85ffff', bytes), false))).toEqual([false, true]);
});
