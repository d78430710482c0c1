import { cp, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { findReleases } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import type { EtcdCluster } from '../../../support/servers/etcd-server.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { ask, commonFacts, FORMATS, ours } from './offline-peers.ts';
import { byOurs, byTheirs, startRestored } from './restored-cluster.ts';
import { takeSnapshots, WITH_AUTH } from './snapshot-kinds.ts';
import { hashKv } from './source-cluster.ts';

const TIMEOUT_MS = 180_000;
describeEtcd("snapshot status by our tool and by etcd's tool, etcd", (release) => {
  let scratch: string;
  let taken: readonly string[];

  beforeAll(async () => {
    scratch = temporaryFolder('offline-');
    taken = await takeSnapshots(release, scratch);
  }, TIMEOUT_MS);

  it.each(FORMATS)(
    "our snapshot status agrees with etcd's own tool in the format %s",
    async (format) => {
      expect(taken).toHaveLength(6);
      for (const name of taken) {
        const words = ['snapshot', 'status', join(scratch, name), '-w', format];
        const [their, our] = [await ask(release, words, scratch), await ours(release, words)];
        if (release.series === '3.7' || their.code !== 0) expect(our, name).toEqual(their);
        else expect(commonFacts(format, our.out), name).toEqual(commonFacts(format, their.out));
      }
    },
    TIMEOUT_MS,
  );

  const newest = findReleases().find(({ series }) => series === '3.7');
  it.runIf(newest && newest !== release)(
    "our snapshot status is identical to the output of Go's etcdutl 3.7",
    async () => {
      for (const name of taken) {
        for (const format of FORMATS) {
          const words = ['snapshot', 'status', join(scratch, name), '-w', format];
          expect(await ours(newest!, words), name).toEqual(await ask(newest!, words, scratch));
        }
      }
    },
    TIMEOUT_MS,
  );

  it.runIf(newest)(
    "our etcdutl hashkv matches Go's etcdutl in every format",
    async () => {
      const copy = join(scratch, 'copy');
      for (const name of taken) {
        for (const format of FORMATS) {
          for (const more of format === 'protobuf' ? [[]] : [[], ['--rev=1'], ['--rev=9999999']]) {
            const words = ['hashkv', copy, '-w', format, ...more];
            // Go's tool opens the file for writing, so give it a copy.
            await cp(join(scratch, name), copy);
            const their = await ask(newest!, words, scratch);
            expect(await ours(newest!, words), `${name} ${more.join()}`).toEqual(their);
          }
        }
      }
      await rm(copy);
    },
    TIMEOUT_MS,
  );

  it(
    'every kind of snapshot passes verification, also through a pipe',
    async () => {
      for (const name of taken) {
        const verified = await ours(release, ['snapshot', 'verify', join(scratch, name)]);
        expect(verified, name).toMatchObject({ code: 0, out: expect.stringMatching(/^sound: digest matches/) });
        const stdin = await readFile(join(scratch, name));
        const piped = await runOffline('etcdctl', ['snapshot', 'status', '-'], { stdin, env: { TMPDIR: scratch } });
        expect(piped.out, name).toBe((await ours(release, ['snapshot', 'status', join(scratch, name)])).out);
      }
      expect((await readdir(scratch)).sort()).toEqual(taken.toSorted());
    },
    TIMEOUT_MS,
  );

  describe.each([1, 3] as const)('restored as %i', (members) => {
    it(
      "every kind of snapshot has the same keys, leases and alarms after our restore as after a restore by etcd's tool",
      async () => {
        for (const name of taken) {
          const [our, their] = await Promise.all(
            [byOurs(), byTheirs(release)].map(async (restorer) => {
              const isAuthOn = name === WITH_AUTH;
              const cluster = await startRestored(release, join(scratch, name), members, restorer, isAuthOn);
              try {
                return { hashes: await hashKv(cluster, isAuthOn), contents: await contentsOf(cluster) };
              } finally {
                await cluster.stop();
              }
            }),
          );
          expect(our, name).toEqual(their);
          expect(new Set(our!.hashes).size, name).toBe(1);
          expect(our!.hashes, name).toHaveLength(members);
        }
      },
      TIMEOUT_MS,
    );
  });
});

/** The state other than keys in which two clusters can differ. */
async function contentsOf({ gateways }: EtcdCluster): Promise<object[]> {
  return Promise.all(
    gateways.map(async (gateway) => {
      const all = { key: 'AA==', range_end: 'AA==', count_only: true };
      const { count } = await gateway.call<{ count?: string }>('kv/range', all);
      const { leases = [] } = await gateway.call<{ leases?: { ID: string }[] }>('lease/leases');
      const { alarms = [] } = await gateway.call<{ alarms?: object[] }>('maintenance/alarm', { action: 'GET' });
      return { count, leases: leases.map(({ ID }) => ID).sort(), alarms };
    }),
  );
}
