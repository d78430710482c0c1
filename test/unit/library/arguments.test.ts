import { expect, expectTypeOf, it } from 'vitest';
import { bytes, connect, json, keyBytes } from '../../../src/library/index.ts';
import { open, setUp } from '../../support/library.ts';

async function rejects(message: string, call: () => unknown): Promise<void> {
  const error = { reason: 'options', mayHaveBeenApplied: false, message: expect.stringContaining(message) };
  await expect(Promise.resolve().then(call)).rejects.toMatchObject(error);
}

it('the library rejects invalid arguments and writes nothing', async () => {
  const { etcd, cluster } = await setUp({ data: { a: '1' } });
  const { endpoints } = cluster;
  // @ts-expect-error -- also a type error
  await rejects('use withValues(json())', () => etcd.put('a', { n: 1 }));
  // @ts-expect-error -- also a type error
  await rejects('use withValues(bytes)', () => etcd.put('a', new Uint8Array(1)));
  // @ts-expect-error -- also a type error
  await rejects('expected a Uint8Array', () => etcd.withValues(bytes).put('a', 'text'));
  // @ts-expect-error -- also a type error
  await rejects('cannot store undefined', () => etcd.withValues(json<number>()).update('a', () => undefined));
  // @ts-expect-error -- also a type error
  await rejects('must be a codec', () => etcd.withValues(json));
  // @ts-expect-error -- also a type error
  await rejects('a key must be', () => etcd.put(undefined, 'x'));
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => etcd.put('a', 'x', { ttl: 5 }));
  // @ts-expect-error -- also a type error
  await rejects('must be an object', () => etcd.put('a', 'x', 5));
  // @ts-expect-error -- also a type error
  await rejects('lease must be', () => etcd.put('a', 'x', { lease: 7 }));
  // @ts-expect-error -- also a type error
  await rejects('together', () => etcd.put('a', 'x', { lease: 7n, ttlSeconds: 5 }));
  // @ts-expect-error -- also a type error
  await rejects('needs prefix or from', () => etcd.delete({}));
  // @ts-expect-error -- also a type error
  await rejects('prefix must be', () => etcd.delete({ prefix: undefined }));
  // @ts-expect-error -- also a type error
  await rejects('to must be', () => etcd.delete({ from: 'a', to: undefined }));
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => etcd.delete({ prefix: 'a', to: 'b' }));
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => etcd.delete('a', { prefix: true }));
  // @ts-expect-error -- also a type error
  await rejects('a key must be', () => etcd.get({ prefix: 'a' }));
  // @ts-expect-error -- also a type error
  await rejects('order must be', () => etcd.list('a', { order: 'desc' }).next());
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => etcd.transaction({ success: [{ delete: 'a' }] }));
  // @ts-expect-error -- also a type error
  await rejects('exactly one', () => etcd.transaction({ if: [{ key: 'a' }] }));
  // @ts-expect-error -- also a type error
  await rejects('exactly one', () => etcd.transaction({ if: [{ key: 'a', value: '1', modRevision: 1n }] }));
  // @ts-expect-error -- also a type error
  await rejects('together', () => etcd.transaction({ if: [{ key: 'a', exists: true, is: '!=' }] }));
  // @ts-expect-error -- also a type error
  await rejects('expected a string', () => etcd.transaction({ do: [{ put: 'a' }] }));
  // @ts-expect-error -- also a type error
  await rejects('together', () => etcd.watch('a', { initial: true, fromRevision: 1n }).then(String));
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => etcd.watch('a', { initial: true, start: 1n }));
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => etcd.lock('a', { ttl: 1 }));
  // @ts-expect-error -- also a type error
  await rejects('invalid request', () => etcd.rpc.kv.put({ key: keyBytes('a'), value: 'x' }));
  // @ts-expect-error -- also a type error
  await rejects('request.role is unknown', () => etcd.rpc.auth.roleAdd({ role: 'x' }));
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => connect({ endpoints, auth: {} }));
  expect(await cluster.dump()).toEqual({ a: '1' });
});

it('the library rejects invalid arguments even if they pass the type check', async () => {
  const { etcd, cluster } = await setUp({ data: { a: '1' } });
  const { endpoints } = cluster;
  await rejects('lone surrogate', () => etcd.put('a', '\ud800'));
  await rejects('lone surrogate', () => etcd.put('\ud800', 'x'));
  await rejects('cannot store NaN', () => etcd.withValues(json()).put('a', [Number.NaN]));
  await rejects('cannot store Map', () => etcd.withValues(json()).put('a', { m: new Map() }));
  await rejects('does not sort before', () => etcd.delete({ from: 'a', to: '' }));
  await rejects('does not sort before', () => etcd.delete({ from: '', to: '\0' }));
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => etcd.transaction({ do: [{ put: 'a', value: 'x', delete: 'b' }] }));
  // @ts-expect-error -- also a type error
  await rejects('unknown property', () => etcd.transaction({ else: [{ get: 'a', touch: 'b' }] }));
  await rejects('at least 1', () => etcd.list('a', { limit: 0 }).next());
  await rejects('must be a number', () => etcd.get('a', { timeoutMs: Number.NaN }));
  await rejects('ttlSeconds must be', () => etcd.lease(0));
  await rejects('no available endpoints', () => connect({ endpoints: [] }));
  await rejects('both a name', () => connect({ endpoints, user: { name: 'a', password: '' } }));
  await rejects('together', () => connect({ endpoints, user: { name: 'a', password: 'b' }, token: 'c' }));
  await rejects('no effect', () => connect({ endpoints, tls: { serverName: 'a' } }));
  expect(await cluster.dump()).toEqual({ a: '1' });
});

it('put and delete return revisions and counts when their options have the type any', async () => {
  const { etcd } = await setUp();
  const options = JSON.parse('{}');
  const results = [await etcd.put('a', '', options), await etcd.delete('a', options)];
  expectTypeOf(results).toEqualTypeOf<bigint[]>();
  expect(results).toEqual([2n, 1n]);
});

it('a test cluster connects without a login if the option user is undefined', async () => {
  const { cluster } = await setUp({ auth: true });
  const etcd = await cluster.connect({ user: undefined });
  await expect(etcd.get('key')).rejects.toThrow('user name is empty');
});

it('an option set to undefined does not override the default user or the certificates from the environment', async () => {
  const { cluster, access } = await setUp({ auth: true, tls: true });
  await cluster.client({ auth: undefined }).put('key').value('value');
  const { ca, cert, key } = cluster.tls!;
  const env = { ETCDCTL_CACERT: ca, ETCDCTL_CERT: cert, ETCDCTL_KEY: key };
  const etcd = await open({ ...access, env, tls: { ca: undefined, cert: undefined, key: undefined } });
  expect((await etcd.get('key', { signal: undefined, revision: undefined }))?.value).toBe('value');
});
