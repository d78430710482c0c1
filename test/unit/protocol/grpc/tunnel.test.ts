import { createServer, type Server } from 'node:http';
import net, { type AddressInfo } from 'node:net';
import { inspect } from 'node:util';
import { ServerCredentials } from '@grpc/grpc-js';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { ChannelOptions } from '../../../../src/protocol/grpc/index.ts';
import { issueAuthority } from '../../../support/pki.ts';
import { serveTcp } from '../../../support/grpc/bad-server.ts';
import { type EchoServer, startEchoServer } from './echo-server.ts';
import { channelTo } from '../../../support/grpc/harness.ts';
import { echo, rejection } from '../../../support/grpc/methods.ts';

let plain: EchoServer;
let secure: EchoServer;
let ca: string;
let proxy: Server;
const asked: string[] = [];
let target = 0;

beforeAll(async () => {
  const authority = await issueAuthority('ca');
  const { cert, key } = await authority.issue({ commonName: 'etcd', hosts: ['etcd.invalid'] });
  ca = authority.cert;
  plain = await startEchoServer();
  secure = await startEchoServer(
    ServerCredentials.createSsl(null, [{ cert_chain: Buffer.from(cert), private_key: Buffer.from(key) }]),
  );
  proxy = createServer().on('connect', (request, socket) => {
    asked.push(`${request.url} ${request.headers['proxy-authorization'] ?? ''}`.trim());
    const behind = net.connect(target, '127.0.0.1', () => {
      socket.write('HTTP/1.1 200 Connection established\r\nServer: test\r\n\r\n');
      behind.pipe(socket).pipe(behind);
    });
    for (const end of [behind, socket]) end.on('error', () => {});
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
});
afterEach(() => void asked.splice(0));
afterAll(() => {
  plain.stop();
  secure.stop();
  proxy.close();
});

/** Makes a call to a host name that only the proxy can resolve. */
const call = (port: number, options: Partial<ChannelOptions> = {}) =>
  channelTo(
    { kind: 'tcp', host: 'etcd.invalid', port: 2379 },
    { proxy: { host: '127.0.0.1', port, credentials: 'joe:secret' }, ...options },
  ).unary(echo.unary, 'through');
const proxyPort = (): number => (proxy.address() as AddressInfo).port;

describe('a proxy', () => {
  it.each(['localhost', '127.0.0.1'])('a plaintext call works through an HTTP proxy at %s', async (host) => {
    target = plain.port;
    expect(await call(proxyPort(), { proxy: { host, port: proxyPort() } })).toBe('through');
    expect(asked).toEqual(['etcd.invalid:2379']);
  });

  it('a TLS call works through an HTTP proxy, and the proxy gets its credentials', async () => {
    target = secure.port;
    expect(await call(proxyPort(), { tls: { ca } })).toBe('through');
    expect(asked).toEqual([`etcd.invalid:2379 Basic ${Buffer.from('joe:secret').toString('base64')}`]);
  });

  it.each([
    ['HTTP/1.1 407 Proxy Authentication Required\r\n\r\n', 'it answers HTTP/1.1 407 Proxy Authentication Required'],
    ['HTTP/1.1 502 Bad Gateway\r\n\r\n', 'it answers HTTP/1.1 502 Bad Gateway'],
    ['SSH-2.0-OpenSSH\r\n\r\n', 'the answer is not HTTP'],
    ['HTTP/1.1 200', 'it closed the connection'],
  ])('if a proxy answers %j, the error names the proxy but not its credentials', async (answer, why) => {
    const { port, stop } = await serveTcp((socket) => socket.once('data', () => socket.end(answer)));
    const error = await rejection(call(port));
    expect(error.cause).toMatchObject({
      phase: 'connect',
      code: 'PROXY_FAILED',
      message: `the proxy 127.0.0.1:${port} refused the connection: ${why}`,
    });
    expect(inspect(error, { depth: 20, showHidden: true })).not.toMatch(/secret|am9lOnNlY3JldA/);
    await stop();
  });
});
