/** What a listener admits on each transport, and what ends with a response or a connection. */
import { once } from 'node:events';
import { Agent, type IncomingMessage, request, type RequestOptions } from 'node:http';
import { connect } from 'node:http2';
import { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import type { Listener, ServeOptions } from '../../../../src/server/api/index.ts';
import { atEnd, serving } from './harness.ts';
import { TinyMember } from './tiny-member.ts';

const PUT = '{"key":"YQ=="}';

async function listening(options: ServeOptions = {}, more: Partial<Listener> = {}): Promise<string> {
  const listeners = [{ address: { kind: 'tcp', host: '127.0.0.1', port: 0 }, ...more } as const];
  const [address] = (await serving(new TinyMember().asMember({}), { ...options, listeners })).served.addresses;
  return `http://127.0.0.1:${address?.kind === 'tcp' ? address.port : 0}`;
}

async function overHttp1(url: string, body: string, options: RequestOptions = {}): Promise<number | undefined> {
  const sent = request(url, { method: 'POST', agent: false, ...options }).end(body);
  const [[response]] = (await Promise.all([once(sent, 'response'), once(sent, 'finish')])) as [[IncomingMessage], []];
  await text(response);
  return response.statusCode;
}

async function overHttp2(base: string, method: string, path: string, host = 'a.example'): Promise<number> {
  const session = connect(base).on('error', () => undefined);
  atEnd(() => session.destroy());
  const stream = session.request({ ':method': method, ':path': path, ':authority': host }).on('error', () => undefined);
  if (method === 'POST') stream.end(PUT);
  return (await once(stream, 'response'))[0][':status'];
}

it('the host whitelist also applies to HTTP/2 without TLS', async () => {
  const base = await listening({ access: { cors: [], hostWhitelist: ['a.example'] } });
  expect(await overHttp2(base, 'POST', '/v3/kv/put', 'a.example')).toBe(200);
  expect(await overHttp2(base, 'POST', '/v3/kv/put', 'b.example')).toBe(421);
  expect(await overHttp2(base, 'GET', '/metrics', 'b.example')).toBe(421);
});

it('a listener for gRPC alone serves neither the gateway nor metrics over HTTP/2', async () => {
  const base = await listening({}, { serves: 'grpc' });
  expect([await overHttp2(base, 'POST', '/v3/kv/put'), await overHttp2(base, 'GET', '/metrics')]).toEqual([415, 415]);
});

it('an HTTP/1.1 request may have headers of more than 16 KiB', async () => {
  const headers = { cookie: 'a'.repeat(500_000) };
  expect(await overHttp1(`${await listening()}/v3/kv/put`, PUT, { headers })).toBe(200);
});

it.each([
  ['/v3/kv/put', 'invalid JSON', '?', 400],
  ['/v3/kv/put', 'a request', PUT, 200],
  ['/v3/watch', 'invalid JSON', '?', 400],
])(
  'the gateway discards the rest of a body for %s after %s, and takes the next request',
  async (path, _, head, status) => {
    const base = await listening();
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    atEnd(() => agent.destroy());
    expect(await overHttp1(base + path, head + ' '.repeat(1_000_000), { agent })).toBe(status);
    expect(await overHttp1(`${base}/v3/kv/put`, PUT, { agent })).toBe(200);
  },
);

it('an accepted connection gets TCP keepalive after 30 seconds', async () => {
  using setKeepAlive = vi.spyOn(Socket.prototype, 'setKeepAlive');
  await overHttp1(`${await listening()}/v3/kv/put`, PUT);
  expect(setKeepAlive).toHaveBeenCalledWith(true, 30_000);
});
