import { createHook } from 'node:async_hooks';
import { readdirSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { startCluster, startMember, StartError } from '../../../../src/embed/index.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

/** Lists the process's active resources: timers, sockets and servers. */
async function resources(): Promise<readonly string[]> {
  await new Promise((resolve) => setTimeout(resolve, 50));
  return process
    .getActiveResourcesInfo()
    .filter((name) => name !== 'Timeout' && name !== 'Immediate')
    .toSorted();
}

describe('when it ends, a cluster', () => {
  it('repeatedly starting and stopping a cluster leaks no sockets', async () => {
    await (await startCluster({ size: 3 })).stop();
    const before = await resources();
    for (let turn = 0; turn < 10; turn++) {
      const cluster = await startCluster({ size: 3, tls: turn % 2 === 0 });
      const client = cluster.client();
      await client.put('key').value('value');
      await client.watch().key('key').create();
      await cluster.stop();
    }
    expect(await resources()).toEqual(before);
  });

  it('a cluster that is stopped amid faults and a leadership transfer leaves no timer', async () => {
    // The members' timers do not keep the process alive, so they are not among its active resources.
    const timers = new Map<number, string>();
    const init = (id: number, type: string): void => {
      const stack = type === 'Timeout' ? new Error('a timer').stack! : '';
      if (/[/\\]src[/\\]/.test(stack)) timers.set(id, stack);
    };
    const hook = createHook({ init, destroy: (id) => timers.delete(id) }).enable();
    try {
      const cluster = await startCluster({ size: 3, storage: 'disk', dataDir: temporaryFolder('leftovers-') });
      const leader = await cluster.waitForLeader();
      const { leaseClient } = cluster.client({ member: cluster.members.find((member) => member !== leader) });
      const turns = () => new Promise((resolve) => setTimeout(resolve, 50));
      cluster.network.delay(600_000);
      leaseClient.leaseTimeToLive({ ID: 1 }, { deadline: Date.now() + 600_000 }).catch(() => undefined);
      await turns();
      cluster.clients.delay(600_000);
      leaseClient.leaseGrant({ TTL: 60 }).catch(() => undefined);
      const stopped = leader.stop();
      await turns();
      expect(timers.size).toBeGreaterThan(0);
      await Promise.all([cluster.stop(), stopped]);
      await turns();
      expect([...timers.values()]).toEqual([]);
    } finally {
      hook.disable();
    }
  });

  it('a stopped cluster leaves no files except those that were asked for', async () => {
    const directory = temporaryFolder('leftovers-');
    const kept = await startMember({ storage: 'disk', dataDir: directory });
    await kept.client().put('key').value('kept');
    await kept.stop();
    expect(readdirSync(directory)).toEqual(['member']);
    const again = await startMember({ storage: 'disk', dataDir: directory });
    expect(await again.client().get('key').string()).toBe('kept');
    await again.stop();
    // Other test files start clusters in the shared temporary directory at the same time.
    const temporary = temporaryFolder('leftovers-');
    vi.stubEnv('TMPDIR', temporary);
    try {
      const cluster = await startCluster({ storage: 'disk' });
      expect(readdirSync(temporary)).toHaveLength(1);
      await cluster.stop();
      expect(readdirSync(temporary)).toEqual([]);
    } finally {
      vi.unstubAllEnvs();
    }
  });

  it('a cluster can be stopped twice', async () => {
    const cluster = await startCluster();
    await Promise.all([cluster.stop(), cluster.stop()]);
    await cluster.stop();
    await expect(cluster.waitForLeader()).rejects.toThrow('the cluster was stopped');
  });
});

describe('when it cannot start, a cluster', () => {
  it('a cluster that cannot start says why, and leaves no listener open', async () => {
    const taken = await startCluster();
    const port = Number(new URL(taken.endpoints[0] ?? '').port);
    const before = await resources();
    const failed = startCluster({ size: 3, listen: { port: port - 2 } });
    await expect(failed).rejects.toBeInstanceOf(StartError);
    await expect(failed).rejects.toThrow(
      /^the cluster did not start: cannot listen on 127\.0\.0\.1:\d+: .*address already in use/,
    );
    expect(await resources()).toEqual(before);
    await taken.stop();
  });

  it('a cluster that cannot start names the invalid option', async () => {
    await expect(startCluster({ size: 0 })).rejects.toThrow('size must be a number of members from 1 to 9, not 0');
  });

  it('a cluster that cannot start names the directory that it cannot write to', async () => {
    await expect(startCluster({ storage: 'disk', dataDir: '/dev/null/data' })).rejects.toThrow(/\/dev\/null/);
  });
});
