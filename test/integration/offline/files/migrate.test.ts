import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { databaseText } from './database-text.ts';
import { databaseOf, migrateByOurs, migrateByTheirs, TARGETS } from './migrations.ts';

const TIMEOUT_MS = 180_000;

/** Compare only the storage version, because the rest of a running member's database can change at any time. */
const versionLines = (lines: readonly string[]): string[] => lines.filter((line) => line.startsWith('storageVersion'));

describeEtcd('a data directory of etcd', (release) => {
  let cluster: EtcdCluster;
  let scratch: string;
  let live: string;

  beforeAll(async () => {
    scratch = temporaryFolder('migrate-');
    cluster = await startCluster({ release, flags: ['--snapshot-count=20'] });
    live = cluster.members[0]!.dataDirectory;
    for (let i = 0; i < 50; i++) await cluster.gateway.call('kv/put', { key: base64(`key ${i}`), value: base64('v') });
  }, TIMEOUT_MS);

  afterAll(() => cluster?.stop());

  it('migrate does not change the data directory of a running member', async () => {
    const before = versionLines(databaseText(databaseOf(live)));
    const { error, database } = await migrateByOurs(live, '3.8', true);
    expect(error).toBe(`lock ${databaseOf(live)}: another process has it open, such as a running etcd`);
    expect(versionLines(database)).toEqual(before);
  });

  const { etcdutl } = release;

  it.for(TARGETS)(
    "migrating a data directory to %s (forced: %s) gives the same result as Go's etcdutl",
    async ([target, force], { skip }) => {
      skip(release.series !== '3.7', 'needs etcdutl 3.7; recorded.gate.test.ts compares with its recorded results');
      await cluster.members[0]!.stop();
      const [ours, theirs] = [join(scratch, `ours ${target}`), join(scratch, `theirs ${target}`)];
      for (const directory of [ours, theirs]) {
        await rm(directory, { recursive: true, force: true });
        await cp(live, directory, { recursive: true });
      }
      const expected = await migrateByTheirs(etcdutl!, theirs, target, force);
      expect(await migrateByOurs(ours, target, force)).toEqual(expected);
      // Migrate back, with each tool working on the other tool's result.
      expect(await migrateByTheirs(etcdutl!, ours, '3.7', true)).toEqual(await migrateByOurs(theirs, '3.7', true));
    },
  );
});
