import { existsSync, statSync } from 'node:fs';
import net from 'node:net';
import http2 from 'node:http2';
import https from 'node:https';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  type Address,
  Channel,
  type ChannelOptions,
  StatusCode,
  type TlsOptions,
} from '../../../../src/protocol/grpc/index.ts';
import { type Listener, serveMember, type ServeOptions, type ServerTls } from '../../../../src/server/api/index.ts';
import { kv } from '../../../../src/protocol/wire/services/kv.ts';
import { type Authority, type CertificatePair, issueAuthority } from '../../../support/pki.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { until } from '../../../support/until.ts';
import { rejection } from '../../../support/grpc/methods.ts';
import { fakeMember, header } from './fake-member.ts';
import { atEnd, bytes, serving } from './harness.ts';
import { TinyMember } from './tiny-member.ts';

const loopback: Address = { kind: 'tcp', host: '127.0.0.1', port: 0 };

function open(address: Address | undefined, options: ChannelOptions = {}): Channel {
  const channel = new Channel(address!, options);
  atEnd(() => channel.close());
  return channel;
}

const ask = (address: Address | undefined, options?: ChannelOptions) =>
  open(address, options).unary(kv.range, { key: bytes('k') });

const portOf = (address: Address | undefined): number => (address?.kind === 'tcp' ? address.port : 0);

const scratch = (): string => temporaryFolder('serve-');

describe('listeners', () => {
  it('a server with several listeners reports their addresses in order, with the bound ports', async () => {
    const path = join(scratch(), 'socket');
    const listeners: Listener[] = [{ address: loopback }, { address: { kind: 'unix', path } }, { address: loopback }];
    const { served } = await serving(new TinyMember().asMember(), { listeners });
    expect(served.addresses.map(({ kind }) => kind)).toEqual(['tcp', 'unix', 'tcp']);
    expect(new Set(served.addresses.map(portOf)).size).toBe(3);
    for (const address of served.addresses) expect(await ask(address)).toMatchObject({ kvs: [] });
  });

  it('if a listener cannot be opened, the error names the cause and nothing stays open', async () => {
    const taken = net.createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => taken.once('listening', resolve));
    atEnd(() => taken.close());
    const { port } = taken.address() as net.AddressInfo;
    const path = join(scratch(), 'socket');
    const listeners: Listener[] = [{ address: { kind: 'unix', path } }, { address: { ...loopback, port } }];
    await expect(serveMember(fakeMember().member, { listeners })).rejects.toThrow(
      `cannot listen on 127.0.0.1:${port}: listen EADDRINUSE`,
    );
    expect(existsSync(path)).toBe(false);
  });

  it('listening on a unix socket in a missing directory fails', async () => {
    const path = join(scratch(), 'no', 'socket');
    await expect(
      serveMember(fakeMember().member, { listeners: [{ address: { kind: 'unix', path } }] }),
    ).rejects.toThrow(`cannot listen on unix:${path}`);
  });

  it('a server does not take over the unix socket of a running server, but replaces a stale socket', async () => {
    const path = join(scratch(), 'socket');
    const listeners: Listener[] = [{ address: { kind: 'unix', path } }];
    const first = await serveMember(new TinyMember().asMember(), { listeners });
    await expect(serveMember(new TinyMember().asMember(), { listeners })).rejects.toThrow('EADDRINUSE');
    expect(await ask({ kind: 'unix', path })).toBeDefined();
    expect(statSync(path).mode & 0o777).toBe(0o600);
    await first.close();
    expect(existsSync(path)).toBe(false);

    const script = `require('net').createServer().listen(${JSON.stringify(path)}, () => process.kill(process.pid, 'SIGKILL'))`;
    const { spawnSync } = await import('node:child_process');
    spawnSync(process.execPath, ['-e', script]);
    expect(existsSync(path)).toBe(true);
    const { served } = await serving(new TinyMember().asMember(), { listeners });
    expect(await ask(served.addresses[0])).toBeDefined();
  });
});

describe('what a client speaks', () => {
  it("the client's protocol is detected even if its first bytes arrive slowly", async () => {
    const { served } = await serving(new TinyMember().asMember(), { listeners: [{ address: loopback }] });
    const say = async (pieces: Iterable<string>): Promise<string> => {
      const socket = net.connect(portOf(served.addresses[0]), '127.0.0.1').setNoDelay();
      atEnd(() => socket.destroy());
      let answer = '';
      socket.on('data', (chunk) => (answer += chunk.toString('latin1')));
      for (const piece of pieces) {
        socket.write(piece, 'latin1');
        await new Promise((resolve) => setTimeout(resolve, 1));
      }
      await until(() => answer !== '');
      return answer;
    };
    expect(await say('GET /nope HTTP/1.1\r\nHost: x\r\n\r\n')).toMatch(/^HTTP\/1.1 404 Not Found/);
    expect(await say('PUT /health HTTP/1.1\r\nHost: x\r\n\r\n')).toMatch(/^HTTP\/1.1 405/);
    // The server hangs up at the first wrong byte, so a second write could fail.
    expect(await say(['nonsense\r\n\r\n'])).toMatch(/^HTTP\/1.1 400/);
    // The server's first frame: SETTINGS on stream 0.
    expect((await say('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0')).slice(3, 9)).toBe('\x04\0\0\0\0\0');
  });
});

describe('a connection over HTTP/1.1', () => {
  it.each(['http', 'metrics', undefined] as const)('an idle HTTP/1.1 connection is not closed (%s)', async (serves) => {
    const listeners: Listener[] = [{ address: loopback, ...(serves && { serves }) }];
    const { served } = await serving(fakeMember().member, { listeners });
    const { headers } = await fetch(`http://127.0.0.1:${portOf(served.addresses[0])}/metrics`);
    // Node announces its keep-alive timeout to clients, if it has a timeout.
    expect([headers.get('connection'), headers.get('keep-alive')]).toEqual(['keep-alive', null]);
  });
});

describe('TLS', () => {
  let authority: Authority;
  let server: CertificatePair;
  let client: CertificatePair;
  let stranger: CertificatePair;
  beforeAll(async () => {
    authority = await issueAuthority('clients and servers');
    server = await authority.issue({ commonName: 'server', hosts: ['127.0.0.1'] });
    client = await authority.issue({ commonName: 'alice' });
    stranger = await (await issueAuthority('somebody else')).issue({ commonName: 'mallory' });
  });

  /** Serves a member over TLS that records the common name of each caller. */
  async function secure(tls: Partial<ServerTls>, options: ServeOptions = {}) {
    const seen: unknown[] = [];
    const { member } = fakeMember({
      kv: {
        range: async (_, caller) => {
          seen.push(caller.commonName);
          return { header: header(), kvs: [], more: false, count: 0n };
        },
      },
    });
    const running = await serving(member, {
      listeners: [{ address: loopback, secure: true }],
      tls: { ...server, ...tls },
      commonNames: true,
      ...options,
    });
    const call = (own: Partial<TlsOptions> = {}, callOptions = {}) =>
      open(running.served.addresses[0], { tls: { ca: authority.cert, ...own } }).unary(kv.range, {}, callOptions);
    return { ...running, seen, call };
  }

  it('a TLS listener requires no client certificate by default', async () => {
    const { call, seen } = await secure({});
    await call();
    await call(client);
    expect(seen).toEqual([undefined, undefined]);
  });

  it('with a client CA, a TLS listener requires a client certificate and reads its common name', async () => {
    const { call, seen } = await secure({ clientCa: authority.cert });
    await call(client);
    expect(seen).toEqual(['alice']);
    expect(await rejection(call())).toMatchObject({ code: StatusCode.Unavailable });
    expect(await rejection(call(stranger))).toMatchObject({ code: StatusCode.Unavailable });
    expect(seen.length).toBe(1);
  });

  it('with optional client certificates, a missing certificate is accepted and an invalid one is rejected', async () => {
    const { call, seen } = await secure({ clientCa: authority.cert, clientCertificates: 'optional' });
    await call();
    await call(client);
    expect(await rejection(call(stranger))).toMatchObject({ code: StatusCode.Unavailable });
    expect(seen).toEqual([undefined, 'alice']);
  });

  it("the certificate's CN is used only when configured, and never for gateway requests", async () => {
    const ignoring = await secure({ clientCa: authority.cert }, { commonNames: false });
    await ignoring.call(client);
    expect(ignoring.seen).toEqual([undefined]);
    const { call, seen } = await secure({ clientCa: authority.cert });
    await call(client, { metadata: { 'grpcgateway-accept': '*/*' } });
    expect(seen).toEqual([undefined]);
  });

  it('a TLS listener serves HTTP/1.1 on the same port as gRPC', async () => {
    const { served } = await secure({});
    const response = await new Promise<number | undefined>((resolve, reject) => {
      const options = { host: '127.0.0.1', port: portOf(served.addresses[0]), path: '/nope', ca: authority.cert };
      https.get(options, ({ statusCode }) => resolve(statusCode)).on('error', reject);
    });
    expect(response).toBe(404);
  });

  it.each<readonly [string, Partial<Listener>, number]>([
    ['does not apply if the listener also serves HTTP', { secure: true }, 0],
    ['does not apply if the listener also serves plaintext', { secure: 'optional' }, 0],
    ['applies if the listener serves only gRPC', { secure: true, serves: 'grpc' }, 11],
  ])("a TLS listener's limit on client pings %s", async (_, kind, code) => {
    const { served } = await secure({}, { listeners: [{ address: loopback, ...kind }] });
    const session = http2.connect(`https://127.0.0.1:${portOf(served.addresses[0])}`, { ca: authority.cert });
    atEnd(() => session.destroy());
    let goAway = 0;
    session.on('error', () => {}).on('goaway', (sent) => void (goAway = sent));
    await new Promise((resolve) => session.once('remoteSettings', resolve));
    const ping = (): Promise<unknown> => new Promise((resolve) => session.ping(resolve) || resolve(undefined));
    for (let turn = 0; turn < 10 && !session.closed && !session.destroyed; turn += 1) await ping();
    await expect.poll(() => goAway).toBe(code);
  });

  it('a TLS listener logs a client that connects without TLS', async () => {
    const { served, log } = await secure({});
    expect(await rejection(ask(served.addresses[0]))).toMatchObject({ code: StatusCode.Unavailable });
    await until(() => log.length > 0);
    expect(log[0]).toMatchObject({ level: 'warn' });
  });

  it('a listener with optional TLS serves both kinds of client, and uses common names only over TLS', async () => {
    const both: Listener = { address: loopback, secure: 'optional' };
    const { served, call, seen } = await secure({ clientCa: authority.cert }, { listeners: [both] });
    await call(client);
    await ask(served.addresses[0]);
    expect(seen).toEqual(['alice', undefined]);
    expect(await rejection(call(stranger))).toMatchObject({ code: StatusCode.Unavailable });
    const port = portOf(served.addresses[0]);
    expect((await fetch(`http://127.0.0.1:${port}/nope`)).status).toBe(404);
    const status = await new Promise<number | undefined>((resolve, reject) => {
      const options = { host: '127.0.0.1', port, path: '/nope', ca: authority.cert, ...client };
      https.get(options, ({ statusCode }) => resolve(statusCode)).on('error', reject);
    });
    expect(status).toBe(404);
  });

  it('on a listener with optional TLS, a stalled connection does not affect other clients and is closed at shutdown', async () => {
    const both: Listener = { address: loopback, secure: 'optional' };
    const { served } = await secure({}, { listeners: [both] });
    const port = portOf(served.addresses[0]);
    const silent = net.connect(port, '127.0.0.1');
    const half = net.connect(port, '127.0.0.1');
    half.write(Buffer.of(0x16, 3, 1));
    net.connect(port, '127.0.0.1').destroy();
    const gone = [silent, half].map(
      (socket) => new Promise((resolve) => socket.on('error', () => {}).on('close', resolve)),
    );
    expect(await ask(served.addresses[0])).toMatchObject({ kvs: [] });
    await served.close();
    await Promise.all(gone);
  });

  it.each<readonly [string, Partial<ServeOptions>, RegExp]>([
    ['no certificate at all', {}, /needs a certificate/],
    ['no PEM', { tls: { cert: 'x', key: 'y' } }, /PEM/],
    [
      'authorities that are not certificates',
      { tls: { cert: '', key: '', clientCa: '-----BEGIN A-----\nAAAA\n-----END A-----\n' } },
      /PEM|asn1/,
    ],
  ])('a TLS listener refuses to start with %s', async (_, options, message) => {
    const listeners = [{ address: loopback, secure: true }];
    await expect(serveMember(fakeMember().member, { listeners, ...options })).rejects.toThrow(message);
  });
});

describe('closing', () => {
  it('closing the server releases ports, socket files and connections in any state, and closing twice is safe', async () => {
    const path = join(scratch(), 'socket');
    const listeners: Listener[] = [{ address: loopback }, { address: { kind: 'unix', path } }];
    const served = await serveMember(new TinyMember().asMember(), { listeners });
    const silent = net.connect(portOf(served.addresses[0]), '127.0.0.1');
    const half = net.connect(path);
    const sockets = [silent, half];
    for (const socket of sockets) socket.on('error', () => {});
    const gone = Promise.all(sockets.map((socket) => new Promise((resolve) => socket.on('close', resolve))));
    half.write('GET /hea');
    await ask(served.addresses[0]);
    await Promise.all([served.close(), served.close()]);
    await gone;
    expect(existsSync(path)).toBe(false);
    expect(await rejection(ask(served.addresses[0]))).toMatchObject({ code: StatusCode.Unavailable });
    const again = await serveMember(new TinyMember().asMember(), { listeners: [{ address: served.addresses[0]! }] });
    await again.close();
  });

  it('a closed server refuses in-process connections', async () => {
    const { served, channel } = await serving(new TinyMember().asMember());
    await served.close();
    expect(await rejection(channel().unary(kv.range, {}))).toMatchObject({ code: StatusCode.Unavailable });
  });

  it('a closed server leaves nothing that keeps the process alive', async () => {
    const before = process.getActiveResourcesInfo().length;
    const listeners: Listener[] = [{ address: loopback }];
    const served = await serveMember(new TinyMember().asMember({ hasLeader: () => false }), { listeners });
    const channel = new Channel(served.addresses[0]!);
    await channel.unary(kv.range, { key: bytes('k') });
    channel.close();
    await served.close(1_000);
    await expect.poll(() => process.getActiveResourcesInfo().length).toBeLessThanOrEqual(before);
  });
});
