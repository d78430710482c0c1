import { writeFileSync } from 'node:fs';
import net from 'node:net';
import { connect, type ConnectionOptions } from 'node:tls';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { LogEvent } from '../../../../src/base/index.ts';
import { Dialer } from '../../../../src/server/peer/request.ts';
import { configure } from '../../../../src/server/process/configure.ts';
import { parseCommandLine } from '../../../../src/server/process/flags/command-line.ts';
import { listenForPeers, type PeerListenerOptions } from '../../../../src/server/process/peer-listener.ts';
import { sidesOf } from '../../../../src/server/process/tls/guards.ts';
import { listenerTls } from '../../../../src/server/process/tls/listener.ts';
import { type Authority, issueAuthority } from '../../../support/pki.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const folder = temporaryFolder('peers-');
let authority: Authority;
beforeAll(async () => {
  authority = await issueAuthority('peers');
  const pair = await authority.issue({ commonName: 'member', hosts: ['127.0.0.1'] });
  writeFileSync(join(folder, 'cert'), pair.cert);
  writeFileSync(join(folder, 'key'), pair.key);
  writeFileSync(join(folder, 'ca'), authority.cert);
});

function secured(...more: readonly string[]): PeerListenerOptions['tls'] {
  const flags = [`--peer-cert-file=${join(folder, 'cert')}`, `--peer-key-file=${join(folder, 'key')}`, ...more];
  const { settings } = configure({ commandLine: parseCommandLine(flags), env: {}, readFile: () => '' });
  return {
    material: listenerTls(settings, sidesOf(settings).peer)!,
    skipSanVerification: settings.peerTls.skipSanVerification,
  };
}

describe.each(['http', 'https'])('a listener for members over %s', (scheme) => {
  it('a peer listener closes at once, whatever state its connections are in', async () => {
    const [port = 0] = await lastingPorts(1);
    const listeners = await listenForPeers({
      urls: [`${scheme}://127.0.0.1:${port}`],
      tls: scheme === 'https' ? secured() : undefined,
      handle: (_request, response) => response.writeHead(200).flushHeaders(),
      log: () => undefined,
    });
    const silent = net.connect(port, '127.0.0.1');
    const half = net.connect(port, '127.0.0.1');
    half.write(scheme === 'https' ? Buffer.of(0x16, 3, 1) : 'GET /x');
    const streaming =
      scheme === 'https' ? connect({ port, host: '127.0.0.1', ca: authority.cert }) : net.connect(port, '127.0.0.1');
    streaming.write('GET /raft/stream HTTP/1.1\r\nHost: a\r\n\r\n');
    const sockets = [silent, half, streaming];
    const gone = sockets.map((socket) => new Promise((resolve) => socket.on('error', () => {}).on('close', resolve)));
    await new Promise((resolve) => streaming.once('data', resolve));
    await listeners.close();
    await Promise.all(gone);
    expect(sockets.every(({ destroyed }) => destroyed)).toBe(true);
  });
});

describe('a listener that asks members for certificates', () => {
  it.each([
    ['none', undefined, [], 'certificate'],
    ['one for a name that is not allowed', 'stranger', ['--peer-cert-allowed-cn=member'], 'common name is not allowed'],
    ['one for another address', 'member', [], 'x509: certificate is valid for 192.0.2.9, not 127.0.0.1'],
  ])(
    'a peer listener rejects a client before any request and logs why (certificate: %s)',
    async (_what, commonName, flags, reason) => {
      const [port = 0] = await lastingPorts(1);
      const events: LogEvent[] = [];
      const requests: unknown[] = [];
      const listeners = await listenForPeers({
        urls: [`https://127.0.0.1:${port}`],
        tls: secured(`--peer-trusted-ca-file=${join(folder, 'ca')}`, ...flags),
        handle: (request) => void requests.push(request),
        log: (event) => void events.push(event),
      });
      const hosts = flags.length > 0 ? ['127.0.0.1'] : ['192.0.2.9'];
      const pair = commonName === undefined ? {} : await authority.issue({ commonName, hosts });
      const socket = connect({ port, host: '127.0.0.1', ca: authority.cert, ...pair });
      // The client sends nothing, so the listener must not wait for a request.
      await new Promise((resolve) => socket.on('error', () => {}).on('close', resolve));
      await listeners.close();
      expect(requests).toEqual([]);
      expect(events).toHaveLength(1);
      const [event] = events;
      expect(event).toMatchObject({ level: 'warn', message: 'rejected connection on peer endpoint' });
      expect(event?.fields?.['error']).toContain(reason);
      expect(event?.fields?.['remote-addr']).toMatch(/^127\.0\.0\.1:\d+$/);
    },
  );
});

describe('a listener that refuses a member', () => {
  it.each<[string, ConnectionOptions]>([
    ['TLS 1.3', {}],
    ['TLS 1.2', { maxVersion: 'TLSv1.2' }],
  ])(
    'a peer listener closes the connection of a rejected member without sending a response (%s)',
    async (_what, options) => {
      const [port = 0] = await lastingPorts(1);
      const listeners = await listenForPeers({
        urls: [`https://127.0.0.1:${port}`],
        tls: secured(`--peer-trusted-ca-file=${join(folder, 'ca')}`, '--peer-cert-allowed-cn=member'),
        handle: (_request, response) => response.end('unexpected'),
        log: () => undefined,
      });
      const pair = await authority.issue({ commonName: 'stranger', hosts: ['127.0.0.1'] });
      const socket = connect({ port, host: '127.0.0.1', ca: authority.cert, ...pair, ...options });
      const received: Buffer[] = [];
      socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
      await new Promise((resolve) =>
        socket
          .on('error', () => {})
          .on('data', (chunk: Buffer) => received.push(chunk))
          .on('close', resolve),
      );
      await listeners.close();
      expect(received).toEqual([]);
    },
  );

  it('a peer listener that rejects other certificates accepts a member whose certificate is allowed', async () => {
    const [port = 0] = await lastingPorts(1);
    const listeners = await listenForPeers({
      urls: [`https://127.0.0.1:${port}`],
      tls: secured(`--peer-trusted-ca-file=${join(folder, 'ca')}`, '--peer-cert-allowed-cn=member,friend'),
      handle: (_request, response) => response.end('welcome'),
      log: () => undefined,
    });
    const pair = await authority.issue({ commonName: 'friend', hosts: ['127.0.0.1'] });
    const dialer = new Dialer({
      tls: () => ({ ca: authority.cert, cert: pair.cert, key: pair.key }),
      idleTimeoutMs: 5_000,
    });
    const ask = () => dialer.exchange({ method: 'GET', url: `https://127.0.0.1:${port}`, path: '/', headers: {} });
    expect([await ask(), await ask()].map(({ text }) => text.toString())).toEqual(['welcome', 'welcome']);
    dialer.close();
    await listeners.close();
  });
});
