import { expect, it } from 'vitest';
import { bytes, KeyStore, text } from '../../../support/fakes/key-store.ts';
import { copied, original, scene, watchEnded } from './scene.ts';

/** Returns the keys of each transaction by which a running mirror writes these revisions. */
async function transactionsOf(revisions: readonly Record<string, string>[], maxTxnOps = 128): Promise<string[]> {
  const { from, to, run, follow, checkpoint } = scene(new KeyStore(original), new KeyStore(), 100);
  await run();
  const before = to.client.requests('kv.txn').length;
  from.onIdle = revisions.map((keys) => async () => {
    const success = Object.entries(keys).map(([key, value]) => ({
      request_put: { key: bytes(key), value: bytes(value) },
    }));
    await from.client.kv.txn({ success });
  });
  expect((await follow({ maxTxnOps })).slice(0, 2)).toEqual(watchEnded);
  const written = Object.entries(Object.assign({}, ...revisions)).map(([key, value]) => [`q${key.slice(1)}`, value]);
  expect(to.keys()).toEqual({ ...copied, ...Object.fromEntries(written) });
  expect(checkpoint().revision).toBe(Number(from.revision));
  const puts = to.client
    .requests('kv.txn')
    .slice(before)
    .map((txn) => Object(txn).success ?? []);
  return puts.map((ops) => ops.map((op: unknown) => text(Object(op).request_put.key)).join()).filter(Boolean);
}

it('a mirror with a checkpoint writes consecutive revisions in one transaction', async () => {
  expect(await transactionsOf([{ 'p/a': 'x' }, { 'p/b': 'x', 'p/c': 'x' }])).toEqual(['q/a,q/b,q/c']);
});

it('a mirror with a checkpoint writes every version of a key', async () => {
  expect(await transactionsOf([{ 'p/a': 'x' }, { 'p/b': 'x', 'p/a': 'y' }])).toEqual(['q/a', 'q/b,q/a']);
});

it('a mirror with a checkpoint splits no revision in order to fill a transaction', async () => {
  const pair = (value: string) => ({ 'p/b': value, 'p/c': value });
  expect(await transactionsOf([{ 'p/a': 'x' }, pair('x')], 2)).toEqual(['q/a', 'q/b,q/c']);
  expect(await transactionsOf([{ 'p/a': 'x' }, pair('x'.repeat(200_000))])).toEqual(['q/a', 'q/b,q/c']);
});
