import { expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';
import { afterFirstRun, copied, original, type Scene, scene, watchEnded } from './scene.ts';

/** Lets the mirror's next write of `q/a` time out. Returns a function by which that write arrives after all. */
function holdWrite({ to }: Scene): () => Promise<unknown> {
  let held: object | undefined;
  to.before = (method, request) => {
    const key = Object(request).success?.map(Object)[0];
    const name = Buffer.from((key?.request_put ?? key?.request_delete_range)?.key ?? []).toString();
    if (held || method !== 'txn' || name !== 'q/a') return undefined;
    held = request;
    return new ClientError('rpc', 'etcdserver: request timed out', { code: StatusCode.Unavailable });
  };
  return () => to.client.kv.txn(held!);
}

it.each<[string, (from: KeyStore) => void]>([
  ['put', (from) => from.put({ 'p/a': 'old' })],
  ['deletion', (from) => from.del('p/a')],
])('a %s that has timed out cannot replace a value that the mirror has written since', async (_, change) => {
  const made = await afterFirstRun();
  const arrive = holdWrite(made);
  made.from.onIdle = [() => (change(made.from), made.from.put({ 'p/a': 'new' }))];
  await made.follow();
  await arrive();
  expect(made.to.keys()).toEqual({ ...copied, 'q/a': 'new' });
});

it('a put that has timed out has no effect if the source has returned to the value that the destination has', async () => {
  const made = await afterFirstRun();
  const arrive = holdWrite(made);
  // The write of p/b makes the destination differ from the checkpoint, so that the mirror compares the keys.
  const changes = [{ 'p/b': 'new' }, { 'p/a': 'brief' }, { 'p/a': '1' }];
  made.from.onIdle = [() => changes.forEach((keys) => made.from.put(keys))];
  await made.follow();
  await arrive();
  expect(made.to.keys()).toEqual({ ...copied, 'q/b': 'new' });
});

it.each([1, Infinity])('--resync writes its value if another client writes the same key %d times', async (times) => {
  const { from, to, run } = await afterFirstRun();
  let left = times;
  to.before = (_, request) => void ('success' in request && left-- > 0 && to.put({ 'q/a': 'foreign' }));
  from.put({ 'p/a': 'new' });
  await run({ resync: true });
  expect(to.keys()).toEqual({ ...copied, 'q/a': 'new' });
});

it('a put that has timed out, and arrives after the mirror has connected again, does not stop the mirror', async () => {
  const made = await afterFirstRun();
  const arrive = holdWrite(made);
  made.from.onIdle = [() => (made.from.put({ 'p/b': 'new' }), made.from.put({ 'p/a': 'brief' }), made.from.del('p/a'))];
  made.from.onIdle.push(() => (void arrive(), made.from.put({ 'p/a': 'last' })));
  expect((await made.follow()).slice(0, 2)).toEqual(watchEnded);
  expect(made.to.keys()).toMatchObject({ 'q/a': 'last' });
});

it('a mirror deletes keys at a full etcd 3.3, which refuses every transaction', async () => {
  const { from, to, run } = await afterFirstRun();
  const full = new ClientError('rpc', 'etcdserver: mvcc: database space exceeded');
  to.before = (_, request) => ('compare' in request ? full : undefined);
  from.del('p/a');
  from.del('p/b');
  await run();
  expect(Object.keys(to.keys())).toEqual(['q/c']);
});

it("with --resync, a mirror removes the lease of a key that has the source's value", async () => {
  const { to, run } = scene(new KeyStore(original));
  to.put({ 'q/a': '1' }, to.grant(5n));
  await run({ resync: true });
  expect(to.keys()).toEqual(copied);
});
