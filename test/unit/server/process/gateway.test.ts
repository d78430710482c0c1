import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import type { LogEvent } from '../../../../src/base/index.ts';
import { runGateway } from '../../../../src/server/process/gateway/command.ts';
import { discoverEndpoints } from '../../../../src/server/process/gateway/discover.ts';
import { type Endpoint, Endpoints } from '../../../../src/server/process/gateway/endpoints.ts';
import { parseGatewayFlags } from '../../../../src/server/process/gateway/flags.ts';

const servers: Server[] = [];
const sockets: Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
  for (const server of servers.splice(0)) server.close();
});

const portOf = (server: Server): number => {
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
};

/** Starts a server that answers each connection with its name and the data that it receives. */
async function member(name: string): Promise<Server> {
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => {});
    socket.write(name);
    socket.pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  servers.push(server);
  return server;
}

async function run(...args: string[]) {
  const log: LogEvent[] = [];
  let stdout = '';
  let stderr = '';
  const result = await runGateway(args, {
    log: (event) => log.push(event),
    stdout: (text) => (stdout += text),
    stderr: (text) => (stderr += text),
  });
  if (typeof result !== 'number') servers.push(result);
  return { result, log, stdout, stderr };
}

/** Sends text through the gateway and reads the reply until it has the given length. */
async function talk(port: number, text: string, length: number): Promise<string> {
  const socket = connect(port, '127.0.0.1').setEncoding('utf8');
  sockets.push(socket);
  socket.write(text);
  let heard = '';
  socket.on('data', (chunk: string) => {
    heard += chunk;
    if (heard.length >= length) socket.destroy();
  });
  // A connection that no endpoint accepts is reset.
  socket.on('error', () => {});
  await new Promise((resolve) => socket.once('close', resolve));
  return heard;
}

describe('etcd gateway', () => {
  it('etcd gateway accepts flags before the word start, with the value after = or in the next argument', async () => {
    const endpoint = `127.0.0.1:${portOf(await member('a'))}`;
    const { result } = await run('--endpoints', endpoint, '--listen-addr=127.0.0.1:0', 'start', '--retry-delay=1s');
    if (typeof result === 'number') throw new Error(`the gateway ended with ${result}`);
    expect(await talk(portOf(result), 'x', 2)).toBe('ax');
  });

  it.each([
    [['--insecure-discovery', 'start'], 1, 'Error: unknown flag: --insecure-discovery'],
    [['--foo=1'], 1, 'Error: unknown flag: --foo'],
    [['-x'], 1, "Error: unknown shorthand flag: 'x' in -x"],
    [['-h', 'start'], 0, 'gateway related command'],
    [['--', 'start'], 0, 'gateway related command'],
    [['--help=true', 'start'], 0, 'start the gateway'],
  ])('etcd gateway responds to the arguments %j as etcd does', async (args, code, firstLine) => {
    const { result, stdout, stderr } = await run(...args);
    expect([result, (stdout + stderr).split('\n')[0]]).toEqual([code, firstLine]);
  });

  it('etcd gateway distributes connections round robin and skips unreachable endpoints', async () => {
    const [a, b, gone] = [await member('a'), await member('b'), await member('gone')];
    const ports = [a, gone, b].map(portOf);
    await new Promise((resolve) => gone.close(resolve));
    const { result, log } = await run(
      'start',
      '--listen-addr=127.0.0.1:0',
      `--endpoints=http://127.0.0.1:${ports[0]},127.0.0.1:${ports[1]}`,
      '--endpoints',
      `127.0.0.1:${ports[2]}`,
    );
    if (typeof result === 'number') throw new Error('it did not start');
    const heard = [];
    for (let at = 0; at < 4; at += 1) heard.push(await talk(portOf(result), '?', 2));
    expect(heard.sort()).toEqual(['a?', 'a?', 'b?', 'b?']);
    expect(log.map(({ message }) => message)).toEqual([
      'Running: ',
      'notifying init daemon',
      'successfully notified init daemon',
      'ready to proxy client requests',
      'deactivated endpoint',
    ]);
    expect(log.at(-1)?.fields).toMatchObject({ address: `127.0.0.1:${ports[1]}`, interval: '1m0s' });
  });

  it('etcd gateway retries an unreachable endpoint later', async () => {
    const late = await member('late');
    const port = portOf(late);
    await new Promise((resolve) => late.close(resolve));
    const { result, log } = await run(
      'start',
      '--listen-addr=127.0.0.1:0',
      '--retry-delay=50ms',
      `--endpoints=127.0.0.1:${port}`,
    );
    if (typeof result === 'number') throw new Error('it did not start');
    expect(await talk(portOf(result), '?', 1)).toBe('');
    const again = createServer((socket) => void socket.on('error', () => {}).end('back'));
    servers.push(again);
    await once(again.listen(port, '127.0.0.1'), 'listening');
    while (!log.some(({ message }) => message === 'activated')) await new Promise((resolve) => setTimeout(resolve, 20));
    expect(await talk(portOf(result), '', 4)).toBe('back');
  });

  /** The expected output comes from etcd 3.7.1, which prints the first two messages to stdout. */
  it.each([
    ['--endpoints=', 'no endpoints found\n'],
    ['--endpoints=127.0.0.1', 'error parsing endpoint "127.0.0.1"'],
    ['--listen-addr=26300', 'failed to validate listen address: 26300\n'],
    ['--listen-addr=:26300', 'failed to resolve listen host: \n'],
    [
      '--endpoints=127.0.0.1:23790',
      'SRV or endpoint (127.0.0.1:23790->127.0.0.1:23790) should not resolve to the gateway listen addr (127.0.0.1:23790)\n',
    ],
  ])('etcd gateway refuses to start with %s', async (flag, text) => {
    expect(await run('start', flag)).toMatchObject({ result: 1, stdout: text, stderr: '' });
  });

  it.each([
    ['--nope', 'unknown flag: --nope'],
    ['-x', "unknown shorthand flag: 'x' in -x"],
    ['--=x', 'bad flag syntax: --=x'],
    ['--endpoints', 'flag needs an argument: --endpoints'],
    ['--retry-delay=x', 'invalid argument "x" for "--retry-delay" flag: time: invalid duration "x"'],
  ])('etcd gateway prints its usage after the invalid flag %s', async (flag, text) => {
    const { result, stdout, stderr } = await run('start', flag);
    expect([result, stdout]).toEqual([1, '']);
    expect(stderr.startsWith(`Error: ${text}\nUsage:\n  etcd gateway start [flags]\n`)).toBe(true);
    expect(stderr.endsWith(`\n\n${text}`)).toBe(true);
  });

  it.each([[], ['-h'], ['nope'], ['start', '--help'], ['start', '--help=1']])(
    'etcd gateway prints its help for %j',
    async (...args) => {
      const { result, stdout } = await run(...args);
      expect(result).toBe(0);
      expect(stdout).toContain('Usage:\n  etcd gateway');
    },
  );
});

describe('endpoints of the gateway', () => {
  const endpoint = (host: string, priority: number, weight: number): Endpoint => ({ host, port: 1, priority, weight });

  it('etcd gateway chooses endpoints by priority and weight', () => {
    const [first, second, backup] = [endpoint('a', 1, 3), endpoint('b', 1, 1), endpoint('c', 2, 0)];
    let dice = 0;
    const endpoints = new Endpoints([backup, first, second], () => dice);
    const picked = [0, 0.5, 0.74, 0.76, 0.99].map((value) => {
      dice = value;
      return endpoints.pick()?.host;
    });
    expect(picked).toEqual(['a', 'a', 'a', 'b', 'b']);
    endpoints.deactivate(first);
    endpoints.deactivate(second);
    expect(endpoints.pick()).toBe(backup);
    endpoints.deactivate(backup);
    expect(endpoints.pick()).toBeUndefined();
    endpoints.activate(second);
    expect(endpoints.pick()).toBe(second);
  });

  it('etcd gateway discovers endpoints from SRV records, and accepts insecure endpoints only if allowed', async () => {
    const records: Readonly<Record<string, { name: string; port: number; priority: number; weight: number }[]>> = {
      '_etcd-client-x._tcp.example.test': [{ name: 'm1.example.test.', port: 2379, priority: 1, weight: 2 }],
    };
    const lookUp = async (name: string) => records[name] ?? Promise.reject(new Error(`no ${name}`));
    const flags = ['--discovery-srv=example.test', '--discovery-srv-name=x'];
    const log: LogEvent[] = [];
    const find = (...more: string[]) =>
      discoverEndpoints(parseGatewayFlags([...flags, ...more]), (event) => log.push(event), lookUp);
    expect(await find('--insecure-discovery=1')).toMatchObject([{ host: 'm1.example.test', port: 2379, weight: 2 }]);
    expect(await find()).toEqual([]);
    expect(log.at(-1)?.fields).toMatchObject({ error: '"http://m1.example.test:2379" is insecure' });
    await expect(find('--discovery-srv-name=y')).rejects.toThrow(
      'dns lookup errors: no _etcd-client-ssl-y._tcp.example.test and no _etcd-client-y._tcp.example.test',
    );
  });
});
