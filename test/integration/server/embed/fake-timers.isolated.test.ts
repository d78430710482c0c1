import { createRequire } from 'node:module';
import { afterEach, expect, it, vi } from 'vitest';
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
