/** A single copy with a checkpoint, of keys that have leases. Both clusters are real, because leases have to expire. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { runPatiently } from '../../../support/cli.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { setUp } from '../../../support/library.ts';

async function start() {
  const [source, destination] = await Promise.all([setUp(), setUp()]);
  const flags = ['--once', '--prefix=/app/', `--checkpoint=${join(temporaryFolder('leases-'), 'app.json')}`];
  const on = ({ cluster }: typeof source, ...words: string[]) =>
    runPatiently([`--endpoints=${cluster.endpoints.join()}`, ...words], openClient);
  const register = async (ttl: number) => {
    const [, lease = ''] = (await on(source, 'lease', 'grant', String(ttl))).out.split(' ');
    await on(source, 'put', '/app/web', 'up', `--lease=${lease}`);
    return lease;
  };
  const leaseOfCopy = async () => BigInt((await destination.etcd.get('/app/web'))?.lease ?? 0).toString(16);
  /** Runs the mirror, and returns the TTL of the copy in minutes. */
  async function mirror(): Promise<number | 'permanent' | 'missing'> {
    const run = await on(source, 'make-mirror', ...flags, destination.cluster.endpoints[0]!);
    expect(run).toMatchObject({ code: 0, err: '' });
    if ((await destination.etcd.get('/app/web')) === undefined) return 'missing';
    if ((await leaseOfCopy()) === '0') return 'permanent';
    const { out } = await on(destination, 'lease', 'timetolive', await leaseOfCopy());
    return Math.ceil(Number(/TTL\((\d+)s/.exec(out)![1]) / 60);
  }
  await source.etcd.put('/app/config', '1');
  const expireCopy = async () => on(destination, 'lease', 'revoke', await leaseOfCopy());
  return { source, destination, on, register, mirror, expireCopy, leaseOfCopy };
}

it('each single copy gives a leased key the TTL that remains at the source', async () => {
  const { source, register, mirror } = await start();
  await register(600);
  expect(await mirror()).toBe(10);
  await register(1200);
  expect(await mirror()).toBe(20);
  await source.etcd.put('/app/web', 'up');
  expect(await mirror()).toBe('permanent');
});

it.each([false, true])('the next run goes on after the copy has expired (compacted: %s)', async (isCompacted) => {
  const { source, destination, on, register, mirror, expireCopy } = await start();
  await register(600);
  await mirror();
  await expireCopy();
  if (isCompacted)
    for (const side of [source, destination])
      expect((await on(side, 'compaction', String(await side.etcd.put('x', '')))).code).toBe(0);
  expect(await mirror()).toBe(10);
});

it("the next run deletes the copy after the source's lease has ended", async () => {
  const { source, on, register, mirror } = await start();
  const lease = await register(600);
  await mirror();
  await on(source, 'lease', 'revoke', lease);
  expect(await mirror()).toBe('missing');
});

it('the next run gives a lease to the permanent copy of a key that has got a lease', async () => {
  const { source, register, mirror } = await start();
  await source.etcd.put('/app/web', 'up');
  expect(await mirror()).toBe('permanent');
  await register(600);
  expect(await mirror()).toBe(10);
});

it("a copy keeps its lease while the source's lease lasts as long, and no lease is revoked", async () => {
  const { destination, on, register, mirror, leaseOfCopy } = await start();
  await register(3600);
  await mirror();
  const first = await leaseOfCopy();
  expect([await mirror(), await leaseOfCopy()]).toEqual([60, first]);
  await register(600);
  expect(await mirror()).toBe(10);
  expect((await on(destination, 'lease', 'list')).out).toMatch(/^found 2 leases/);
});
