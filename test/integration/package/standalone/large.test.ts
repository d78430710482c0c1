import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster, type Transport } from '../../../support/servers/etcd-server.ts';
import { run } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { builtFile } from './file.ts';

const VALUES = 24;
const VALUE_BYTES = 1_000_000;

/** These responses span many HTTP/2 flow-control windows, which Node and Bun manage differently. */
describeEtcd('large answers in the standalone file, from etcd', (release) => {
  describe.each<Transport>(['plain', 'mtls'])('%s', (transport) => {
    let cluster: EtcdCluster;
    let directory: string;
    beforeAll(async () => {
      builtFile();
      directory = temporaryFolder('large-');
      cluster = await startCluster({ release, transport });
      for (let index = 0; index < VALUES; index += 1) {
        const put = await etcdctl(['put', `big/${String(index).padStart(2, '0')}`], value(index));
        expect(put.stdout.toString()).toBe('OK\n');
      }
    });
    afterAll(() => cluster.stop());

    const value = (index: number): Buffer => Buffer.alloc(VALUE_BYTES, `${index} value `);
    const allValues = (): Buffer =>
      Buffer.concat(Array.from({ length: VALUES }, (_, index) => [value(index), Buffer.from('\n')]).flat());

    const etcdctl = (words: readonly string[], text?: Buffer): ReturnType<typeof run> => {
      const pki = cluster.credentials?.directory ?? '';
      const scheme = transport === 'plain' ? 'http' : 'https';
      const tls = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/client.crt`, `--key=${pki}/client.key`];
      return run({
        argv: [
          builtFile(),
          `--endpoints=${cluster.endpoints.map((endpoint) => `${scheme}://${endpoint}`).join()}`,
          ...(transport === 'plain' ? [] : tls),
          ...words,
        ],
        env: {},
        cwd: directory,
        ...(text && { stdin: { text } }),
        timeoutMs: 60_000,
      });
    };

    it('the standalone executable prints a range of 24 MB byte for byte', async () => {
      const { exitCode, stdout } = await etcdctl(['get', '--prefix', 'big/', '--print-value-only']);
      expect(exitCode).toBe(0);
      expect(digest(stdout)).toBe(digest(allValues()));
    });

    it('the standalone executable saves a large snapshot that its etcdutl finds intact', async () => {
      const saved = await etcdctl(['snapshot', 'save', 'db']);
      expect([saved.exitCode, saved.stdout.toString()]).toEqual([0, expect.stringContaining('Snapshot saved at db')]);
      expect((await stat(join(directory, 'db'))).size).toBeGreaterThan(VALUES * VALUE_BYTES);
      const checked = await run({ argv: [builtFile('etcdutl'), 'snapshot', 'verify', 'db'], env: {}, cwd: directory });
      expect(checked.stdout.toString()).toMatch(/^sound: /);
    });

    // Direct I/O needs aligned buffers, which only Bun provides.
    it("the standalone executable salvages a snapshot, and Go's etcdutl restores the result with the same values", async () => {
      await etcdctl(['snapshot', 'save', 'source']);
      const inDirectory = (...argv: [string, ...string[]]) => run({ argv, env: {}, cwd: directory });
      expect((await inDirectory(builtFile('etcdutl'), 'salvage', 'source', '--output=salvaged')).exitCode).toBe(0);
      const restored = await inDirectory(
        release.etcdutl ?? release.etcdctl,
        'snapshot',
        'restore',
        'salvaged',
        '--data-dir=restored',
      );
      expect(restored.exitCode, restored.stderr.toString()).toBe(0);
      const { stdout } = await etcdctl(['snapshot', 'get', 'salvaged', '--prefix', 'big/', '--print-value-only']);
      expect(digest(stdout)).toBe(digest(allValues()));
    });

    it('the standalone executable streams a snapshot to stdout unchanged', async () => {
      const { stdout } = await etcdctl(['snapshot', 'save', '-']);
      // The last 32 bytes are the SHA-256 digest of everything before them.
      expect(stdout.subarray(-32).toString('hex')).toBe(digest(stdout.subarray(0, -32)));
    });
  });
});

const digest = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');
