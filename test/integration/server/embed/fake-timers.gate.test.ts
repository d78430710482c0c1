import { createRequire } from 'node:module';
import timers from 'node:timers/promises';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import type { Cluster, startCluster as StartCluster } from '../../../../src/embed/index.ts';

/** Uses the built library, because only the build protects it from fake timers. */
const { startCluster }: { startCluster: typeof StartCluster } = createRequire(import.meta.url)(
  '../../../../bin/library.js',
);

let cluster: Cluster | undefined;

afterEach(async () => {
  vi.useRealTimers();
  await cluster?.stop();
});

it.each(['system', 'virtual'] as const)(
  'a cluster with the %s clock answers while a test fakes all timers',
  async (clock) => {
    cluster = await startCluster({ size: 3, clock });
    const client = cluster.client();
    vi.useFakeTimers({ now: 0 });
    await client.put('key').value('value');
    expect(await client.get('key').string()).toBe('value');
    expect(Date.now()).toBe(0);
    await cluster.stop();
  },
);

it('a cluster makes and reads a large snapshot while a test fakes node:timers/promises, as node:test does', async () => {
  // With this much data, reading the snapshot pauses to let the event loop run.
  const data = Object.fromEntries(Array.from({ length: 10_000 }, (_, at) => [`key${at}`, 'x'.repeat(100)]));
  cluster = await startCluster({ data, listen: false, startTimeoutMs: 60_000 });
  const fake = vi.spyOn(timers, 'setImmediate').mockRejectedValue(new Error('a fake timer never fires'));
  onTestFinished(() => fake.mockRestore());
  await using copy = await startCluster({ data: await cluster.snapshot(), listen: false, startTimeoutMs: 60_000 });
  expect(await copy.client().getAll().count()).toBe(10_000);
});
