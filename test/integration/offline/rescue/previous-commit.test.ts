/** If the newer meta page is damaged, etcd opens the previous commit, although the last commit is still in the file. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { until } from '../../../support/until.ts';
import { destroyNewerMeta } from './damage.ts';
import { DB, FLAGS, readModel, readTree } from './history.ts';
import { filesOf, noLock } from './salvaged.ts';
import { followAdvice, serve, writeTree } from './served.ts';

const RELEASES = [findRelease('3.3') ?? [], findReleases(process.env, ['3.4', '3.5', '3.6', '3.7'])].flat();
const WITHOUT_AUTH = { kind: 'kubernetes', backup: Buffer.alloc(0) } as const;

describeReleases(RELEASES, 'a damaged newer meta page of etcd', (release) => {
  it.each([
    ['a snapshot of Raft', true],
    ['a write', false],
  ])('inspect predicts whether etcd starts after %s, and no key is lost', async (_, awaitsSnapshot) => {
    const logLevel = release.series === '3.3' ? [] : ['--log-level=info'];
    const cluster = await startCluster({ release, flags: [...FLAGS, ...logLevel, '--snapshot-count=20'] });
    onTestFinished(() => cluster.stop());
    const member = cluster.members[0]!;
    const hasEnoughWrites = (): boolean =>
      !awaitsSnapshot || readdirSync(join(member.dataDirectory, 'member/snap')).some((name) => name.endsWith('.snap'));
    let written;
    do {
      await cluster.gateway.call('kv/put', { key: base64(`key${written?.revision ?? 0}`), value: base64('value') });
      written = await readModel(cluster.gateway);
    } while (!hasEnoughWrites());
    // Both a snapshot and a hash commit the database.
    if (awaitsSnapshot) await until(() => readFileSync(member.logPath, 'utf8').includes('saved snapshot'));
    else await cluster.gateway.call('maintenance/hash');
    await member.kill();
    const tree = readTree(member.dataDirectory);
    destroyNewerMeta(tree.get(DB)!);

    const { members } = await inspectDataDirs({ files: filesOf(tree), lock: noLock }, [{ dataDir: '/data' }], 0);
    writeTree(cluster, tree);
    let served = await serve(cluster, WITHOUT_AUTH);
    expect(members[0]!.starts, JSON.stringify(members[0]!.findings)).toBe(served ? 'yes' : 'no');
    if (!served) {
      writeTree(cluster, tree);
      await followAdvice(cluster, WITHOUT_AUTH);
      served = await serve(cluster, WITHOUT_AUTH);
    }
    expect(served?.keys).toEqual(written.keys);
  });
});
