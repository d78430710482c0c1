// @also standalone
/**
 * HTTP, the JSON gateway and gRPC on the ports of a server process. Node.js and Bun each have an HTTP server of their own,
 * so this also runs with ETCD_UNDER_TEST set to the standalone file. etcd 3.7 passes it too.
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { connect as connectTcp, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../../../src/library/index.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { issueAuthority } from '../../../support/pki.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const host = '127.0.0.1';
const folder = temporaryFolder('http-');
const ports = { plain: 0, secure: 0, both: 0, peer: 0 };
let ca = '';
let server: OwnEtcd | undefined;

beforeAll(async () => {
  [ports.plain = 0, ports.secure = 0, ports.both = 0, ports.peer = 0] = await lastingPorts(4);
  const authority = await issueAuthority('http');
  const pair = await authority.issue({ commonName: 'server', hosts: [host] });
  ca = authority.cert;
  for (const [name, pem] of Object.entries({ ca, cert: pair.cert, key: pair.key }))
    writeFileSync(join(folder, name), pem);
  const urls = [
    ...[ports.plain, ports.both].map((port) => `http://${host}:${port}`),
    ...[ports.secure, ports.both].map((port) => `https://${host}:${port}`),
  ];
  const peerUrl = `http://${host}:${ports.peer}`;
  server = new OwnEtcd([
    '--name=a',
    `--data-dir=${join(folder, 'data')}`,
    `--listen-client-urls=${urls.join()}`,
    `--advertise-client-urls=${urls[0]}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=a=${peerUrl}`,
    `--cert-file=${join(folder, 'cert')}`,
    `--key-file=${join(folder, 'key')}`,
    `--host-whitelist=${host}`,
  ]);
  await server.says('ready to serve client requests');
});

afterAll(() => server?.stop('SIGKILL'));

/** A connection on which a test writes the bytes of its requests itself. */
function converse(socket: Socket) {
  onTestFinished(() => void socket.destroy());
  let unread = '';
  socket.setEncoding('latin1').on('data', (piece: string) => (unread += piece));
  return {
    send: (bytes: string | Uint8Array) => void socket.write(bytes),
    /** Waits for text that matches, and returns all that has arrived up to its end. */
    async receive(pattern: RegExp): Promise<string> {
      await vi.waitFor(() => expect(unread).toMatch(pattern), { timeout: 30_000, interval: 5 });
      const { index, 0: match } = pattern.exec(unread)!;
      const received = unread.slice(0, index + match.length);
      unread = unread.slice(received.length);
      return received;
    },
  };
}

const headOf = (line: string, ...fields: readonly string[]): string =>
  [line, `Host: ${host}`, ...fields, '', ''].join('\r\n');
const putOf = (key: string, value = 'v'): string => JSON.stringify({ key: base64(key), value: base64(value) });
const PUT = 'POST /v3/kv/put HTTP/1.1';
const WRITTEN = /"revision":"\d+"[^}]*\}\}/;
const VERSION = /"etcdserver":[^}]*\}/;
const H2C = ['Connection: Upgrade, HTTP2-Settings', 'Upgrade: h2c', 'HTTP2-Settings: AAMAAABkAAQCAAAAAAIAAAAA'];

describe.each([
  ['a port without TLS', 'plain', false],
  ['a port with TLS', 'secure', true],
  ['a port for both, without TLS', 'both', false],
  ['a port for both, with TLS', 'both', true],
] as const)('on %s', (name, kind, isSecure) => {
  const url = (): string => `${isSecure ? 'https' : 'http'}://${host}:${ports[kind]}`;
  const open = () => converse(isSecure ? connectTls({ host, port: ports[kind], ca }) : connectTcp(ports[kind], host));

  /** Reads a value over gRPC, on the same port. */
  async function stored(key: string): Promise<string | undefined> {
    await using etcd = await connect({ endpoints: url(), timeoutMs: 30_000, ...(isSecure && { tls: { ca } }) });
    return (await etcd.get(key))?.value;
  }

  describe.each([
    ['an ordinary POST', []],
    ['a POST that offers h2c', H2C],
    ['a POST that offers an unknown protocol', ['Connection: upgrade', 'Upgrade: other/1']],
  ])('%s', (offer, fields) => {
    const key = `${name}, ${offer}`;

    it('the server answers a gateway request, and then a second request on the same connection', async () => {
      const [client, body] = [open(), putOf(key, 'whole')];
      client.send(headOf(PUT, ...fields, `Content-Length: ${body.length}`) + body);
      expect(await client.receive(WRITTEN)).toMatch(/^HTTP\/1\.1 200 OK/);
      client.send(headOf('GET /version HTTP/1.1', ...fields));
      expect(await client.receive(VERSION)).toMatch(/HTTP\/1\.1 200 OK/);
      expect(await stored(key)).toBe('whole');
    });

    it('the server answers a gateway request whose large chunked body follows 100 Continue', async () => {
      const value = 'x'.repeat(300_000);
      const [client, body] = [open(), putOf(key, value)];
      client.send(headOf(PUT, ...fields, 'Expect: 100-continue', 'Transfer-Encoding: chunked'));
      await client.receive(/^HTTP\/1\.1 100 Continue\r\n\r\n/);
      for (const chunk of [body.slice(0, 9), body.slice(9), ''])
        client.send(`${chunk.length.toString(16)}\r\n${chunk}\r\n`);
      expect(await client.receive(WRITTEN)).toMatch(/^HTTP\/1\.1 200 OK/);
      expect(await stored(key)).toBe(value);
    });

    it('the gateway streams the events of a watch', async () => {
      const [watcher, writer] = [open(), open()];
      const [watch, put] = [JSON.stringify({ create_request: { key: base64(key) } }), putOf(key, 'seen')];
      watcher.send(headOf('POST /v3/watch HTTP/1.1', ...fields, `Content-Length: ${watch.length}`) + watch);
      await watcher.receive(/"created":true/);
      writer.send(headOf(PUT, `Content-Length: ${put.length}`) + put);
      expect(await watcher.receive(/"value":"[^"]*"/)).toContain(base64('seen'));
    });

    it('a gateway request may have an absolute URL as its target', async () => {
      const [client, body] = [open(), putOf(key, 'absolute')];
      client.send(headOf(`POST ${url()}/v3/kv/put?a=b HTTP/1.1`, ...fields, `Content-Length: ${body.length}`) + body);
      expect(await client.receive(WRITTEN)).toMatch(/^HTTP\/1\.1 200 OK/);
      expect(await stored(key)).toBe('absolute');
    });
  });

  it.each([
    ['/version', VERSION],
    ['/health', /"health":"true"/],
    ['/metrics', /^etcd_server_has_leader 1$/m],
    ['/debug/vars', /"raft.status"/],
  ])('%s answers HTTP/1.0 requests, h2c upgrade offers, and requests with an absolute URL', async (path, body) => {
    const heads = [
      headOf(`GET ${path} HTTP/1.0`),
      headOf(`GET ${path} HTTP/1.1`, ...H2C),
      headOf(`GET ${url()}${path} HTTP/1.1`),
    ];
    for (const head of heads) {
      const client = open();
      client.send(head);
      expect(await client.receive(body), head).toMatch(/^HTTP\/1\.[01] 200 OK/);
    }
  });

  it('two requests in one packet are answered in their order', async () => {
    const [client, body] = [open(), putOf('first')];
    client.send(headOf(PUT, `Content-Length: ${body.length}`) + body + headOf('GET /version HTTP/1.1'));
    expect(await client.receive(VERSION)).toMatch(WRITTEN);
  });

  it('a request that offers h2c is answered although the previous response was not finished', async () => {
    const [client, body] = [open(), putOf('first')];
    client.send(headOf(PUT, `Content-Length: ${body.length}`) + body + headOf('GET /version HTTP/1.1', ...H2C));
    expect(await client.receive(VERSION)).toMatch(WRITTEN);
  });

  it('a WebSocket carries a request and its response', async () => {
    const client = open();
    const fields = ['Sec-WebSocket-Version: 13', `Sec-WebSocket-Key: ${base64('sixteen letters.')}`];
    client.send(headOf('GET /v3/watch HTTP/1.1', 'Connection: Upgrade', 'Upgrade: websocket', ...fields));
    expect(await client.receive(/\r\n\r\n/)).toMatch(/^HTTP\/1\.1 101 /);
    const watch = Buffer.from(JSON.stringify({ create_request: { key: base64('a') } }));
    // One text frame, with a mask of zeros.
    client.send(Buffer.concat([Uint8Array.of(0x81, 0x80 | watch.length, 0, 0, 0, 0), watch]));
    expect(await client.receive(/"created":true/)).toContain('{"result":');
  });
});

it.each(['secure', 'both'] as const)('the gateway answers HTTP/2 over TLS on the port "%s"', async (kind) => {
  const session = connectHttp2(`https://${host}:${ports[kind]}`, { ca });
  onTestFinished(() => session.destroy());
  const stream = session.request({ ':method': 'POST', ':path': '/v3/kv/put' }).end(putOf('h2'));
  const [headers] = await once(stream, 'response');
  expect([headers[':status'], await text(stream)]).toEqual([200, expect.stringMatching(WRITTEN)]);
});

it.each([[[]], [H2C]])(
  '--host-whitelist checks the host of an absolute URL instead of the Host header (%#)',
  async (fields) => {
    const client = converse(connectTcp(ports.plain, host));
    client.send(headOf('GET http://localhost/version HTTP/1.1', ...fields));
    expect(await client.receive(/\r\n/)).toMatch(/^HTTP\/1\.1 421 /);
  },
);

it('the peer port accepts a request with an absolute URL', async () => {
  const client = converse(connectTcp(ports.peer, host));
  client.send(headOf(`GET http://${host}:${ports.peer}/version HTTP/1.1`));
  expect(await client.receive(/\r\n/)).toMatch(/^HTTP\/1\.1 200 /);
});
