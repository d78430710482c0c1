import { expect, it } from 'vitest';
import { decoderForAny } from '../../../../src/ecosystem/kubernetes/index.ts';
import type { CounterOptions } from '../../../../src/operations/write-counts/counter.ts';
import { describeWrite, type Write, WriteCounter } from '../../../../src/operations/write-counts/index.ts';
import type { KeyValue } from '../../../../src/protocol/wire/index.ts';

const decode = await decoderForAny(undefined);

const pair = (value: string, version: bigint, lease = 0n): KeyValue => ({
  key: Buffer.from('/registry/things/a'),
  value: Buffer.from(value),
  version,
  lease,
  create_revision: 2n,
  mod_revision: 2n,
});

const thing = (manager: string, second: number, size: number): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Thing',
    metadata: { managedFields: [{ manager, time: `2026-01-01T00:00:0${second}Z`, fieldsV1: { 'f:size': {} } }] },
    size,
  });

it.each<[string, KeyValue, KeyValue | undefined, Partial<Write>]>([
  ['a put of the same value', pair('x', 2n), pair('x', 1n), { isUnchanged: true, content: 'other', bytes: 19 }],
  ['a put of another value', pair('y', 2n), pair('x', 1n), { isUnchanged: false, isDeletion: false }],
  ['a put that changes only the lease', pair('x', 2n, 7n), pair('x', 1n), { isUnchanged: false }],
  ['a put whose previous version is compacted', pair('x', 2n), undefined, { isUnchanged: false }],
  ['the deletion of an empty value', pair('', 0n), pair('', 1n), { isDeletion: true, isUnchanged: false }],
  ['the creation of an object', pair(thing('helm', 1, 1), 1n), undefined, { content: 'object', manager: 'helm' }],
  [
    'a change of an object',
    pair(thing('helm', 2, 2), 2n),
    pair(thing('helm', 1, 1), 1n),
    { isUnchanged: false, manager: 'helm' },
  ],
  [
    'a change of managedFields alone',
    pair(thing('helm', 2, 1), 2n),
    pair(thing('helm', 1, 1), 1n),
    { isUnchanged: true },
  ],
  ['an encrypted object', pair('k8s:enc:aescbc:v1:key:x', 1n), undefined, { content: 'encrypted', manager: undefined }],
])('describeWrite describes %s', (_, kv, previous, expected) => {
  expect(describeWrite(kv, previous, decode)).toMatchObject(expected);
});

function counted(writes: readonly Partial<Write>[], options: Partial<CounterOptions>): WriteCounter {
  const defaults = { groupBy: ['key'], prefix: Buffer.from(''), delimiter: Buffer.from('/'), depth: 0 } as const;
  const counter = new WriteCounter({ ...defaults, ...options });
  const put = {
    key: 'a',
    isDeletion: false,
    isUnchanged: false,
    bytes: 1,
    content: 'other',
    manager: undefined,
  } as const;
  for (const write of writes) counter.add({ ...put, ...write });
  return counter;
}

const namesIn = (counter: WriteCounter, by: 'writes' | 'bytes' = 'writes', limit = 10): string[] =>
  counter
    .ranking(by, limit)
    .rows.map(({ names }) => names.map((name) => (name ? Buffer.from(name).toString() : '?')).join(' '));

it('a ranking orders by puts and deletions or by bytes, and its total includes the groups beyond the limit', () => {
  const writes = [
    { key: 'large', bytes: 100 },
    { key: 'busy', isUnchanged: true },
    { key: 'busy', isDeletion: true },
  ];
  const counter = counted(writes, {});
  expect([namesIn(counter, 'writes'), namesIn(counter, 'bytes', 1)]).toEqual([['busy', 'large'], ['large']]);
  expect(counter.ranking('writes', 1)).toMatchObject({
    rows: [{ puts: 1, deletes: 1, unchanged: 1, bytes: 2 }],
    groups: 2,
    total: { puts: 2, deletes: 1, unchanged: 1, bytes: 102 },
    contents: { object: 0, encrypted: 0, other: 2 },
  });
});

it.each<[string, number, string, string]>([
  ['', 0, '/a/b/c', '/a/b/'],
  ['', 1, '/a/b/c', '/a/'],
  ['', 1, 'a/b/c', 'a/'],
  ['', 1, '/a', '/'],
  ['/a/', 1, '/a/b/c/d', '/a/b/'],
  ['/a/', 1, '/a/b', '/a/'],
])('below %j and at depth %i, the key %s counts for the prefix %s', (prefix, depth, key, expected) => {
  expect(namesIn(counted([{ key }], { groupBy: ['prefix'], prefix: Buffer.from(prefix), depth }))).toEqual([expected]);
});

it('writes are in the same group only if they agree in all groupings, and an unknown name has a group of its own', () => {
  const key = '/registry/pods/shop/web';
  const writes = [{ key, manager: 'kübelet' }, { key }, { key: `${key}-2` }, { key: 'plain' }];
  const counter = counted(writes, { groupBy: ['manager', 'kind', 'namespace'] });
  expect(namesIn(counter)).toEqual(['? pods shop', 'kübelet pods shop', '? ? ?']);
});
