/** A program that has not finished its command never exits with 0. */
import { once } from 'node:events';
import { symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Dialer } from '../../../src/server/peer/request.ts';
import { run } from '../../support/processes/run.ts';
import { serverSubject, subject } from '../../support/processes/subject.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const SWITCHING = 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n';
const UNFINISHED = 'Error: the command ended before it had finished';

/** Makes reading stdin and listening on a port wait forever, without anything that keeps the process running. */
const NEVER_SETTLES = `
const stdin = { [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => {}) }) };
Object.defineProperty(process, 'stdin', { value: stdin });
require('node:net').Server.prototype.listen = function () { return this; };
`;

const bridge = createServer((socket) => socket.on('error', () => undefined).once('data', () => socket.end(SWITCHING)));
const directory = temporaryFolder('unfinished-');
let url: string;

beforeAll(async () => {
  writeFileSync(join(directory, 'preload.cjs'), NEVER_SETTLES);
  const etcdctl = subject('etcdctl');
  const programs = { etcdctl, etcdutl: subject('etcdutl'), etcd: serverSubject(), 'kubectl-etcdctl': etcdctl };
  for (const [name, path] of Object.entries(programs)) symlinkSync(path, join(directory, name));
  await once(bridge.listen(0, '127.0.0.1'), 'listening');
  const address = bridge.address();
  url = `http://127.0.0.1:${typeof address === 'object' ? address?.port : 0}`;
});
afterAll(() => bridge.close());

async function start(line: string): Promise<{ exitCode: number; text: string }> {
  const [program = '', ...words] = line.replaceAll('URL', url).split(' ');
  const { exitCode, stdout, stderr } = await run({
    argv: [join(directory, program), ...words],
    cwd: directory,
    env: { PATH: `${dirname(process.execPath)}:${process.env['PATH']}`, HOME: directory, TMPDIR: directory },
  });
  return { exitCode, text: `${String(stdout)}${String(stderr)}` };
}

it.each([
  'etcdctl --endpoints=URL put key',
  'kubectl-etcdctl snapshot status -',
  'etcdutl snapshot verify -',
  'etcd --listen-peer-urls=http://127.0.0.1:0 --listen-client-urls=http://127.0.0.1:0 --advertise-client-urls=URL',
  'etcd gateway start --endpoints=URL --listen-addr=127.0.0.1:0',
])('`%s` fails with an error message if it waits for a promise that never settles', async (line) => {
  // The standalone executable runs no code from outside, so this test always uses the Node build.
  const [program, ...words] = line.replaceAll('URL', url).split(' ');
  const { exitCode, stderr } = await run({
    argv: [process.execPath, `--require=${join(directory, 'preload.cjs')}`, resolve(`bin/${program}.js`), ...words],
    cwd: directory,
    env: { HOME: directory, TMPDIR: directory },
  });
  expect([exitCode, String(stderr)]).toEqual([1, expect.stringContaining(UNFINISHED)]);
});

it.each(['etcd --version', 'etcd --help', 'etcd gateway --help', 'etcdutl version', 'kubectl-etcdctl --help'])(
  '`%s` finishes, and exits with 0',
  async (line) => {
    expect(await start(line)).toEqual({ exitCode: 0, text: expect.not.stringContaining(UNFINISHED) });
  },
);

it.each([
  ['put a b', 1],
  ['snapshot save x.db', 5],
  ['endpoint health', 1],
  ['doctor', 2],
])('`etcdctl %s` reports an endpoint that answers with the HTTP status 101, and exits with %i', async (line, code) => {
  const { exitCode, text } = await start(`etcdctl --endpoints=URL --dial-timeout=1s --command-timeout=1s ${line}`);
  expect(text).not.toContain(UNFINISHED);
  expect([exitCode, text]).toEqual([code, expect.stringContaining('is not etcd')]);
});

it('a request to a peer fails if the peer answers with the HTTP status 101', async () => {
  const dialer = new Dialer({ tls: () => undefined, idleTimeoutMs: 60_000 });
  onTestFinished(() => dialer.close());
  await expect(dialer.exchange({ method: 'GET', url, path: '/members', headers: {} })).rejects.toThrow(
    'switches to another protocol',
  );
});
