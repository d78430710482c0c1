import { describe, expect, it } from 'vitest';
import type { Client } from '../../../../src/client/index.ts';
import type { Init, RangeRequest } from '../../../../src/protocol/wire/index.ts';
import { checkedRename } from '../../../../src/operations/mirror/rename.ts';
import { Side, type SideName } from '../../../../src/operations/mirror/side.ts';
import { bytes, KeyStore, memorySpool, refusalOf, rpcError } from '../../../support/fakes/key-store.ts';

/** What the check of an overlap sees of `etcd grpc-proxy --namespace`. */
function behind({ client }: KeyStore, namespace: string): Client {
  if (namespace === '') return client;
  const named = (key: Uint8Array) => Buffer.concat([bytes(namespace), key]);
  const range = async ({ key = bytes(''), range_end: end = bytes(''), ...rest }: Init<RangeRequest>) => {
    if (key.length === 0) throw rpcError('etcdserver: key is not provided', 2);
    const range_end = end.length === 0 ? end : named(end[0] === 0 ? Uint8Array.of(255) : end);
    const answer = await client.kv.range({ ...rest, key: named(key), range_end }, {});
    return { ...answer, kvs: answer.kvs.map((kv) => ({ ...kv, key: kv.key.subarray(namespace.length) })) };
  };
  return { ...client, endpoints: [`proxy${namespace}`], kv: { ...client.kv, range, txn: () => client.kv.txn({}, {}) } };
}

/** Each side is written as `namespace:prefix`. */
function check(source: string, destination: string, hasCheckpoint: boolean) {
  const store = new KeyStore({ '/team/app/k': 'v', '/other/app/k': 'v' });
  const side = (name: SideName, text: string): Side => {
    const [namespace = '', prefix = ''] = text.split(':');
    return new Side(name, {
      access: store.access,
      client: behind(store, namespace),
      prefix: bytes(prefix),
      spool: memorySpool(),
      bounds: () => ({}),
    });
  };
  return checkedRename(side('source', source), side('destination', destination), hasCheckpoint);
}

it.each([
  ['/team:/app/', ':/team/'],
  [':/team/app/', '/team:/'],
  ['/team:/app/', '/te:am/'],
])('a mirror with a checkpoint refuses to run from %s to %s, where it would delete its source', async (from, to) => {
  expect((await refusalOf(check(from, to, true)))[0]).toBe('overlap');
});

it.each([
  [':', '/backup:'],
  ['/team:', ':/team/backup/'],
])('a plain mirror refuses to run from %s to %s, where it would copy its own copies', async (from, to) => {
  expect(await refusalOf(check(from, to, false))).toEqual([
    'overlap',
    'cannot tell whether the prefixes overlap in the same cluster',
    expect.stringContaining('a gRPC proxy may put a namespace before them'),
    expect.stringContaining("hint: give the members' own addresses"),
  ]);
});

it('a plain mirror refuses prefixes that overlap within one namespace', async () => {
  expect((await refusalOf(check('/team:/app/', '/team:/app/', false)))[1]).toContain('overlap in the same cluster');
});

it.each([
  ['/team:/app/', '/other:/app/', false],
  ['/team:/app/', '/team:/copy/', true],
  ['/team:/empty/', '/team:/copy/', true],
  ['/empty:/app/', '/empty:/copy/', true],
])('a mirror runs from %s to %s (with a checkpoint: %s)', async (from, to, hasCheckpoint) => {
  expect((await check(from, to, hasCheckpoint)).rename).toBeTypeOf('function');
});

describe('a plain mirror between two namespaces of one cluster', () => {
  /** The steps are the revisions that the mirror writes (`w5`) and that it receives from its source (`r5`). */
  async function follow(steps: string): Promise<void> {
    const { ownWrites } = await check('/team:/app/', '/other:/app/', false);
    for (const step of steps.split(' ')) ownWrites![step.startsWith('w') ? 'wrote' : 'refuse'](BigInt(step.slice(1)));
  }

  it.each([
    ['at once', 'w5 r5'],
    ['after an earlier change of the source', 'w5 r4 r5'],
    ['after it has written again', 'w5 w6 r5'],
    ['although the source did not report an earlier write', 'w5 r6 w7 r7'],
  ])('stops if it receives its own write %s', async (_, steps) => {
    expect(await refusalOf(follow(steps))).toEqual([
      'overlap',
      'the namespaces of the source and the destination overlap in the same cluster',
      expect.stringContaining('The keys that it has written remain'),
      expect.stringContaining('hint: give a destination outside the source'),
    ]);
  });

  it('goes on while it receives only the writes of other clients', async () => {
    await expect(follow('r3 w5 r4 r6 w7 r8')).resolves.toBeUndefined();
  });
});
