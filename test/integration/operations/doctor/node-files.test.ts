// @also standalone
/** Tests `doctor --local` for a stopped member, with real file systems and real file owners. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { shellQuote } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';

/** Returns a node whose unit starts etcd as the given user, and the shell command that examines it. */
async function stoppedNode(user: string): Promise<{ root: NodeRoot; doctor: string }> {
  const [client, peer] = (await lastingPorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const urls = `--listen-client-urls=${client} --advertise-client-urls=${client} --listen-peer-urls=${peer} --initial-advertise-peer-urls=${peer}`;
  const root = new NodeRoot({
    '/etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
    '/etc/systemd/system/etcd.service': `[Service]\nUser=${user}\nExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd ${urls}\n`,
  });
  mkdirSync(root.at('/var/lib'), { recursive: true, mode: 0o755 });
  const flags = [`--local-root=${root.path}`, '--only=node', '--command-timeout=300ms', '-w=json'];
  return { root, doctor: [subject('etcdctl'), '--local', 'doctor', ...flags].map(shellQuote).join(' ') };
}

const firstFixes = (stdout: Buffer): string[] =>
  [...String(stdout).matchAll(/"first_fix":("(?:[^"\\]|\\.)*")/g)].map(([, text = '']) => String(JSON.parse(text)));

it('doctor reports an old copy of the data directory that fills the disk, until the copy is moved away', async ({
  skip,
}) => {
  if (spawnSync('unshare', ['-rm', 'true']).status !== 0) skip('this user cannot create a mount namespace');
  const { root, doctor } = await stoppedNode('root');
  const script = `mount -t tmpfs -o size=80m none var/lib && mkdir -p var/lib/etcd var/lib/etcd.old-20261201T000000Z/member/snap &&
    head -c 30000000 /dev/zero > var/lib/etcd.old-20261201T000000Z/member/snap/db
    ${doctor}; mv var/lib/etcd.old-20261201T000000Z .; ${doctor}`;
  const { stdout } = spawnSync('unshare', ['-rm', 'sh', '-c', script], { cwd: root.path });
  const [full, cured] = firstFixes(stdout);
  expect(full).toContain(
    `(30 MB) to another file system with \`mv '${root.at('/var/lib/etcd.old-20261201T000000Z')}' FOLDER\``,
  );
  expect(cured).toContain('systemctl start etcd.service');
});

it.for([
  ['belongs to root', true],
  ['is missing in a folder of root', false],
] as const)(
  "doctor's first suggested command lets etcd write to a data directory that %s",
  async ([, exists], { skip }) => {
    if (process.getuid?.() !== 0) skip('only root can give files to another user');
    const { root, doctor } = await stoppedNode('65534');
    chmodSync(root.path, 0o755);
    if (exists) mkdirSync(root.at('/var/lib/etcd/member'), { recursive: true, mode: 0o700 });
    const examine = (): string => firstFixes(spawnSync('sh', ['-c', doctor]).stdout)[0] ?? '';
    const canWrite = (): boolean => spawnSync('test', ['-w', root.at('/var/lib/etcd')], { uid: 65534 }).status === 0;
    const fix = examine();
    const [, command = ''] = fix.split('`');
    expect([canWrite(), spawnSync('sh', ['-c', command]).status, canWrite()], fix).toEqual([false, 0, true]);
    expect(examine()).toContain('systemctl start etcd.service');
  },
);
