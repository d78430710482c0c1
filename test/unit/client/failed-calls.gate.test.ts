/** What a failed call costs the cluster, and what its error claims. */
import { once } from 'node:events';
import http2 from 'node:http2';
import net, { type AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { Deadline } from '../../../src/base/index.ts';
import type { Client } from '../../../src/client/index.ts';
import { mayHaveBeenApplied } from '../../../src/client/outcome.ts';
import { StatusCode as Code } from '../../../src/protocol/grpc/index.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import { eventually } from '../../support/until.ts';
import { cleanups, failureOf, open } from './support/opening.ts';

type Answer = readonly [code: number, text: string] | 'ok' | 'silence';

async function listening(server: net.Server): Promise<string> {
  const sockets: net.Socket[] = [];
  server.on('connection', (socket: net.Socket) => sockets.push(socket));
  cleanups.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A server whose responses are empty messages or errors. */
async function member(
  answer: (method: string, stream: http2.ServerHttp2Stream) => Answer,
  options: http2.ServerOptions = {},
) {
  const methods: string[] = [];
  const server = http2.createServer(options).on('stream', (stream: http2.ServerHttp2Stream, headers) => {
    const method = headers[':path']!.split('/').at(-1)!;
    methods.push(method);
    const chosen = answer(method, stream.on('error', () => {}).resume());
    const head = { ':status': 200, 'content-type': 'application/grpc' };
    if (chosen === 'silence') return;
    if (chosen !== 'ok')
      return stream.respond({ ...head, 'grpc-status': chosen[0], 'grpc-message': chosen[1] }, { endStream: true });
    stream.respond(head, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 })).end(Buffer.alloc(5));
  });
  const count = (method: string): number => methods.filter((each) => each === method).length;
  return { endpoint: await listening(server), count };
}

const NO_LEADER = [Code.Unavailable, 'etcdserver: no leader'] as const;
const key = Buffer.from('k');
const put = (client: Client, timeoutMs = 60_000) => client.kv.put({ key }, { deadline: Deadline.after(timeoutMs) });

/** Lets calls fail one after another, and returns how many seconds that has taken, rounded up. */
async function secondsFor(calls: number, call: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  for (let count = 0; count < calls; count++) await failureOf(call());
  return Math.ceil((performance.now() - startMs) / 1000);
}

it('many failed calls share their diagnoses, and keep their explanation', async () => {
  const { endpoint, count } = await member((method) => (method === 'Put' ? NO_LEADER : 'ok'));
  const client = await open([endpoint]);
  const seconds = await secondsFor(100, () => put(client));
  expect(count('Status')).toBeLessThanOrEqual(5 + seconds);
  expect((await failureOf(put(client))).summary()).toContain('half of the voting members or more are down');
});

it('the finding that there is no leader is not used after a call has succeeded', async () => {
  let hasLeader = false;
  const { endpoint } = await member((method) => {
    if (method === 'Put') return [Code.Unavailable, 'etcdserver: request timed out'];
    return hasLeader && method === 'Status' ? NO_LEADER : 'ok';
  });
  const client = await open([endpoint]);
  await secondsFor(10, () => put(client));
  hasLeader = true;
  await client.kv.range({ key });
  expect((await failureOf(put(client))).summary()).toContain('did not commit the request in time');
});

it.each([
  ['has been compacted', 'Watch'],
  ['is a future revision', 'Status'],
])('many reads whose revision %s share their diagnoses', async (text, method) => {
  const { endpoint, count } = await member(() => [Code.OutOfRange, `etcdserver: mvcc: required revision ${text}`]);
  const client = await open([endpoint]);
  const seconds = await secondsFor(100, () => client.kv.range({ key }));
  expect(count(method)).toBeGreaterThan(0);
  expect(count(method)).toBeLessThanOrEqual(5 + seconds);
});

it('failed calls do not each dial a member that is down', async () => {
  let dials = 0;
  const down = await listening(net.createServer((socket) => void (dials++, socket.destroy())));
  const { endpoint } = await member(() => [Code.Unavailable, 'etcdserver: server stopped']);
  const client = await open([endpoint, down]);
  const seconds = await secondsFor(100, () => put(client));
  // The explanation asks once whether the port is a peer port.
  expect(dials).toBeLessThanOrEqual(2 + 2 * seconds);
});

it('overdue calls share the checks of their connection', async () => {
  const { endpoint, count } = await member((method) => (method === 'Put' ? 'silence' : 'ok'));
  const client = await open([endpoint]);
  const startMs = performance.now();
  for (let calls = 1; calls <= 200; calls++) {
    put(client).catch(() => undefined);
    await client.kv.range({ key });
  }
  await eventually(() => expect(count('Check')).toBeGreaterThanOrEqual(2));
  expect(count('Check')).toBeLessThanOrEqual((performance.now() - startMs) / 750 + 1);
});

it('a write that times out names the member that got it, although the client has moved to another member', async () => {
  const frozen = await member(() => 'silence');
  const healthy = await member((method) => (method === 'Status' ? NO_LEADER : 'ok'));
  const client = await open([frozen.endpoint, healthy.endpoint]);
  const { explanations } = await failureOf(put(client, 2000));
  expect(explanations.map(({ endpoint }) => endpoint)).toEqual([frozen.endpoint]);
});

it('calls that wait for a stream outlast any number of graceful closes of the connection', async () => {
  const { endpoint, count } = await member(
    (_, stream) => {
      stream.session!.goaway(0, stream.id);
      return 'ok';
    },
    { settings: { maxConcurrentStreams: 1 } },
  );
  const client = await open([endpoint, endpoint]);
  await Promise.all(Array.from({ length: 15 }, () => put(client)));
  expect(count('Put')).toBe(15);
});

it.each([
  ['leaseRevoke', Code.NotFound, 'etcdserver: requested lease not found'],
  ['leaseGrant', Code.FailedPrecondition, 'etcdserver: lease already exists'],
] as const)('the refusal of %s proves nothing if an earlier attempt got no answer', async (call, code, text) => {
  const answers: Answer[] = [[Code.Unavailable, 'etcdserver: request timed out']];
  const client = await open([(await member(() => answers.shift() ?? [code, text])).endpoint]);
  const mayBeApplied = async () => mayHaveBeenApplied(await failureOf(client.lease[call]({ ID: 7n })));
  expect([await mayBeApplied(), await mayBeApplied()]).toEqual([true, false]);
});

it.each(['grpc: received', 'trying to send'])(
  'the error "%s message larger than max" proves that a write was not applied only if it has the size of the request',
  async (words) => {
    const sizes = [kv.put.encode({ key }).length, 200_000];
    const { endpoint } = await member(() => [8, `${words} message larger than max (${sizes.shift()} vs. 2)`]);
    const client = await open([endpoint]);
    const mayBeApplied = async () => mayHaveBeenApplied(await failureOf(put(client)));
    expect([await mayBeApplied(), await mayBeApplied()]).toEqual([false, true]);
  },
);
