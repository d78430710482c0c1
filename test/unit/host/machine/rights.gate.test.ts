/** Root must not open a file for a user who controls a process or definition and could not open that file. */
import { execFileSync } from 'node:child_process';
import { chmodSync, chownSync, lchownSync } from 'node:fs';
import { createServer } from 'node:net';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { upgradeRequest } from '../../../../src/cli/command-parts/upgrade/facts.ts';
import { findLocalMember } from '../../../../src/host/machine/member/local-member.ts';
import { asArgs, nodeLayouts } from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { connect, PKI, ports } from '../../../support/host/local-node.ts';
import { needs } from '../../../support/skipped.ts';

const USER = 64321;
const UNIT = '/etc/systemd/system/etcd.service';
const REFUSED = /user guest controls .+, and that user has no permission for this file/;
const PASSWORD_FILE = { ETCD_ROOT_PASSWORD_FILE: '/secret' };
const UNIT_WITH_PASSWORD =
  '[Service]\nUser=guest\nEnvironment=ETCD_DATA_DIR=/d ETCD_ROOT_PASSWORD_FILE=/secret\nExecStart=etcd';

beforeEach(({ skip }) => skip(process.geteuid?.() !== 0, 'only root can act for another user'));
needs('/proc');

/** A node with the user guest, and with a file that only root can read. */
function guestNode(files: Record<string, string> = {}): NodeRoot {
  const root = new NodeRoot({ '/etc/passwd': `guest:x:${USER}:${USER}::/:\n`, '/secret': 'hunter2', ...files });
  chmodSync(root.path, 0o755);
  chmodSync(root.at('/secret'), 0o600);
  return root;
}

function runAsGuest(root: NodeRoot, args: string[], env: Record<string, string> = {}, groups = ''): void {
  root.process(5, ['etcd', ...args], env);
  root.put('/proc/5/status', `Uid:\t${USER}\t0\t0\t0\nGid:\t${USER}\t0\t0\t0\nGroups:\t${groups}\n`);
}

async function expectRefusal(root: NodeRoot): Promise<void> {
  expect(await connect(root)).toMatchObject({ code: 1, config: undefined, err: expect.stringMatching(REFUSED) });
  expect(process.geteuid?.()).toBe(0);
}

const passwordOf = async (root: NodeRoot, env = {}) => (await connect(root, '--local', env)).config?.user?.password;

describe("for another user's process, root", () => {
  it("as root, --local reads the password file of another user's process only if that user can read the file", async () => {
    const root = guestNode();
    runAsGuest(root, [], PASSWORD_FILE);
    await expectRefusal(root);
    chownSync(root.at('/secret'), 0, 77);
    chmodSync(root.at('/secret'), 0o640);
    await expectRefusal(root);
    runAsGuest(root, [], PASSWORD_FILE, '77');
    expect(await passwordOf(root)).toBe('hunter2');
  });

  it("as root, --local does not read a process's configuration file if the process's user cannot enter its folder", async () => {
    const root = guestNode({ '/private/config': 'name: a' });
    chmodSync(root.at('/private'), 0o700);
    runAsGuest(root, ['--config-file=/private/config']);
    await expectRefusal(root);
  });

  it("as root, --local reads a file in a container only if the user of the container's process may read that file", async () => {
    const root = guestNode({ '/proc/5/root/secret': 'inner' });
    runAsGuest(root, [], PASSWORD_FILE);
    expect(await passwordOf(root)).toBe('inner');
    chmodSync(root.at('/proc/5/root/secret'), 0o600);
    await expectRefusal(root);
  });

  it("as root, --local does not send the member's certificates to another user's process that imitates the member", async () => {
    const root = guestNode();
    const { flags } = await nodeLayouts.kubeadm(root, ports);
    for (const name of ['healthcheck-client', 'server', 'peer']) chmodSync(root.at(`${PKI}/${name}.key`), 0o600);
    runAsGuest(root, asArgs({ ...flags, 'listen-client-urls': 'https://127.0.0.1:1' }));
    expect((await connect(root)).endpoint).toBe('https://127.0.0.1:12379');
    expect(await connect(root, '--local-member=5')).toMatchObject({
      config: undefined,
      err: expect.stringMatching(REFUSED),
    });
  });

  it("as root on k0s, --local uses the member's certificate, because etcd's user cannot read the API server's key", async () => {
    const root = guestNode();
    await nodeLayouts.k0s(root, ports);
    chownSync(root.at('/proc/710'), USER, USER);
    chmodSync(root.at('/var/lib/k0s/pki/apiserver-etcd-client.key'), 0o600);
    expect((await connect(root)).config?.tls?.certFile).toBe(root.at('/var/lib/k0s/pki/etcd/server.crt'));
  });

  it("as root on hardened RKE2, --local reads files that belong to etcd's user, although their folder is private", async () => {
    const root = guestNode();
    const { flags, source, cert = '' } = await nodeLayouts.rke2(root, ports);
    const named = Object.values(flags).filter((value) => value.startsWith('/'));
    for (const path of ['/proc/700', source, ...named]) chownSync(root.at(path), USER, USER);
    chmodSync(root.at('/var/lib/rancher/rke2/server'), 0o700);
    expect(await connect(root)).toMatchObject({
      config: { tls: { certFile: root.at(cert) } },
      err: expect.stringContaining('and process 700'),
    });
  });

  it("as root, --local does not connect to a socket that the etcd process's user has no access to", async () => {
    const root = guestNode();
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(root.at('/socket'), resolve));
    onTestFinished(() => void server.close());
    runAsGuest(root, ['--listen-client-urls=unix:///socket']);
    chmodSync(root.at('/socket'), 0o755);
    await expectRefusal(root);
    chownSync(root.at('/socket'), USER, USER);
    expect((await connect(root)).endpoint).toBe(`unix://${root.at('/socket')}`);
  });

  it("as root, --local does not read a data directory that the etcd process's user has no access to", () => {
    const root = guestNode({ '/d/member/snap/db': '' });
    chmodSync(root.at('/d/member/snap/db'), 0o600);
    runAsGuest(root, ['--data-dir=/d']);
    const local = findLocalMember({ env: {}, userId: 0 }, { root: root.path, member: '' });
    expect(upgradeRequest('3.6', local).local?.stored).toEqual({ error: expect.stringMatching(REFUSED) });
  });

  it("as root, --local does not hang if another user's process has a named pipe as its configuration file", async () => {
    const root = guestNode();
    execFileSync('mkfifo', [root.at('/pipe')]);
    runAsGuest(root, ['--config-file=/pipe']);
    expect((await connect(root)).err).toContain('not a regular file');
  });

  it("as root, --local uses the shell's ETCD_ROOT_PASSWORD only when it runs inside Bitnami's image", async () => {
    const root = guestNode();
    runAsGuest(root, [], { BITNAMI_APP_NAME: 'etcd' });
    expect(await passwordOf(root, { ETCD_ROOT_PASSWORD: 'pw' })).toBeUndefined();
    expect(await passwordOf(root, { ETCD_ROOT_PASSWORD: 'pw', BITNAMI_APP_NAME: 'etcd' })).toBe('pw');
  });
});

describe('for a definition, root', () => {
  it('as root, --local reads a private password file only if a root-owned unit refers to that file', async () => {
    const root = guestNode({ [UNIT]: UNIT_WITH_PASSWORD, '/other': 'x' });
    chmodSync(root.at('/other'), 0o600);
    runAsGuest(root, [], { ETCD_DATA_DIR: '/d', ...PASSWORD_FILE });
    expect(await passwordOf(root)).toBe('hunter2');
    runAsGuest(root, [], { ETCD_DATA_DIR: '/d', ETCD_ROOT_PASSWORD_FILE: '/other' });
    await expectRefusal(root);
  });

  it.each([
    ['owns', USER, 0o644],
    ['can write, through a group,', 0, 0o664],
  ])(
    'as root, --local does not read a private password file if another user %s the environment file that names it',
    async (_how, owner, mode) => {
      const root = guestNode({
        [UNIT]: '[Service]\nEnvironmentFile=/env\nExecStart=etcd',
        '/env': 'ETCD_ROOT_PASSWORD_FILE=/secret',
      });
      expect(await passwordOf(root)).toBe('hunter2');
      chownSync(root.at('/env'), owner, USER);
      chmodSync(root.at('/env'), mode);
      await expectRefusal(root);
    },
  );

  it('as root, --local does not read a root-only environment file for a unit that another user owns', async () => {
    const root = guestNode({ [UNIT]: '[Service]\nEnvironmentFile=/secret\nExecStart=etcd' });
    chownSync(root.at(UNIT), USER, USER);
    await expectRefusal(root);
  });

  it("as root, --local does not follow a user's symbolic link to a file that the user cannot read", async () => {
    const root = guestNode({ [UNIT]: UNIT_WITH_PASSWORD.replace('/secret', '/home/link') });
    root.link('/home/link', '../secret');
    expect(await passwordOf(root)).toBe('hunter2');
    lchownSync(root.at('/home/link'), USER, USER);
    await expectRefusal(root);
  });
});
