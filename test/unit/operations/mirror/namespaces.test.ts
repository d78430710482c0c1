import { expect, it } from 'vitest';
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
      client: behind(store, namespace),
      prefix: bytes(prefix),
      spool: memorySpool(),
      bounds: () => ({}),
    });
  };
  return checkedRename(side('source', source), side('destination', destination), hasCheckpoint).then(
    ({ rename }) => rename,
  );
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
  expect((await refusalOf(check(from, to, false)))[0]).toBe('overlap');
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
  expect(await check(from, to, hasCheckpoint)).toBeTypeOf('function');
});
