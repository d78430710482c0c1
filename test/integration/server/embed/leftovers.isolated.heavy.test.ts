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
