import { expect, it } from 'vitest';
import { SavedLines } from '../../../../src/operations/export-import/saved-lines.ts';
import { KeyStore, refusalOf } from '../../../support/fakes/key-store.ts';
import { importInto } from './importing.ts';

const linesOf = async (text: string) => [
  ...new SavedLines({ name: 'the line', maxBytes: 10 }).push(Buffer.from(text), true),
];

it('the first line of an export has a limit of its own, and each later line has the given limit', async () => {
  expect(await linesOf('a long first line\n0123456789')).toHaveLength(2);
  expect(await refusalOf(linesOf('x'.repeat(2 ** 20 + 1)))).toEqual([
    'invalid-export',
    expect.stringMatching(/^not a valid export file: the first line /),
    expect.stringMatching(/^hint: import reads the output of export/),
  ]);
  expect(await refusalOf(linesOf('a\nb\n01234567890\n'))).toEqual([
    'invalid-export',
    expect.stringMatching(/^line 3: the line /),
    'hint: for values of this size, raise --max-request-bytes=BYTES',
  ]);
});

it('an export may have 100,000 empty lines in a row', async () => {
  const empty = '\n'.repeat(100_000);
  expect(await linesOf(`\na\n${empty}b`)).toEqual([
    { number: 2, text: 'a' },
    { number: 100_003, text: 'b' },
  ]);
  expect(await refusalOf(linesOf(`${empty}\n`))).toEqual([
    'invalid-export',
    'line 100001: more than 100000 empty lines in a row',
    'hint: export again',
  ]);
});

it('a mapping looks like other output only if it has all the names of that output', async () => {
  expect(await importInto(new KeyStore(), 'kind: a\nkey: b\n')).toEqual([2, 0, 0, 0]);
  expect(await refusalOf(importInto(new KeyStore(), 'kind: a\napiVersion: b\n'))).toEqual([
    'invalid-export',
    'the input seems to be a manifest of Kubernetes: it has "apiVersion" and "kind"',
    expect.stringMatching(/give them a prefix in the file, and remove it with --from-prefix=PREFIX --to-prefix=$/),
    'nothing was imported',
  ]);
});

it.each([
  ['{"header":{},"kvs":[],"more":true}', 'dump the keys without --limit'],
  ['{"header":{},"more":false,"count":2}', 'if keys were filtered out or added on purpose, change it to "count":0'],
  ['{"header":{},"kvs":[{"key":""}]}', 'the dump is damaged after 0 keys: the key is empty'],
  ['{"header":{},"kvs":[{"key":"YQ==","lease":9223372036854775808}]}', 'lease is not the ID of a lease'],
  ['{"header":{},"count":"many"}', 'count is not a whole number'],
])('import explains why it refuses the dump %s', async (dump, text) => {
  expect((await refusalOf(importInto(new KeyStore(), dump))).join('\n')).toContain(text);
});
