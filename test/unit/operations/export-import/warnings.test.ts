import { expect, it } from 'vitest';
import { ConflictError } from '../../../../src/operations/guarded-writer/index.ts';
import type { ImportOptions } from '../../../../src/operations/export-import/index.ts';
import { bytes, KeyStore, refusalOf } from '../../../support/fakes/key-store.ts';
import { importInto } from './importing.ts';
import { textOf, warningsIn } from '../../../support/advice.ts';

const fileOf = (entries: readonly object[]): string =>
  [{ etcdctl: 1 }, ...entries, { end: entries.length }].map((line) => JSON.stringify(line)).join('\n');
const numbered = (count: number): string[] => Array.from({ length: count }, (_, at) => `k${10 + at}`);

async function warningsOf(entries: readonly object[], options: Partial<ImportOptions> = {}): Promise<string[]> {
  const store = new KeyStore();
  const dependencies = store.reading();
  await importInto(store, fileOf(entries), options, dependencies);
  return warningsIn(dependencies.onWarning.mock.calls).flat(2);
}

it('import does not warn of a slash if it puts a folder before keys without a slash', async () => {
  expect(await warningsOf([{ key: 'a', value: '' }], { toPrefix: bytes('/copy/') })).toEqual([]);
});

it.each([
  [10, 'skip', 'are left out', []],
  [12, 'permanent', 'become permanent', ['and 2 more']],
] as const)('import names ten of %i keys whose lease is gone', async (count, expiredLeases, fate, more) => {
  const entries = numbered(count).map((key) => ({ key, value: '', lease: '7' }));
  expect(await warningsOf(entries, { expiredLeases })).toEqual([
    [`keys whose lease is gone ${fate}: ${count}`, ...numbered(10), ...more].join('\n  '),
  ]);
});

it('an import that has left out keys says how to go on', async () => {
  expect(await refusalOf(warningsOf([{ key: 'a', value: '', lease: '7' }]))).toEqual([
    'lease-expired',
    'keys are left out because their lease is gone: 1',
    expect.stringMatching(/never expire, add --expired-leases=permanent --resume$/),
    expect.stringMatching(/left out, add --expired-leases=skip$/),
  ]);
});

it.each([
  [10, []],
  [12, ['and 2 more']],
])('a conflict in %i keys names ten keys and ten revisions', (count, more) => {
  const revisions = [1n, ...numbered(count).map((_, at) => BigInt(at + 1))];
  expect(
    new ConflictError(
      numbered(count).map((key) => bytes(key)),
      revisions,
    ).details.map(textOf),
  ).toEqual([
    ...numbered(10).map((key) => `modified: ${key}`),
    ...more,
    'revisions of these changes: 1,2,3,4,5,6,7,8,9,10',
  ]);
});
