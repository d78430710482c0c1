import { createServer as createPlainServer } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Dialer } from '../../../../src/server/peer/request.ts';
import type { PeerTls } from '../../../../src/server/peer/tls-agent.ts';
import { issueAuthority } from '../../../support/pki.ts';
import { needs } from '../../../support/skipped.ts';

let server: Server;
let ca = '';
let url = '';
let requests = 0;

beforeAll(async () => {
  const authority = await issueAuthority('peers');
  ca = authority.cert;
  const pair = await authority.issue({ commonName: 'member', hosts: ['127.0.0.1'] });
  server = createServer({ cert: pair.cert, key: pair.key }, (_request, response) => response.end('hello'));
  server.on('request', () => requests++);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close());

async function ask(tls: Partial<PeerTls>): Promise<string> {
  const dialer = new Dialer({
    tls: () => ({ ca, cert: undefined, key: undefined, ...tls }),
    idleTimeoutMs: 60_000,
  });
  try {
    return (await dialer.exchange({ method: 'GET', url, path: '/', headers: {} })).text.toString();
  } finally {
    dialer.close();
  }
}

describe('who dials another member over TLS', () => {
  it('a member that connects over TLS accepts a peer with a trusted CA and an allowed name', async () => {
    expect(await ask({})).toBe('hello');
    const seen: unknown[] = [];
    expect(await ask({ refusalOf: ({ commonName }) => void seen.push(commonName) })).toBe('hello');
    expect(seen).toEqual(['member']);
  });

  it.each<[string, Partial<PeerTls>, string]>([
    ['a name that is not allowed', { refusalOf: () => 'this name is not allowed' }, 'this name is not allowed'],
    ['another authority', { ca: undefined }, 'signed by unknown authority'],
    ['the name of another host', { serverName: 'elsewhere' }, 'not elsewhere'],
  ])('a member that connects over TLS rejects %s', async (_what, tls, reason) => {
    const before = requests;
    await expect(ask(tls)).rejects.toThrow(reason);
    expect(requests).toBe(before);
  });
});

describe('who dials another member from an address of its own', () => {
  needs('loopback addresses besides 127.0.0.1');

  it.each(['http', 'https'])('a connection over %s comes from the configured local address', async (scheme) => {
    const seen: (string | undefined)[] = [];
    const count = (socket: Socket): void => void seen.push(socket.remoteAddress);
    const plain = createPlainServer((_request, response) => response.end('hello'));
    const listening = scheme === 'https' ? server : plain;
    await new Promise<void>((resolve) => plain.listen(0, '127.0.0.1', resolve));
    listening.on('connection', count);
    const target = scheme === 'https' ? url : `http://127.0.0.1:${(plain.address() as AddressInfo).port}`;
    const dialer = new Dialer({
      tls: () => ({ ca, cert: undefined, key: undefined }),
      idleTimeoutMs: 2_000,
      localAddress: '127.0.0.9',
    });
    try {
      await dialer.exchange({ method: 'GET', url: target, path: '/', headers: {} });
      expect(seen).toEqual(['127.0.0.9']);
    } finally {
      dialer.close();
      listening.off('connection', count);
      plain.close();
    }
  });
});
