/** The server's startup and shutdown, as seen by service managers, load balancers and other members. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { Channel } from '../../../../src/protocol/grpc/index.ts';
import { kv } from '../../../../src/protocol/wire/services/kv.ts';
import { watch } from '../../../../src/protocol/wire/services/watch.ts';
import { OwnCluster } from '../../../support/servers/own-cluster.ts';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { lastingPorts, portOf } from '../../../support/servers/ports.ts';
import { shellQuote } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { eventually, until } from '../../../support/until.ts';
import { builtFile, onNode } from '../../package/standalone/file.ts';

const builds: readonly (readonly [string, readonly [string, ...string[]] | undefined])[] = [
  ['Node', undefined],
  ['the standalone file', [builtFile('etcd')]],
];

const hasPython = spawnSync('python3', ['--version']).status === 0;
if (!hasPython) console.warn('SKIPPED: there is no python3 to read a datagram socket, which Node cannot');

function hasSysAdmin(): boolean {
  const [, capabilities = '0'] = /^CapEff:\s*(\w+)$/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return ((BigInt(`0x${capabilities}`) >> 21n) & 1n) === 1n;
}

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

const scratch = (): string => temporaryFolder('life-');

const url = (port: number): string => `http://127.0.0.1:${port}`;

interface Ports {
  readonly client: number;
  readonly peer: number;
}

const flagsOf = (dataDir: string, { client, peer }: Ports): string[] => [
  '--name=a',
  `--data-dir=${dataDir}`,
  `--listen-client-urls=${url(client)}`,
  `--advertise-client-urls=${url(client)}`,
  `--listen-peer-urls=${url(peer)}`,
  `--initial-advertise-peer-urls=${url(peer)}`,
  `--initial-cluster=a=${url(peer)}`,
];

function start(
  flags: readonly string[],
  env = {},
  command: readonly [string, ...string[]] = [process.execPath, onNode('etcd')],
): OwnEtcd {
  const etcd = new OwnEtcd(flags, env, command);
  cleanups.push(() => etcd.stop('SIGKILL'));
  return etcd;
}

async function takenPort(): Promise<number> {
  const server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  cleanups.push(() => server.close());
  return portOf(server);
}

const statusOf = async (address: string): Promise<number> => (await fetch(address)).status;

/** A script that reads one datagram from a unix socket, and prints it with the sender's process ID. */
const READER = `
import socket, struct, sys
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
s.bind(sys.argv[1].replace('@', chr(0)))
print('bound', flush=True)
data, extra, _, _ = s.recvmsg(4096, 1024)
print(data.decode(), struct.unpack('iii', extra[0][2])[0], flush=True)
`;

describe.each(builds)('a server on %s', (_, command) => {
  it.each(['client', 'peer', 'metrics'] as const)(
    'a server leaves no files behind if it cannot start because its port for %s is in use',
    async (kind) => {
      const folder = scratch();
      const [client = 0, peer = 0] = await lastingPorts(2);
      const taken = await takenPort();
      const ports = { client, peer, ...(kind !== 'metrics' && { [kind]: taken }) };
      const metrics = kind === 'metrics' ? [`--listen-metrics-urls=${url(taken)}`] : [];
      const etcd = start([...flagsOf(join(folder, 'data'), ports), ...metrics], {}, command);
      expect(await etcd.ended).toEqual({ code: 1, signal: null });
      expect(etcd.log).toContain(`127.0.0.1:${taken}`);
      expect(existsSync(join(folder, 'data'))).toBe(false);
    },
  );

  it.skipIf(!hasPython).each(['a path', 'an abstract name'])(
    'the server process itself sends READY=1 to a systemd notify socket at %s',
    async (kind) => {
      const folder = scratch();
      const address = kind === 'a path' ? join(folder, 'notify') : `@life-${process.pid}-${Date.now()}`;
      const reader = spawn('python3', ['-c', READER, address], { stdio: ['ignore', 'pipe', 'inherit'] });
      cleanups.push(() => reader.kill('SIGKILL'));
      let heard = '';
      reader.stdout.setEncoding('utf8').on('data', (text: string) => void (heard += text));
      await once(reader.stdout, 'data');
      const [client = 0, peer = 0] = await lastingPorts(2);
      const etcd = start(flagsOf(join(folder, 'data'), { client, peer }), { NOTIFY_SOCKET: address }, command);
      await once(reader, 'close');
      const [, state, pid] = heard.split(/\s+/);
      // Node needs systemd-notify, which may send in the server's name only with CAP_SYS_ADMIN.
      const isOwnPid = command !== undefined || hasSysAdmin();
      expect([state, Number(pid) === etcd.pid]).toEqual(['READY=1', isOwnPid]);
      if (!isOwnPid) await etcd.says('Set NotifyAccess=all');
      expect(etcd.log).toContain('ready to serve client requests');
    },
  );

  it('a starting server answers health probes at once, and serves clients once it has a quorum', async () => {
    const [metrics = 0] = await lastingPorts(1);
    const cluster = await OwnCluster.plan({ size: 2 });
    cleanups.push(() => cluster.end());
    const [a, b] = cluster.places;
    if (a === undefined || b === undefined) throw new Error('there are two');
    cluster.start(a, { ETCD_LISTEN_METRICS_URLS: url(metrics) }, command);
    await cluster.process(a).says('starting an etcd server');
    const status = (path: string): Promise<number> => statusOf(url(metrics) + path);
    await eventually(() => status('/livez')); // It may not have bound its ports yet.
    // etcd 3.7.1 answers the same in this situation.
    expect(await status('/livez')).toBe(200);
    expect(await status('/health?serializable=true')).toBe(200);
    expect(await status('/health')).toBe(503);
    expect(await status('/metrics')).toBe(200);
    // Client requests wait until there is a quorum.
    const channel = cluster.channel(a);
    cleanups.push(() => channel.close());
    const put = channel.unary(kv.put, { key: Buffer.from('k'), value: Buffer.from('v') });
    const health = statusOf(`${url(a.client)}/health`);
    cluster.start(b, {}, command);
    await cluster.ready();
    expect(await put).toMatchObject({ header: { revision: 2n } });
    expect(await health).toBe(200);
    expect(await status('/readyz')).toBe(200);
  });

  it('on a signal, the server answers pending requests and then terminates by that signal', async () => {
    const folder = scratch();
    const [client = 0, peer = 0] = await lastingPorts(2);
    const etcd = start(flagsOf(folder, { client, peer }), {}, command);
    await etcd.says('ready to serve client requests');
    const channel = new Channel({ kind: 'tcp', host: '127.0.0.1', port: client });
    cleanups.push(() => channel.close());
    const watching = channel.open(watch.watch);
    await watching.write({ create_request: { key: Buffer.from('k') } });
    // Keep many requests in flight until the signal is sent.
    const load = { isEnding: false, answered: 0 };
    const errors: unknown[] = [];
    const ask = async (): Promise<void> => {
      while (!load.isEnding && errors.length === 0) {
        await channel.unary(kv.put, { key: Buffer.from('k'), value: Buffer.alloc(1_000) }).then(
          () => (load.answered += 1),
          (error: unknown) => errors.push(error),
        );
      }
    };
    const askers = Array.from({ length: 20 }, ask);
    cleanups.push(() => (load.isEnding = true));
    await until(() => load.answered >= 200 || errors.length > 0);
    const ended = etcd.stop();
    load.isEnding = true;
    await Promise.all(askers);
    expect(errors).toEqual([]);
    expect(await ended).toEqual({ code: null, signal: 'SIGTERM' });
  });
});

describe('a server on Node', () => {
  const notified = async (env: Readonly<Record<string, string>>): Promise<string> => {
    const [client = 0, peer = 0] = await lastingPorts(2);
    const etcd = start(flagsOf(join(scratch(), 'data'), { client, peer }), { NOTIFY_SOCKET: '/nowhere', ...env });
    await etcd.says('notified init daemon').catch(() => undefined);
    return etcd.log;
  };

  it('on Node, the server reports that systemd-notify is missing', async () => {
    const [client = 0, peer = 0] = await lastingPorts(2);
    const env = { PATH: '/nowhere', NOTIFY_SOCKET: '/nowhere' };
    const etcd = start(flagsOf(join(scratch(), 'data'), { client, peer }), env);
    await etcd.says('failed to notify systemd for readiness');
    expect(etcd.log).toContain('there is no systemd-notify on PATH');
  });

  it('on Node, the server calls systemd-notify only to report that it is ready', async () => {
    const folder = scratch();
    const tool = join(folder, 'systemd-notify');
    writeFileSync(tool, `#!/bin/sh\necho "$NOTIFY_SOCKET $*" > ${shellQuote(folder)}/said\n`);
    chmodSync(tool, 0o755);
    expect(await notified({ PATH: folder })).toContain('successfully notified init daemon');
    expect(readFileSync(join(folder, 'said'), 'utf8')).toBe('/nowhere READY=1\n');
  });

  it('the server also notifies systemd when it runs as a gateway', async () => {
    const folder = scratch();
    const tool = join(folder, 'systemd-notify');
    writeFileSync(tool, `#!/bin/sh\necho "$*" > ${shellQuote(folder)}/said\n`);
    chmodSync(tool, 0o755);
    const flags = ['gateway', 'start', '--listen-addr=127.0.0.1:0', '--endpoints=127.0.0.1:1'];
    await start(flags, { PATH: folder, NOTIFY_SOCKET: '/nowhere' }).says('ready to proxy client requests');
    expect(readFileSync(join(folder, 'said'), 'utf8')).toBe('READY=1\n');
  });
});

describe('--unsafe-no-fsync', () => {
  it('with --unsafe-no-fsync, no write is lost if only the process dies', async () => {
    const cluster = await OwnCluster.started({ size: 1, flags: ['--unsafe-no-fsync'] });
    cleanups.push(() => cluster.end());
    const [member] = cluster.places;
    if (member === undefined) throw new Error('no member');
    const write = cluster.channel(member);
    for (const key of ['a', 'b', 'c']) await write.unary(kv.put, { key: Buffer.from(key), value: Buffer.from('1') });
    write.close();
    await cluster.kill(member);
    cluster.start(member);
    await cluster.ready();
    const read = cluster.channel(member);
    const { count } = await read.unary(kv.range, { key: Buffer.from('a'), range_end: Buffer.from('d') });
    read.close();
    expect(count).toBe(3n);
  });
});
