import { writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  askPeer,
  parseMetrics,
  readCertificateFile,
  readMetrics,
  readServedCertificate,
} from '../../../../src/client/inspect/index.ts';
import { connectFailureOf } from '../../../../src/client/inspect/failures.ts';
import { HttpRequestError, type TlsFiles } from '../../../../src/client/index.ts';
import {
  type Authority,
  type CertificatePair,
  issueAuthority,
  type Validity,
} from '../../../../src/server/pki/index.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const dayMs = 24 * 60 * 60 * 1000;
const untilDay = (days: number): Validity => ({
  notBefore: new Date(Date.now() - 400 * dayMs),
  notAfter: new Date(Date.now() + days * dayMs),
});

const servers: Server[] = [];
let authority: Authority;
let pair: CertificatePair;
const folder = temporaryFolder('inspect-');
let files: TlsFiles;

beforeAll(async () => {
  authority = await issueAuthority('etcd-ca', untilDay(1000));
  pair = await issueFor(300);
  const path = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  files = {
    certFile: path('client.crt', pair.cert),
    keyFile: path('client.key', pair.key),
    caFile: path('ca.crt', `some words\n${authority.cert}${pair.cert}`),
    serverName: '',
    skipVerify: false,
  };
});
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

const issueFor = (days: number): Promise<CertificatePair> =>
  authority.issue({ commonName: 'm', hosts: ['127.0.0.1'], usages: ['server', 'client'] }, untilDay(days));

async function listen(server: Server): Promise<number> {
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

describe('the certificate that a server presents', () => {
  it.each([5, -1])(
    'a server certificate that is valid for %i days can be read without a client certificate',
    async (days) => {
      const served = await issueFor(days);
      const mutual = { requestCert: true, rejectUnauthorized: true, ca: authority.cert };
      const port = await listen(createHttpsServer({ ...served, ...mutual }));
      const read = await readServedCertificate(`https://127.0.0.1:${port}`, {}, 10_000);
      expect(read?.host).toBe('127.0.0.1');
      expect(new Date(read?.certificate.validTo ?? 0).getTime()).toBeCloseTo(Date.now() + days * dayMs, -5);
    },
  );

  it('a plaintext endpoint has no server certificate to read', async () => {
    expect(await readServedCertificate('http://127.0.0.1:1', {}, 10)).toBeUndefined();
  });

  it('reading the certificate of a silent server times out', async () => {
    const port = await listen((await import('node:net')).createServer());
    await expect(readServedCertificate(`https://127.0.0.1:${port}`, {}, 20)).rejects.toThrow('no answer');
  });
});

describe('the certificates of a file', () => {
  it('all certificates in a file are read', () => {
    expect(readCertificateFile(files.caFile).map(({ subject }) => subject)).toEqual(['CN=etcd-ca', 'CN=m']);
  });

  it('a missing file or a key file yields no certificates', () => {
    expect(readCertificateFile(join(folder, 'missing'))).toEqual([]);
    expect(readCertificateFile(files.keyFile)).toEqual([]);
  });
});

describe('a peer URL that does not answer', () => {
  async function closedUrl(): Promise<string> {
    const server = createHttpServer();
    const port = await listen(server);
    await new Promise((resolve) => server.close(resolve));
    return `http://127.0.0.1:${port}`;
  }

  it('a peer port at which nothing listens is closed, because the connection is refused', async () => {
    expect(await askPeer(await closedUrl(), {}, 10_000)).toMatchObject({ kind: 'closed', reason: 'refused' });
  });

  it('a refused connection says nothing about a peer port if a proxy may be in between', async () => {
    const url = await closedUrl();
    const answer = await askPeer(url, { variables: { HTTPS_PROXY: url } }, 10_000);
    expect(answer).toEqual({ kind: 'unknown', error: expect.any(String) });
  });

  it('a peer port that accepts the connection and stays silent hangs', async () => {
    const port = await listen(createHttpServer());
    expect(await askPeer(`http://127.0.0.1:${port}`, {}, 300)).toEqual({ kind: 'hangs', error: 'no answer in time' });
  });

  it.each([
    ['no-route', Object.assign(new Error('x'), { code: 'EHOSTUNREACH', syscall: 'connect' })],
    ['no-route', Object.assign(new Error('x'), { code: 'ENETUNREACH', syscall: 'connect' })],
    ['unresolved', Object.assign(new Error('x'), { code: 'ENOTFOUND', syscall: 'getaddrinfo' })],
    ['unresolved', Object.assign(new Error('x'), { code: 'EAI_AGAIN', syscall: 'getaddrinfo' })],
    ['timeout', new HttpRequestError('timeout')],
    [undefined, new HttpRequestError(404)],
    [undefined, new Error('no answer in time')],
  ])('the reason %s of a failed connection comes from the codes of the error', (reason, error) => {
    expect(connectFailureOf(error)).toBe(reason);
  });
});

describe('metrics', () => {
  it("metrics are read with the client's certificates", async () => {
    const mutual = { requestCert: true, rejectUnauthorized: true, ca: authority.cert };
    const port = await listen(createHttpsServer({ ...pair, ...mutual }, (_, answer) => answer.end('up 1\n')));
    expect(await readMetrics(`https://127.0.0.1:${port}`, { tls: files }, 10_000)).toMatchObject([
      { name: 'up', value: 1 },
    ]);
  });

  it('metrics and server certificates are read through HTTPS_PROXY', async () => {
    const port = await listen(createHttpsServer(pair, (_, answer) => answer.end('up 1\n')));
    const proxy = createHttpServer().on('connect', (_, socket) => {
      const member = connect(port, '127.0.0.1').on('error', () => socket.destroy());
      socket.on('error', () => member.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
      socket.pipe(member).pipe(socket);
    });
    const variables = { HTTPS_PROXY: `http://127.0.0.1:${await listen(proxy)}` };
    // Loopback addresses bypass the proxy, but this name for a loopback address does not.
    const url = 'https://member.localhost:1';
    expect(await readMetrics(url, { tls: { ...files, serverName: '127.0.0.1' }, variables }, 30_000)).toHaveLength(1);
    await expect(readMetrics(url, { tls: files, variables }, 30_000)).rejects.toThrow('member.localhost');
    expect((await readServedCertificate(url, { variables }, 30_000))?.certificate.subject).toBe('CN=m');
  });

  it('reading metrics from an endpoint that does not serve them fails with the HTTP status', async () => {
    const port = await listen(createHttpServer((_, answer) => answer.writeHead(404).end()));
    await expect(readMetrics(`http://127.0.0.1:${port}`, {}, 10_000)).rejects.toThrow('status 404');
  });

  // With quadratic work, each of these lines of two megabytes would take far longer than the test may run.
  it.each([
    ['a long word', `a{${'x'.repeat(2e6)}} 1`, 1],
    ['labels that never end', `a{x="${'x=\\"'.repeat(5e5)}`, 0],
    ['many braces', `a{${'} }x'.repeat(5e5)}`, 0],
    ['many spaces', `a{}${' '.repeat(2e6)}`, 0],
    ['a long name', 'a'.repeat(2e6), 0],
  ])('the metrics parser gets through a line with %s', (_, line, count) => {
    expect(parseMetrics(`${line}\nb 2`)).toHaveLength(count + 1);
  });

  it('the metrics parser keeps a brace inside the value of a label', () => {
    expect(parseMetrics('a{b="} 1", c="\\\\",} 2')).toEqual([
      { name: 'a', labels: new Map(Object.entries({ b: '} 1', c: '\\' })), value: 2 },
    ]);
  });

  it('the metrics parser handles labels, comments and unusual numbers', () => {
    const text = '# HELP a b\na{le="+Inf",To="x\\"y, z"} 1e+06 1700000000\r\nb -Inf\nno sample\n\nc{} 0.5';
    expect(parseMetrics(text).map(({ name, labels, value }) => [name, Object.fromEntries(labels), value])).toEqual([
      ['a', { le: '+Inf', To: 'x"y, z' }, 1_000_000],
      ['b', {}, Number.NEGATIVE_INFINITY],
      ['c', {}, 0.5],
    ]);
  });
});
