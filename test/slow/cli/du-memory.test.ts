import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';
import { run } from '../../support/processes/run.ts';
import { subject } from '../../support/processes/subject.ts';

describe('du of a store of 360 MB', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await startCluster();
    const client = await openClient({
      endpoints: cluster.endpoints,
      dialTimeoutMs: 5000,
      keepAliveTimeMs: 0,
      keepAliveTimeoutMs: 0,
      maxRequestBytes: 0,
      maxReceiveBytes: 0,
    });
    const value = new Uint8Array(1_200_000);
    for (let n = 0; n < 300; n++) await client.kv.put({ key: Buffer.from(`big/${1000 + n}`), value });
    client.close();
  });
  afterAll(() => cluster?.stop());

  it('du of a 360 MB store uses less than half as much memory', async () => {
    const helper = new URL('../../support/processes/peak-memory.mjs', import.meta.url);
    const tellMemory = `import { peakKib } from '${helper.href}'; process.on('exit', () => console.error(peakKib()));`;
    const peakKb = async (prefix: string): Promise<number> => {
      const argv = [subject('etcdctl'), 'du', prefix, '--depth=0', `--endpoints=${cluster.endpoints.join()}`] as const;
      const env = {
        PATH: process.env['PATH'],
        NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(tellMemory)}`,
      };
      const { exitCode, stdout, stderr } = await run({ argv, env });
      expect({ exitCode, stdout: stdout.toString() }).toEqual({ exitCode: 0, stdout: expect.stringContaining(prefix) });
      return Number(stderr.toString());
    };
    const base = await peakKb('nothing/');
    expect(base).toBeGreaterThan(10_000);
    // Node.js lets up to 100 MB of used buffers pile up before it frees them, whatever the size of the store.
    expect((await peakKb('big/')) - base).toBeLessThan(150_000);
  });
});
