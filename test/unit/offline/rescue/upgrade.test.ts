import { describe, expect, it } from 'vitest';
import { assessInspected } from '../../../../src/cli/command-parts/upgrade/facts.ts';
import type { Inspection } from '../../../../src/offline/rescue/index.ts';
import { readStoredState } from '../../../../src/offline/rescue/index.ts';
import { customPathsOf } from '../../../../src/server/member/offline.ts';
import { updateFile } from '../../../../src/storage/bbolt/index.ts';
import { encodeMemberRecord } from '../../../../src/storage/schema/index.ts';
import { runCli, runOffline } from '../../../support/cli.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { DB, Log, put, WAL } from '../../../support/offline/rescue-fixture.ts';

const version = (ver: string) => ({ Method: 'PUT', Path: '/0/version', Val: ver });
const logOf35 = (): Log => new Log().addV2(version('3.5.0')).add(put('a'));

async function dataDir(log: Log): Promise<{ root: NodeRoot; path: string }> {
  const root = new NodeRoot({ [WAL]: log.commit().bytes(), [DB]: await log.database() });
  updateFile(root.at(DB), (buckets) => buckets.bucket('cluster')?.put('clusterVersion', Buffer.from('3.5.0')));
  return { root, path: root.at('/data') };
}

describe('readStoredState', () => {
  const read = async (log: Log) => {
    const files = log.commit().files();
    files.put(DB, await log.database());
    return { files, state: () => readStoredState(files, '/data', undefined) };
  };

  it('readStoredState lists an emptied v2 directory, but no hidden v2 keys', async () => {
    const log = logOf35();
    for (const Path of ['/1/dir/key', '/1/_hidden', '/1/gone']) log.addV2({ Method: 'PUT', Path });
    for (const Path of ['/1/dir/key', '/1/gone']) log.addV2({ Method: 'DELETE', Path });
    expect((await read(log)).state()).toMatchObject({
      v2Paths: { inSnapshot: [], afterLog: ['/1/dir'] },
      v2Methods: ['PUT', 'DELETE'],
      v2MemberRequests: 1,
    });
  });

  it('readStoredState reports a removed member that is still in the database, as happens after --force-new-cluster', async () => {
    const { files, state } = await read(new Log({ members: 2n }).remove(2n).add(put('a')));
    expect(state()).toMatchObject({ formerMembers: [], size: 1 });
    const record = encodeMemberRecord({ id: 2n, name: 'm2', peerUrls: [], clientUrls: [], isLearner: false });
    updateFile(DB, (root) => root.bucket('members')?.put('2', record), files);
    expect(state()).toMatchObject({ formerMembers: ['2 (m2)'] });
  });

  it('a member is not reported as a leftover if the database has simply not applied its removal yet', async () => {
    const log = new Log({ members: 2n });
    const { files, state } = await read(log);
    files.put(WAL, log.remove(2n).commit().bytes());
    expect(state()).toMatchObject({ formerMembers: [], size: 1 });
  });

  it('readStoredState returns an error for a damaged file', async () => {
    const { files, state } = await read(logOf35());
    files.put(DB, Buffer.alloc(0));
    expect(state()).toEqual({ error: 'invalid database: the file is empty' });
  });
});

it('customPathsOf finds empty directories and v2 users, but not the members or an empty list of roles', () => {
  const node = (Path: string, Children: object | null = {}) => ({ Path, Children });
  const Root = node('/', {
    0: node('/0', { members: node('/0/members') }),
    1: node('/1', { dir: node('/1/dir'), _hidden: node('/1/_hidden', null) }),
    2: node('/2', { roles: node('/2/roles'), users: node('/2/users', { root: node('/2/users/root', null) }) }),
  });
  expect(customPathsOf(Buffer.from(JSON.stringify({ Root })))).toEqual(['/1/dir', '/2/users/root']);
});

describe('etcdutl check v2store', () => {
  const check = (...flags: string[]) => runOffline('etcdutl', ['check', 'v2store', ...flags]);
  const out = 'No custom content found in v2store.\n';

  it('check v2store accepts the v2 requests that members log at startup, but fails for the v2 request that /health logs', async () => {
    const { root, path } = await dataDir(logOf35());
    expect(await check(`--data-dir=${path}`)).toMatchObject({ code: 0, out, err: '' });
    root.put(WAL.replace('/data/member', ''), logOf35().addV2({ Method: 'QGET' }).bytes());
    expect(await check(`--data-dir=${path}`, `--wal-dir=${root.at('wal')}`)).toMatchObject({
      code: 1,
      err: expect.stringMatching(/^Error: detected custom v2 content in WAL records\n/),
    });
  });

  it('check v2store fails without --data-dir, and reports a directory that has no log', async () => {
    const root = new NodeRoot({ '/member/wal/other': '' });
    expect(await check()).toMatchObject({ code: 1, err: expect.stringContaining('"data-dir" not set') });
    expect(await check(`--data-dir=${root.at('none')}`)).toMatchObject({ code: 1, out: '' });
    expect(await check(`--data-dir=${root.path}`)).toMatchObject({ code: 0, err: expect.stringContaining('nothing') });
  });
});

describe('inspect without --upgrade-to', () => {
  it('inspect says which etcd release it checked for, and lists the obstacles to the next release', async () => {
    const { root, path } = await dataDir(logOf35());
    const healthy = await runOffline('etcdutl', ['inspect', path]);
    expect(healthy.out).toContain('etcd will start (checked for etcd 3.5)\n');
    expect(healthy.out).not.toMatch(/obstacle|next:/);
    updateFile(root.at(DB), (buckets) => buckets.bucket('cluster')?.put('clusterVersion', Buffer.from('3.6.0')));
    const { code, out } = await runOffline('etcdutl', ['inspect', path]);
    expect([code, out]).toEqual([
      0,
      expect.stringContaining('obstacle to etcd 3.7: etcd 3.7.0 to 3.7.3 crash on the v2'),
    ]);
    const check = await runOffline('etcdutl', printedArguments(printedCommands(out)[0] ?? ''));
    expect([check.code, check.out]).toEqual([1, expect.stringContaining('(use 3.7.5 or later)')]);
    expect(check.out).not.toContain('obstacle to etcd');
    const { members } = JSON.parse((await runOffline('etcdutl', ['inspect', path, '-w', 'json'])).out);
    expect(members).toMatchObject([{ release: '3.6', nextRelease: { release: '3.7' }, needsRoot: false }]);
  });
});

describe('--upgrade-to', () => {
  it('inspect --upgrade-to prints the upgrade steps and the skipped checks, and fails without any definition', async () => {
    const { root, path } = await dataDir(logOf35());
    const { code, out } = await runOffline('etcdutl', ['inspect', path, '--upgrade-to=3.7.3']);
    expect(code).toBe(1);
    expect(out.replaceAll(path, 'DIR').split('\n\n')[1]).toMatchInlineSnapshot(`
      "next: 3.5 to 3.6 (use 3.6.18 or later)
        WARN  3.7.3 has a known data fault: a power loss after a defragmentation can bring back the old file, without later writes
              use 3.7.5 or later
        ?     DIR: not checked without its manifest or unit file: removed settings
              add --definition=FILE with the member's manifest, unit or configuration file
        skip  not checked: the patch releases and the health of the running members
              while they run: etcdctl doctor --upgrade-to=3.7.3
      then: 3.6 to 3.7 (use 3.7.5 or later)
        FAIL  DIR: etcd 3.7.0 to 3.7.3 crash on the v2 requests that etcd 3.5 and older wrote to the log at startup
              use 3.7.5 or later; or start it once with etcd 3.6 and --snapshot-count=1 until it is healthy, then undo that change
      it is unknown whether the step to 3.6 is safe
      "
    `);
    const definition = `--definition=${root.put('etcd.yml', 'name: m1\nlogger: zap\nenable-v2: true\n')}`;
    const table = await runOffline('etcdutl', ['inspect', path, '--upgrade-to=3.6', definition, '-w', 'table']);
    expect(table.out).toMatch(/warn .* etcd 3\.6 ignores enable-v2/);
    expect(table.code).toBe(0);
    expect(table.out).toContain('Once all members run 3.6, you can return only with `downgrade`, or a snapshot');
  });

  it('inspect --upgrade-to reports that it has checked the flags in the --definition file', async () => {
    const { root, path } = await dataDir(logOf35());
    const definition = `--definition=${root.put('etcd.yml', 'name: m1\nlogger: zap\n')}`;
    const { out } = await runOffline('etcdutl', ['inspect', path, '--upgrade-to=3.6', definition]);
    expect(out).toContain("etcd's flags (except for the upgrade)");
  });

  it('inspect --upgrade-to warns if the --definition file belongs to another member', async () => {
    const { root, path } = await dataDir(logOf35());
    const file = root.put('etcd.yml', 'name: m1\nlogger: zap\n');
    const warnings = (name: string): string[] =>
      assessInspected([{ dataDir: path, name, starts: 'yes' } as Inspection], [file], '3.6')
        .obstacles.filter(({ level }) => level === 'warn')
        .map(({ text }) => text);
    expect(warnings('m3')).toEqual([`has the data of m3, but ${file} defines m1`]);
    expect(warnings('m1')).toEqual([]);
  });

  it.each([
    [['--upgrade-to='], 'invalid --upgrade-to ""'],
    [['--upgrade-to=3.8'], 'must be one of 3.4, 3.5, 3.6, 3.7'],
    [['--definition=a'], '--definition requires --upgrade-to'],
    [['--upgrade-to=3.6', '--definition=a,b'], 'once for each data directory'],
  ])('inspect rejects the flags %j', async (flags, message) => {
    const { code, err } = await runOffline('etcdutl', ['inspect', 'dir', ...flags]);
    expect([code === 0, err]).toEqual([false, expect.stringContaining(message)]);
  });

  it('doctor --upgrade-to prints an unknown verdict if it reaches no member', async () => {
    const { out } = await runCli(['doctor', '--upgrade-to=3.6', '-w', 'json', '--endpoints=127.0.0.1:1'], undefined);
    expect(JSON.parse(out)).toMatchObject({ ok: false, upgrade: { from: null, verdict: 'unknown', steps: [] } });
  });
});
