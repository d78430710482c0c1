// @also mutation
import { execSync } from 'node:child_process';
import { readlinkSync, renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { databaseOf, MEMBER, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';
import { itWith } from '../../../../support/skipped.ts';
import { LOCKS } from '../../../../support/system.ts';

const scratch = useScratch();

let file: string;
beforeAll(() => {
  file = scratch.put("now's.db", withDigest(databaseOf(someHistory())));
});

/** The sample snapshot has one member, m. */
const more = ['--peer=m2=https://10.0.0.2:2380', '--peer', 'm3=https://[fd00::3]:2380'];

describe.each(['etcdctl', 'etcdutl'] as const)('%s snapshot restore --as', (tool) => {
  const restore = (...argv: string[]) => runOffline(tool, ['snapshot', 'restore', ...argv]);

  it('snapshot restore --as prints the remaining steps as shell commands', async () => {
    const dataDir = scratch.path(`${tool} $HOME`);
    const run = await restore(file, '--as=m', '--data-dir', dataDir, '--replace', ...more);
    expect(run).toMatchObject({ code: 0, err: '' });
    const repeated = `--data-dir '${dataDir}' --peer m2=https://10.0.0.2:2380 --peer 'm3=https://[fd00::3]:2380' --replace`;
    const quoted = `'${file.replace("'", String.raw`'\''`)}'`;
    expect(run.out).toBe(
      `restored m of m, m2, m3 from revision 6 (now 1000000006)
the same file has to be restored on m2 and m3:
  ${tool} snapshot restore ${quoted} --as m2 ${repeated}    # on 10.0.0.2
  ${tool} snapshot restore ${quoted} --as m3 ${repeated}    # on [fd00::3]
if etcd runs with --wal-dir, restore again with that flag: its old log would undo the restore
if the cluster has already been restored since this snapshot was taken, use --bump-revision=2000000000 or more on every host
the restored data needs etcd 3.6 or later: releases before 3.6 do not check its storage version
then start etcd on all 3; etcdctl endpoint health --cluster --wait=2m
`,
    );
    const again = await restore(file, '--as=m', '--data-dir', dataDir, '--replace', '--bump-revision=0');
    expect(again.out.split('\n').slice(0, 2)).toEqual([
      'restored m of m from revision 6',
      expect.stringContaining(`the old data is in ${dataDir}.old-`),
    ]);
  });

  it.each([
    ['3.7.0', 'the restored data needs etcd 3.7 or later: etcd 3.6 refuses it'],
    ['3.5.0', undefined],
    [undefined, undefined],
  ])('a restore of a snapshot with the storage version %s says %j', async (version, note) => {
    const meta = { ...MEMBER.meta, storageVersion: Buffer.from(version ?? '') };
    const database = someHistory()
      .write('/db', { ...MEMBER, meta })
      .bytes('/db');
    const path = scratch.put(`${tool}-${version}.db`, withDigest(database));
    const { out } = await restore(path, '--as=m', `--data-dir=${path}.member`);
    const { err } = await restore(path, `--data-dir=${path}.plain`);
    expect([out, err].map((text) => /the restored data needs[^,\n]*/.exec(text)?.[0])).toEqual([note, note]);
  });

  itWith(LOCKS).each(['member', 'member/snap', 'member/wal', 'member/snap/db'])(
    'snapshot restore --as writes through the symbolic link %s, and refuses the link if its target is missing',
    async (name) => {
      const dataDir = scratch.path(`${tool}-link-${name.replaceAll('/', '-')}`);
      const replace = (...flags: string[]) => restore(file, '--as=m', '--data-dir', dataDir, '--replace', ...flags);
      await replace('--bump-revision=0');
      renameSync(join(dataDir, name), `${dataDir}.unmounted`);
      symlinkSync(`${dataDir}.real`, join(dataDir, name));
      expect(await replace()).toMatchObject({ code: 1, err: expect.stringContaining('which does not exist') });
      renameSync(`${dataDir}.unmounted`, `${dataDir}.real`);
      const run = await replace('-w', 'json');
      expect(run).toMatchObject({ code: 0, err: expect.not.stringContaining('Warning') });
      expect(readlinkSync(join(dataDir, name))).toBe(`${dataDir}.real`);
      const inspect = async (path: string) => (await runOffline('etcdutl', ['inspect', path])).out;
      expect(await inspect(dataDir)).toMatch(/will start.*revision 1000000006,/s);
      expect(await inspect(String(JSON.parse(run.out).moved_aside))).toMatch(/will start.*revision 6,/s);
    },
  );

  it('snapshot restore --as suggests a command to clear a directory that belongs to another member', async () => {
    const dataDir = scratch.path(`${tool} other's`);
    await restore(file, '--as=m', '--data-dir', dataDir);
    const asOther = () => restore(file, '--as=m2', '--data-dir', dataDir, '--replace', ...more);
    const { code, err } = await asOther();
    expect([code, err]).toEqual([1, expect.stringContaining('belongs to member m, not to m2')]);
    execSync(/: (mv .*)/.exec(err)?.[1] ?? 'false');
    expect(await asOther()).toMatchObject({ code: 0 });
  });

  it('a restore without membership flags lists the members that it drops, and suggests --as', async () => {
    const cluster = scratch.path(`${tool}-cluster`);
    await restore(file, '--as=m', '--data-dir', cluster, '--peer=m=https://10.0.0.1:2380', ...more);
    const dataDir = scratch.path(`${tool} guide's`);
    const plain = [join(cluster, 'member/snap/db'), '--skip-hash-check', '--data-dir'];
    const { code, out, err } = await restore(...plain, dataDir);
    expect({ code, out }).toEqual({ code: 0, out: '' });
    expect(err).toContain('snapshot: m (https://10.0.0.1:2380), m2 (https://10.0.0.2:2380), m3 (https://[fd00::3]');
    const [command = ''] = printedCommands(err);
    const again = await runOffline(tool, printedArguments(command.replace('--as NAME', '--as m2')));
    expect(again.out).toContain('restored m2 of m, m2, m3');
    const chosen = await restore(...plain, `${dataDir}2`, '--initial-cluster=default=http://localhost:2380');
    expect([chosen.code, chosen.err]).toEqual([0, expect.not.stringContaining('Warning')]);
  });

  it('snapshot restore --as says that members on one host cannot share a data directory', async () => {
    const run = await restore(
      file,
      '--as=m',
      '--data-dir',
      scratch.path(`${tool}-shared`),
      '--peer=m2=http://localhost:2381',
    );
    expect(run.out).toContain('# on localhost\nmembers on the same host need their own directories');
  });

  it('snapshot restore --as supports all output formats', async () => {
    const print = async (format: string) => {
      const run = await restore(file, '--as=m', '--data-dir', scratch.path(`${tool}-${format}`), '-w', format);
      expect(run).toMatchObject({ code: 0, err: '' });
      return run.out;
    };
    expect(JSON.parse(await print('json'))).toEqual({
      member: 'm',
      oldest_release: '3.6',
      members: [{ name: 'm', peer_urls: ['http://localhost:2380'] }],
      learners_left_out: [],
      revision: 6,
      revision_now: 1_000_000_006,
      cluster_id: expect.stringMatching(/^[0-9a-f]{8,16}$/),
      moved_aside: '',
    });
    expect(await print('yaml')).toContain('\nrevision_now: 1000000006\n');
    expect(await print('table')).toMatch(/│ +m │ +m │ +6 │ +1000000006 │/);
    expect(await print('fields')).toContain('"Members" : "m"\n"Revision" : 6\n');
    const refused = await restore(file, '--as=m', '--data-dir', scratch.path(`${tool}-protobuf`), '-w', 'protobuf');
    expect(refused).toMatchObject({ code: 4, out: '' });
    expect(scratch.names()).not.toContain(`${tool}-protobuf`);
  });

  it.each([
    [['--as=m', '--name=m'], '--as takes --name from the snapshot: give only one of them'],
    [
      ['--as=m', '--initial-cluster-token=x'],
      '--as takes --initial-cluster-token from the snapshot: give only one of them',
    ],
    [['--as='], '--as needs the name of a member'],
    [['--as=m', '--peer=m2'], '--peer has the form NAME=URL or NAME=, not "m2"'],
    [['--as=m', '--mark-compacted=false'], '--mark-compacted required if --revision-bump > 0'],
    [['--as=m', '--bump-revision=0', '--mark-compacted'], '--mark-compacted required if --revision-bump > 0'],
    [['--peer=m2=https://a:1'], '--peer needs --as'],
    [['--replace'], '--replace needs --as'],
  ])('snapshot restore %j exits with 128', async (flags, message) => {
    expect(await restore(file, ...flags)).toMatchObject({ code: 128, out: '', err: `Error: ${message}\n` });
  });

  it("snapshot restore --as lists the snapshot's members if the name is unknown", async () => {
    const { code, err } = await restore(file, '--as=m1', '--data-dir', scratch.path(`${tool}-m1`));
    expect(code).toBe(1);
    expect(err).toMatch(/^Error: the snapshot has no member "m1"; it has m\n {2}hint: --as takes one of these names/);
  });

  it('help recovery describes snapshot restore --as', async () => {
    const { code, out } = await runOffline(tool, ['help', 'recovery']);
    expect(code).toBe(0);
    expect(out).toContain(`     ${tool} snapshot restore now.db --as NAME --data-dir DATA-DIR --replace\n`);
    expect(out).not.toContain('/var/lib');
  });
});
