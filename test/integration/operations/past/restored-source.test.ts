/** A mirror notices a restore from the raft log alone, also on etcd 3.3, whose status has no applied index. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { findRelease, findReleases, lastOrEach, SERIES } from '../../../support/servers/binaries.ts';
import { runCli } from '../../../support/cli.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { startCluster } from '../../../support/servers/etcd-server.ts';
import { run } from '../../../support/processes/run.ts';
import { wordsOf } from '../../../support/words.ts';

const releases = [findRelease('3.3') ?? [], lastOrEach(findReleases(process.env, SERIES.slice(1)))].flat();

describeReleases(releases, 'a mirror whose source is restored, on etcd', (release) => {
  it('the mirror keeps a key that the source has lost, although the source has caught up and is compacted', async () => {
    const [source, destination] = await Promise.all([startCluster({ release }), startCluster({ release })]);
    onTestFinished(async () => void (await Promise.all([source.stop(), destination.stop()])));
    const ctl = (line: string, cluster = source) =>
      runCli([...wordsOf(line), `--endpoints=${cluster.endpoints[0]}`], openClient);
    const backup = join(source.directory, 'backup.db');
    const mirror = `make-mirror --once --prefix=/app/ --checkpoint=${join(source.directory, 'mirror.json')} ${destination.endpoints[0]}`;
    for (let count = 0; count < 10; count++) await ctl(`put /app/${count} old`);
    await ctl(`snapshot save ${backup}`);
    await ctl('put /app/only-copy precious');
    expect(await ctl(mirror)).toMatchObject({ code: 0, out: '11\n' });

    const member = source.members[0]!;
    await member.stop();
    await rm(member.dataDirectory, { recursive: true });
    const peer = /unix:\S+/.exec((await ctl('member list', destination)).out)![0].replace(/,$/, '');
    const flags = ['--name=m1', `--initial-cluster=m1=${peer}`, `--initial-advertise-peer-urls=${peer}`];
    const argv = [
      release.etcdutl ?? release.etcdctl,
      'snapshot',
      'restore',
      backup,
      `--data-dir=${member.dataDirectory}`,
      ...flags,
    ] as const;
    expect(await run({ argv, env: { ETCDCTL_API: '3' } })).toMatchObject({ exitCode: 0 });
    member.start();
    await source.waitHealthy(0);
    for (let count = 0; count < 5; count++) await ctl('put /other new');
    await ctl('compact 16 --physical');

    expect(await ctl(mirror)).toMatchObject({
      code: 1,
      err: expect.stringContaining('the source has begun a new raft log'),
    });
    expect((await ctl('get /app/only-copy --print-value-only', destination)).out).toBe('precious\n');
  });
});
