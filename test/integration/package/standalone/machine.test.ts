/** The two runtimes have their own code for sockets and addresses, and `doctor --local` must get the same evidence from both. */
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { run } from '../../../support/processes/run.ts';
import { builtFile, onNode } from './file.ts';

const OWN_NAMESPACES = ['-rmnpf', '--mount-proc'];
const SET_UP = 'ip link set lo up && ip address add 192.0.2.10/32 dev lo && mount --rbind /proc proc';
const canIsolate = spawnSync('unshare', [...OWN_NAMESPACES, 'ip', 'link', 'set', 'lo', 'up']).status === 0;

/** Listens at a host, and runs the other arguments as a command meanwhile. */
const LISTENER = `const [host, program, ...args] = process.argv.slice(1);
  require('net').createServer((socket) => socket.destroy()).listen({ host, port: 2379 }, () =>
    require('child_process').spawn(program, args, { stdio: 'inherit' }).on('exit', () => process.exit()));`;

/** Examines a stopped member that would listen at `address`, while another program listens at `rival`. */
async function examine(etcdctl: string, address: string, rival: string) {
  const urls = `--listen-client-urls=http://${address}:2379 --advertise-client-urls=http://localhost:2379`;
  const root = new NodeRoot({
    '/etc/systemd/system/etcd.service': `[Service]\nExecStart=/usr/bin/etcd --data-dir=/data ${urls}\n`,
    '/proc/mount-point': '',
  });
  const doctor = [
    etcdctl,
    'doctor',
    '--local',
    `--local-root=${root.path}`,
    '--only=node',
    '--command-timeout=300ms',
    '-w=json',
  ];
  const { stdout, stderr } = await run({
    argv: [
      'unshare',
      ...OWN_NAMESPACES,
      'sh',
      '-c',
      `${SET_UP} && exec "$@"`,
      'sh',
      process.execPath,
      '-e',
      LISTENER,
      rival,
      ...doctor,
    ],
    cwd: root.path,
    env: { PATH: process.env['PATH'] },
  });
  expect(String(stdout), String(stderr)).not.toBe('');
  const { checks, evidence } = JSON.parse(String(stdout));
  return { codes: checks.map(({ code }: { code: string }) => code), port: evidence[0].ports[0] };
}

describe.for([
  ['the Node build', () => onNode('etcdctl')],
  ['the standalone file', builtFile],
] as const)('%s', ([, etcdctl]) => {
  it.for([
    ['127.0.0.1', '::', '::'],
    ['192.0.2.10', '0.0.0.0', '0.0.0.0'],
    ['[::1]', '::1', '::1'],
    ['127.0.0.1', '::ffff:127.0.0.1', '127.0.0.1'],
  ] as const)(
    'doctor names the process that keeps etcd from %s by listening at %s',
    async ([address, rival, host], { skip }) => {
      skip(!canIsolate, 'needs the right to create namespaces');
      expect(await examine(etcdctl(), address, rival)).toMatchObject({
        codes: expect.arrayContaining(['port-in-use']),
        port: { port: 2379, holder: 'other', host, pid: 1 },
      });
    },
  );

  it('doctor finds that the node lacks an address', async ({ skip }) => {
    skip(!canIsolate, 'needs the right to create namespaces');
    const { codes } = await examine(etcdctl(), '192.0.2.11', '127.0.0.1');
    expect(codes).toContain('address-not-on-node');
    expect(codes).not.toContain('port-in-use');
  });
});
