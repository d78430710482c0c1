// @also mutation
import { execFileSync } from 'node:child_process';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { tarOf } from '../../../../support/archives.ts';
import { runOffline } from '../../../../support/cli.ts';
import { ClusterModel } from '../../../operations/backup/cluster-model.ts';
import { ago, clusterOf, named, stamp, useBackupChecks } from './backup-checks.ts';

const { folderOf, run, verdict } = useBackupChecks();

/** A cluster with the keys `<name>/0` and so on. All such clusters have the same member IDs. */
function filled(name: string, keys: number, release: '3.3' | '3.5' = '3.5'): ClusterModel {
  const cluster = new ClusterModel(release);
  for (let key = 0; key < keys; key++) cluster.write(`${name}/${key}`, 'value');
  return cluster;
}

describe('a cluster that has lost keys', () => {
  const seriesOf = (...snapshots: Buffer[]): string =>
    folderOf(Object.fromEntries(snapshots.map((bytes, at) => [named(10 - at), bytes])));

  it('snapshot verify fails for the backups of a wiped cluster, and says how many keys they lack', async () => {
    const [before, wiped] = [filled('app', 20).snapshot(), filled('app', 3)];
    const folder = seriesOf(before, wiped.snapshot(), wiped.write('new', '').snapshot());
    expect(await verdict(folder)).toEqual(['lost', 'history?']);
    expect((await run([folder])).err).toContain("has lost 17 of that backup's 20 keys.");
  });

  it('snapshot verify finds a wiped cluster whose counters have caught up with the backup before it', async () => {
    const wiped = filled('new', 3);
    for (let write = 0; write < 30; write++) wiped.write('new/0', String(write));
    const folder = seriesOf(filled('app', 20).snapshot(), wiped.snapshot(), wiped.snapshot());
    expect(await verdict(folder)).toEqual(['lost', 'history?']);
  });

  it('snapshot verify fails for a wiped cluster that has other keys now, even if they are more than half as many', async () => {
    expect(await verdict(seriesOf(filled('app', 20).snapshot(), filled('new', 15).snapshot()))).toEqual([
      'lost',
      'history?',
    ]);
  });

  it('snapshot verify finds a wiped cluster although the job was renamed', async () => {
    const folder = folderOf({
      [named(10)]: filled('app', 20).snapshot(),
      [`new-${stamp(9)}.db`]: filled('new', 3).snapshot(),
    });
    expect(await verdict(folder)).toEqual(['lost', 'history?']);
  });

  it('keys with a lease count neither as lost nor as kept', async () => {
    const withLeases = (cluster: ClusterModel, name: string): ClusterModel => {
      for (let key = 0; key < 20; key++) cluster.write(`${name}/${key}`, '', 1n);
      return cluster;
    };
    const before = withLeases(filled('app', 10), 'events').snapshot();
    expect(await verdict(seriesOf(before, filled('app', 8).snapshot()))).toEqual(['history?']);
    const { err } = await run([seriesOf(before, withLeases(filled('app', 2), 'later').snapshot())]);
    expect(err).toContain("has lost 8 of that backup's 10 keys without a lease.");
  });

  it('snapshot verify fails if a cluster that had only keys with a lease was wiped', async () => {
    const before = new ClusterModel('3.5').write('a', '', 1n).snapshot();
    expect(await verdict(seriesOf(before, new ClusterModel('3.5').snapshot()))).toEqual(['empty', 'history?']);
  });

  it('snapshot verify compares the snapshots of one archive with each other', async () => {
    const snapshots = { [named(10)]: filled('app', 20).snapshot(), [named(9)]: filled('app', 3).snapshot() };
    expect(await verdict(folderOf({ 'all.tar': tarOf(snapshots) }))).toEqual(['lost', 'history?']);
  });

  it('snapshot verify only warns after a restore that has kept most keys, or has repaired a loss', async () => {
    const [before, restored] = [filled('app', 20).snapshot(), filled('app', 15).restore()];
    expect(await verdict(seriesOf(before, restored.snapshot()))).toEqual(['history?']);
    expect(await verdict(seriesOf(before, filled('new', 3).snapshot(), restored.snapshot()))).toEqual(['history?']);
    const first = restored.snapshot();
    for (let key = 1; key < 15; key++) restored.write(`app/${key}`);
    expect(await verdict(seriesOf(before, first, restored.snapshot()))).toEqual(['history?']);
  });

  it('snapshot verify only warns if the job has saved a larger cluster for a while', async () => {
    const [own, other] = [filled('own', 3), filled('other', 20)];
    expect(await verdict(seriesOf(own.snapshot(), other.snapshot(), own.snapshot()))).toEqual(['history?']);
  });

  it('snapshot verify passes a queue that has replaced all its keys, and only warns if a compaction hides that', async () => {
    const queue = filled('job', 4);
    const before = queue.snapshot();
    for (let key = 0; key < 4; key++) queue.write(`job/${key}`).write(`next/${Math.min(key, 2)}`, '');
    expect(await verdict(seriesOf(before, queue.snapshot()))).toEqual([]);
    queue.history.compact(queue.history.revision);
    expect(await verdict(seriesOf(before, queue.snapshot()))).toEqual(['history?']);
  });

  it('snapshot verify --strict fails on a warning, and passes without one', async () => {
    const cluster = filled('app', 2);
    const [first, second] = [cluster.snapshot(), cluster.snapshot()];
    expect(await run([seriesOf(first, second), '--strict'])).toMatchObject({ code: 0, err: '' });
    const folder = seriesOf(first, cluster.restore().snapshot());
    expect(await run([folder, '--strict'])).toMatchObject({
      code: 1,
      out: expect.stringContaining('failed: 2 of 2'),
      err: expect.stringMatching(/^Warning: .*\nError: 1 warning, and --strict fails on every warning\n$/),
    });
    expect(JSON.parse((await run([folder, '--strict', '-w', 'json'])).out).ok).toBe(false);
  });
});

describe.each<[string, (cluster: string, hours: number) => string]>([
  ['in subfolders', (cluster, hours) => `c${cluster}/${named(hours)}`],
  ['with a number after the date', (cluster, hours) => named(hours, `-${cluster}.db`)],
  ['that differ only in their times', (cluster, hours) => named(hours + Number(cluster) / 10)],
])('two jobs with files %s', (_, pathOf) => {
  function folderWith(first: ClusterModel, second: ClusterModel, daysOfSecond: number): string {
    const members: Record<string, Buffer> = {};
    for (const [day, hours] of [73, 49, 25, 1].entries()) {
      if (day < daysOfSecond) members[pathOf('2', hours)] = second.write('day', String(day)).snapshot();
      members[pathOf('1', hours)] = first.write('day', String(day)).snapshot();
    }
    return folderOf(members);
  }

  it('snapshot verify judges each of two clusters with equal member IDs on its own', async () => {
    expect(await verdict(folderWith(filled('a', 2), filled('b', 20), 4))).toEqual([]);
    expect(await verdict(folderWith(filled('a', 2), filled('b', 20), 2))).toEqual(['stale']);
    expect(await verdict(folderWith(filled('a', 20), filled('b', 2), 2))).toEqual(['stale']);
  });

  it('snapshot verify passes if one of two jobs that save the same cluster has stopped', async () => {
    const cluster = filled('a', 2);
    expect(await verdict(folderWith(cluster, cluster, 2))).toEqual([]);
  });
});

it('snapshot verify passes a folder in which each of two clusters has only its latest backup', async () => {
  const members = {
    [`main/${named(2)}`]: filled('a', 20).snapshot(),
    [`events/${named(1)}`]: filled('b', 2).snapshot(),
  };
  expect(await verdict(folderOf(members))).toEqual([]);
});

describe('a database without a digest that ends at its last page', () => {
  const copyOf = (cluster: ClusterModel): Buffer => cluster.snapshot().subarray(0, -32);

  it("snapshot verify accepts copies of an old member's database", async () => {
    const cluster = clusterOf('3.3');
    const members = { [named(25)]: copyOf(cluster), [named(1)]: copyOf(cluster.write('b', '')) };
    expect(await verdict(folderOf(members))).toEqual([]);
  });

  it('snapshot verify reports a lost digest if the other backups of the job have a digest', async () => {
    const cluster = clusterOf('3.3');
    const members = { [named(25)]: cluster.snapshot(), [named(1)]: copyOf(cluster.write('b', '')) };
    expect(await verdict(folderOf(members))).toEqual(['damaged']);
  });
});

describe('time zones', () => {
  const clockIn = (offset: number, hours: number): string =>
    stamp(hours - offset)
      .replace('T', '-')
      .replace('Z', '');

  it('snapshot verify names the time zone in which the name of a backup agrees with its mtime', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    const folder = folderOf({ [`etcd-${clockIn(-6, 1)}.db`]: clusterOf().snapshot() }, ago(1));
    vi.stubEnv('TZ', 'UTC');
    expect((await run([folder])).out).toContain('name and mtime agree in the time zone UTC-06:00\n');
    expect(await run([folder, '--max-age=2h'])).toMatchObject({
      code: 1,
      err: expect.stringMatching(/UTC-06:00.*set TZ/),
    });
    vi.stubEnv('TZ', 'Etc/GMT+6');
    expect(await run([folder, '--max-age=2h'])).toMatchObject({ code: 0, out: expect.not.stringContaining('zone') });
  });

  it('snapshot verify warns if a copied backup is recent in only one of the zones that its abbreviation stands for', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('TZ', 'UTC');
    expect(await verdict(folderOf({ [`etcd-${clockIn(-6, 20)}_CST.db`]: clusterOf().snapshot() }))).toEqual(['age?']);
  });
});

describe.runIf(process.platform === 'linux')('odd files', () => {
  const snapshot = clusterOf().snapshot();

  it('snapshot verify checks a backup whose name and folder are not UTF-8, also against a list of checksums', async () => {
    const folder = folderOf({ [named(50)]: snapshot });
    const name = `M\xfcnchen/\xe9-${named(1)}`;
    const pathOf = (text: string): Buffer => Buffer.concat([Buffer.from(`${folder}/`), Buffer.from(text, 'latin1')]);
    mkdirSync(pathOf('M\xfcnchen'));
    writeFileSync(pathOf(name), clusterOf().write('b', '').snapshot());
    expect(await verdict(folder)).toEqual([]);
    expect((await run([folder])).out).toContain(String.raw`M\xfcnchen/\xe9-etcd`);
    writeFileSync(pathOf('MD5SUMS'), Buffer.from(`${'0'.repeat(32)}  ${name}\n`, 'latin1'));
    utimesSync(pathOf(name), ago(1), ago(1));
    expect(await verdict(folder)).toEqual(['damaged', 'stale']);
  });

  it('snapshot verify does not wait for a named pipe in place of a checksum file or a database', async () => {
    const folder = folderOf({ [named(1)]: snapshot, 'data/member/snap/other': '' });
    execFileSync('mkfifo', [join(folder, named(1, '.db.sha256')), join(folder, 'data/member/snap/db')]);
    expect(await verdict(join(folder, named(1)))).toEqual(['checksum?']);
    expect(await verdict(folder)).toEqual([]);
    expect(await runOffline('etcdutl', ['snapshot', 'verify', join(folder, 'data')])).toMatchObject({
      code: 1,
      err: expect.stringContaining('not a regular file'),
    });
  });

  it('snapshot verify gets through a checksum file with a million blanks before a line separator', async () => {
    const line = `${'0'.repeat(64)}${' '.repeat(1_000_000)}x\u2028y\n`;
    expect(await verdict(folderOf({ [named(1)]: snapshot, SHA256SUMS: line }))).toEqual([]);
  });
});
