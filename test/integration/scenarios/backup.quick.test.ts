/** Saves snapshots of a running cluster into a directory, verifies them, and replaces older snapshots. */
import { createHash } from 'node:crypto';
import { copyFileSync, readdirSync, readFileSync, renameSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { lockPartFile } from '../../../src/operations/backup/leftovers.ts';
import { runPatiently } from '../../support/cli.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeTogether } from './harness/scenario.ts';

describeTogether('snapshot save --dir', {}, (scene) => {
  let directory: string;
  beforeAll(() => {
    directory = temporaryFolder('backup-');
  });

  const save = async (...flags: string[]): Promise<string> => {
    const argv = ['snapshot', 'save', `--dir=${directory}`, `--endpoints=${scene.cluster.endpoints.join()}`, ...flags];
    const { code, out, err } = await runPatiently(argv, openClient);
    const warning = expect.stringMatching(/^Warning: .+-r1.db is damaged.*\n$/);
    expect({ code, err }).toEqual({ code: 0, err: flags.length > 0 ? warning : '' });
    return out.trim();
  };

  it.each([
    ['--keep-last=3', ['15T12', '15T11']],
    ['--keep-daily=3', ['15T12', '14T12']],
    ['--keep-weekly=3', ['15T12', '08T12']],
  ])('`snapshot save --dir %s` keeps the new snapshot, and the snapshots of January %j', async (flag, kept) => {
    const folder = temporaryFolder('retention-');
    const argv = ['snapshot', 'save', `--dir=${folder}`, `--endpoints=${scene.cluster.endpoints.join()}`];
    for (const time of ['01T12', '08T12', '14T12', '15T11', '15T12']) {
      const path = (await runPatiently(argv, openClient)).out.trim();
      renameSync(path, path.replace(/\d{8}T\d{6}Z/, `202001${time}0000Z`));
    }
    expect(await runPatiently([...argv, flag], openClient)).toMatchObject({ code: 0, err: '' });
    const times = readdirSync(folder)
      .sort()
      .map((name) => /-202001(\d\dT\d\d)/.exec(name)?.[1] ?? 'new');
    expect(times.reverse()).toEqual(['new', ...kept]);
  });

  it('`snapshot save --dir` replaces only older snapshots of the same cluster', async () => {
    const client = await scene.client();
    await client.put('a', '1');
    const first = await save();
    const other = join(directory, 'etcd-123-20200101T000000Z-r1.db');
    copyFileSync(first, other);
    writeFileSync(join(directory, 'notes'), 'of somebody');
    await client.put('b', '2');
    const second = await save();
    const cut = second.replace(/-r\d+\.db$/, '-r1.db');
    copyFileSync(second, cut);
    truncateSync(cut, 5000);
    const { revision } = await client.put('c', '3');
    const [clusterId] = /(?<=etcd-)[0-9a-f]+/.exec(second) ?? [];
    const unfinished = ['1', '2'].map((pid) => join(directory, `etcd-${clusterId}-${pid}.db.part`));
    for (const path of unfinished) writeFileSync(path, 'of a run that was killed');
    utimesSync(unfinished[0]!, 0, 0);
    // A run that still writes holds this lock.
    using _running = lockPartFile(unfinished[1]!);
    const report: unknown = JSON.parse(await save('--keep-last=2', '-w', 'json'));
    const path = expect.stringMatching(new RegExp(`^${directory}/etcd-[0-9a-f]+-\\d{8}T\\d{6}Z-r${revision}\\.db$`));
    expect(report).toMatchObject({ path, revision: Number(revision), keys: 3, removed: [first] });
    const third = (report as { path: string }).path;
    const sha256 = createHash('sha256').update(readFileSync(third)).digest('hex');
    expect(report).toMatchObject({ sha256 });
    expect(
      readdirSync(directory)
        .map((name) => join(directory, name))
        .toSorted(),
    ).toEqual([third, second, cut, other, unfinished[1]!, join(directory, 'notes')].toSorted());
    const list = await runPatiently(['snapshot', 'list', directory], undefined);
    expect(list).toMatchObject({ code: 1, err: 'Error: 1 of 4 snapshots damaged\n' });
    const states = list.out.split('\n').map((line) => line.replace(/^\d+d, \S+ \S+, |^0m, \S+ \S+, /, ''));
    expect(states).toEqual([
      `${revision}, sound, ${third}`,
      `${revision - 1n}, sound, ${second}`,
      expect.stringMatching(/^1, (?:damaged.*|sound), /),
      expect.stringMatching(/^1, (?:damaged.*|sound), /),
      '',
    ]);
    expect(list.out).toMatch(new RegExp(`damaged[^\n]*, ${cut}\n`));
  });
});
