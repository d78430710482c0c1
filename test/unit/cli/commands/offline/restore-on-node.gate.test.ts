// @also mutation
import { execSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../../src/base/files/node-files.ts';
import { memberStoreJson } from '../../../../../src/offline/snapshot/member-store.ts';
import { v2Node } from '../../../../../src/storage/schema/index.ts';
import { writeSnapFile } from '../../../../../src/storage/wal/index.ts';
import { runOffline } from '../../../../support/cli.ts';
import type { FakeIoOptions } from '../../../../support/fakes/fake-io.ts';
import { DEBIAN_UNIT, manifest } from '../../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../../support/host/node-root.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { databaseOf, someHistory, withDigest } from '../../../../support/offline/scratch.ts';

const MANIFESTS = '/etc/kubernetes/manifests';

/** The sample snapshot has one member, m. */
const unit = (flags: string) => ({
  '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd --name=m ${flags}\n`,
});
const pod = (dataDir: string, mounts: Record<string, string>) => ({
  [`${MANIFESTS}/etcd.yaml`]: manifest(
    'etcd',
    [{ name: 'etcd', command: ['etcd', '--name=m', `--data-dir=${dataDir}`] }],
    mounts,
  ),
  [`${MANIFESTS}/kube-apiserver.yaml`]: manifest('kube-apiserver', []),
});
const movedVolume = pod('/var/lib/etcd', { '/var/lib/etcd': '/mnt/etcd' });

function nodeWith(files: Record<string, string>, options: FakeIoOptions = {}) {
  const root = new NodeRoot(files);
  const file = root.put('/now.db', Buffer.from(withDigest(databaseOf(someHistory()))));
  const env = { ETCDCTL_LOCAL_ROOT: root.path, ...options.env };
  const run = (argv: string[], tool: 'etcdctl' | 'etcdutl' = 'etcdutl') =>
    runOffline(tool, argv, { userId: 0, ...options, env });
  const restore = (dataDir: string, ...flags: string[]) =>
    run(['snapshot', 'restore', file, `--data-dir=${root.at(dataDir)}`, ...flags]);
  return { root, file, run, restore };
}

describe('a restore on a node', () => {
  it.each([
    [
      "the parent of etcd's directory",
      unit('--data-dir=/var/lib/etcd/default'),
      '/var/lib/etcd',
      '/var/lib/etcd/default/member',
    ],
    ['another directory', unit('--data-dir=/var/lib/etcd'), '/var/lib/etcd-new', '/var/lib/etcd/member'],
    ["the container's path of a volume", movedVolume, '/var/lib/etcd', '/mnt/etcd/member'],
    ["etcd's directory without its --wal-dir", unit('--data-dir=/data --wal-dir=/wal'), '/data', '/wal'],
  ])('restore --as refuses %s, and its hint restores where etcd reads', async (_, files, target, read) => {
    const { root, run, restore } = nodeWith(files);
    const { code, out, err } = await restore(target, '--as=m', '--replace');
    expect({ code, out, err }).toEqual({ code: 1, out: '', err: expect.stringContaining('would not read') });
    expect(existsSync(root.at(target))).toBe(false);
    expect(await run(printedArguments(printedCommands(err)[0] ?? ''))).toMatchObject({ code: 0, err: '' });
    expect(existsSync(root.at(read))).toBe(true);
  });

  it.each([
    ['data directory', ['--data-dir=/elsewhere'], 1],
    ['log directory', ['--data-dir=/data', '--wal-dir=/wal'], 1],
    ['snapshot count', ['--data-dir=/data', '--snapshot-count=5'], 0],
  ])('if the running etcd has another %s than its unit (%j), restore --as exits with %i', async (_, flags, code) => {
    const { root, restore, run } = nodeWith(unit('--data-dir=/data'));
    root.process(7, ['etcd', '--name=m', ...flags]);
    root.put('/proc/7/cgroup', '0::/system.slice/etcd.service\n');
    const restored = await restore('/data', '--as=m');
    expect([restored.code, existsSync(root.at('/data'))]).toEqual([code, code === 0]);
    expect(restored.err.includes('cannot tell which directory')).toBe(code === 1);
    expect((await run(['help', 'recovery'])).out.includes('Warning: etcd runs with')).toBe(code === 1);
  });

  it("a restore into another directory warns about the v2 keys of the node's member", async () => {
    const { root, restore } = nodeWith({ ...unit('--data-dir=/data'), '/data/member/snap/db': '' });
    const member = { id: 1n, name: 'm', peerUrls: ['http://localhost:2380'], clientUrls: [], isLearner: false };
    const store = JSON.parse(memberStoreJson([member]));
    store.Root.Children[1] = v2Node('/1', 0, '', { flannel: v2Node('/1/flannel', 1, 'v', null) });
    const confState = { voters: [1n], learners: [], voters_outgoing: [], learners_next: [] };
    const data = Buffer.from(JSON.stringify(store));
    writeSnapFile(nodeFiles, root.at('/data/member/snap'), { index: 5n, term: 1n, confState, data });
    expect(await restore('/new')).toMatchObject({
      code: 0,
      err: expect.stringContaining('has keys of the v2 API: 1, such as "/flannel"'),
    });
  });

  it("a restore goes on with a warning if it cannot read the old member's v2 keys", async () => {
    const segment = '/data/member/wal/0000000000000000-0000000000000000.wal';
    const { restore } = nodeWith({ ...unit('--data-dir=/data'), [`${segment}/is-a-directory`]: '' });
    expect(await restore('/new')).toMatchObject({
      code: 0,
      err: expect.stringMatching(/could not check the member in .* for keys of the v2 API/),
    });
  });

  it('restore --as refuses a --wal-dir that etcd does not have', async () => {
    const { root, restore } = nodeWith(unit('--data-dir=/data'));
    const { code, err } = await restore('/data', '--as=m', `--wal-dir=${root.at('/wal')}`);
    expect([code, err]).toEqual([1, expect.stringContaining(`its log is in ${root.at('/data/member/wal')}`)]);
  });

  it("restore --as refuses the manifest's --data-dir if no volume covers it", async () => {
    const { restore } = nodeWith(pod('/var/lib/etcd-new', { '/var/lib/etcd': '/var/lib/etcd' }));
    const { code, err } = await restore('/var/lib/etcd-new', '--as=m');
    expect([code, err]).toEqual([1, expect.stringContaining('no hostPath volume for /var/lib/etcd-new')]);
  });

  it.each([
    ['y\n', 0],
    ['\n', 1],
  ])('on a terminal, restore --as asks before it writes where etcd does not read (answer %j)', async (stdin, code) => {
    const { root, restore } = nodeWith(unit('--data-dir=/data'), { tty: true, stdin });
    expect(await restore('/other', '--as=m')).toMatchObject({ code, err: expect.stringContaining('Restore anyway?') });
    expect(existsSync(root.at('/other/member'))).toBe(code === 0);
  });

  it.each(['etcdctl', 'etcdutl'] as const)(
    '%s restores anywhere with --yes, and names the setting to change',
    async (tool) => {
      const { root, file, run } = nodeWith(unit('--data-dir=/data'));
      const { code, out } = await run(
        ['snapshot', 'restore', file, '--as=m', `--data-dir=${root.at('/other')}`, '--yes'],
        tool,
      );
      expect([code, out]).toEqual([
        0,
        expect.stringContaining('etcd does not read these files yet: change --data-dir to'),
      ]);
    },
  );

  it("Go's plain restore only warns on stderr", async () => {
    const { root, restore } = nodeWith(movedVolume);
    const warning = `Warning: this node's etcd would not read ${root.at('/var/lib/etcd')}`;
    expect(await restore('/var/lib/etcd')).toMatchObject({ code: 0, out: '', err: expect.stringContaining(warning) });
    expect((await restore('/mnt/etcd')).err).not.toContain('would not read');
  });

  it("restore --as only warns about a directory for another host's member, and does not tell to start this node's etcd", async () => {
    const { restore } = nodeWith(unit('--data-dir=/data'));
    const { code, out, err } = await restore('/for-m2', '--as=m2', '--peer=m2=http://127.0.0.2:2380');
    expect([code, err]).toEqual([0, expect.stringContaining('would not read')]);
    expect(out).not.toMatch(/systemctl|--local/);
  });

  it("an ordinary user who restores another host's member needs sudo only for this node's member", async () => {
    const { restore } = nodeWith(unit('--data-dir=/data'), { userId: 4321 });
    const { out, err } = await restore('/for-m2', '--as=m2', '--peer=m2=http://127.0.0.2:2380');
    expect(err).toContain("to restore this node's member: sudo etcdutl snapshot restore");
    expect(out).not.toContain('sudo');
  });

  it("restore --as accepts a symbolic link to etcd's directory, and the directory of a second member", async () => {
    const events = {
      '/etc/systemd/system/etcd-events.service': '[Service]\nExecStart=/usr/bin/etcd --data-dir=/events\n',
    };
    const { root, restore } = nodeWith({ ...unit('--data-dir=/disk/data'), ...events, '/disk/file': '' });
    root.link('/link', root.at('/disk'));
    expect(await restore('/link/data', '--as=m')).toMatchObject({ code: 0, err: '' });
    const { out, err } = await restore('/events', '--as=m');
    expect(err).toBe('');
    expect(out).toMatch(/start --no-block etcd-events\.service\n.*--local-member=systemd-events/);
  });

  it('an unused package objects only to a restore beside its directory', async () => {
    const { restore } = nodeWith({ '/usr/lib/systemd/system/etcd.service': DEBIAN_UNIT });
    expect(await restore('/scratch', '--as=m')).toMatchObject({ code: 0, err: '' });
    expect(await restore('/var/lib/etcd', '--as=m')).toMatchObject({ code: 1 });
  });

  it("a broken manifest does not prevent a restore, which says that etcd's directory was not verified", async () => {
    const { restore } = nodeWith({ [`${MANIFESTS}/etcd.yaml`]: 'a: [' });
    expect(await restore('/data', '--as=m')).toMatchObject({
      code: 0,
      out: expect.stringMatching(/could not be verified[^]*--local/),
    });
  });

  it("a manifest that the commands of help recovery have moved away still shows etcd's directory", async () => {
    const { root, run, restore } = nodeWith(movedVolume);
    const help = (await run(['help', 'recovery'])).out;
    expect(help).toContain(`restore now.db --as m --data-dir '${root.at('/mnt/etcd')}' --replace`);
    const stop = help.slice(help.indexOf('\n2. '), help.indexOf('\n3. ')).match(/^ {5}.*/gm) ?? [];
    // No member runs here, and the tests have no etcdctl on PATH.
    execSync(stop.filter((line) => !line.includes('etcdctl ')).join('\n'));
    expect(existsSync(root.at(`${MANIFESTS}/etcd.yaml`))).toBe(false);
    expect(await restore('/var/lib/etcd', '--as=m')).toMatchObject({ code: 1 });
    const { out } = await restore('/mnt/etcd', '--as=m');
    expect(out).toMatch(
      /mv '.+stopped\/etcd\.yaml' .*\n.*endpoint health.*--local[^]*mv '.+stopped\/kube-apiserver\.yaml/,
    );
  });

  it('the start commands never overwrite a manifest with the copy of an earlier restore', async () => {
    const { root, restore } = nodeWith({ ...movedVolume, [`${MANIFESTS}.stopped/kube-apiserver.yaml`]: '' });
    expect((await restore('/mnt/etcd', '--as=m', '--replace')).out).not.toContain('mv ');
    rmSync(root.at(`${MANIFESTS}/kube-apiserver.yaml`));
    expect((await restore('/mnt/etcd', '--as=m', '--replace')).out).toContain('mv ');
  });

  it('the health check after a restore repeats the connection flags of the command line, without the password', async () => {
    const { root, file, run } = nodeWith({});
    const flags = [
      '--as=m',
      `--data-dir=${root.at('/data')}`,
      '--endpoints=https://127.0.0.2:2379',
      '--user=root:secret',
    ];
    const { out } = await run(['snapshot', 'restore', file, ...flags], 'etcdctl');
    expect(out).toContain('endpoint health --cluster --wait=2m --only-endpoints=https://127.0.0.2:2379 --user=root\n');
  });

  const sudo = {
    SUDO_UID: '4321',
    SUDO_HOME: '/home/a',
    HOME: '/root',
    SUDO_COMMAND: '/usr/bin/etcdutl help recovery',
  };
  it.each([
    ['root', {}, ''],
    ['an ordinary user', { userId: 4321 }, 'sudo '],
    ['a user of sudo', { env: sudo }, 'sudo '],
    ['a user of sudo -E', { env: { ...sudo, HOME: '/home/a' } }, 'sudo -E '],
    ['root in a shell of sudo', { env: { ...sudo, SUDO_COMMAND: '/bin/bash' } }, ''],
  ])('help recovery gives %s commands with the rights that they need', async (_, options, prefix) => {
    const { out } = await nodeWith(unit('--data-dir=/data'), options).run(['help', 'recovery']);
    const prefixes = [...out.matchAll(/^ {5}(.*?)(?:etcd[cu]tl|chroot) /gm)].map(([, found]) => found);
    expect(prefixes).toEqual(Array.from({ length: 12 }, () => prefix));
  });
});
