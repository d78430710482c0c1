import http2 from 'node:http2';
import net, { type Server } from 'node:net';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import tls from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { openClient, type TlsFiles } from '../../../../src/client/index.ts';
import { explanationLines } from '../../../../src/client/index.ts';
import { textOf } from '../../../support/advice.ts';
import { type Authority, issueAuthority, writePair } from '../../../support/pki.ts';
import { portOf } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { configFor } from '../support/config.ts';

const directory = temporaryFolder('handshakes-');
let authority: Authority;
const servers: Server[] = [];
const none: TlsFiles = { certFile: '', keyFile: '', caFile: '', serverName: '', skipVerify: false };
let files: Record<'trusting' | 'wrongAuthority' | 'withClient' | 'withExpired' | 'withStranger', TlsFiles>;

beforeAll(async () => {
  authority = await issueAuthority('test authority');
  const other = await issueAuthority('another authority');
  const ca = await writePair(directory, 'ca', authority);
  const otherCa = await writePair(directory, 'other-ca', other);
  const pair = async (name: string, issuer: Authority, expired = false) => {
    const written = await writePair(directory, name, await issuer.issue({ commonName: name, client: true, expired }));
    return { ...none, caFile: ca.cert, certFile: written.cert, keyFile: written.key };
  };
  files = {
    trusting: { ...none, caFile: ca.cert },
    wrongAuthority: { ...none, caFile: otherCa.cert },
    withClient: await pair('client', authority),
    withExpired: await pair('late', authority, true),
    withStranger: await pair('stranger', other),
  };
});

afterAll(async () => {
  for (const server of servers) server.close();
});

async function listen(server: Server, socket?: string): Promise<string> {
  servers.push(server);
  await new Promise<void>((resolve) =>
    socket === undefined ? server.listen(0, '127.0.0.1', resolve) : server.listen(socket, resolve),
  );
  return socket ?? `127.0.0.1:${portOf(server)}`;
}

async function listening(server: Server): Promise<Server> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return server;
}

interface Certificate {
  readonly hosts?: readonly string[];
  readonly expired?: boolean;
}

/** A TLS server that speaks HTTP/2 and answers nothing. */
async function secureServer(
  { hosts = ['127.0.0.1', 'localhost'], expired = false }: Certificate = {},
  options: TlsOptions = {},
): Promise<string> {
  const pair: SecureContextOptions = await authority.issue({ commonName: 'etcd', hosts, expired });
  const server = http2.createSecureServer({ ...pair, ...options });
  server.on('sessionError', () => undefined);
  return listen(server);
}

const demanding = (): TlsOptions => ({ requestCert: true, rejectUnauthorized: true, ca: authority.cert });

/** Returns the explanation that is reported while a call waits for an unreachable endpoint. */
async function trouble(endpoint: string, tls?: TlsFiles): Promise<string[]> {
  const stop = new AbortController();
  const told = new Promise<string[]>((resolve, reject) => {
    openClient(configFor([endpoint], tls && { tls }), {
      onRetry: (explanations) => resolve(explanationLines(explanations).map(textOf)),
    })
      .then((client) => client.kv.put({}, { signal: stop.signal }).finally(() => client.close()))
      .then(
        () => reject(new Error('the call was answered')),
        () => undefined,
      );
  });
  try {
    return await told;
  } finally {
    stop.abort();
  }
}

describe("the server's certificate", () => {
  it("the error explains that the server's certificate is from an unknown CA", async () => {
    const endpoint = `https://${await secureServer()}`;
    expect(await trouble(endpoint)).toEqual([
      `${endpoint}: TLS: the server's certificate is signed by an unknown authority`,
      'hint: give the certificate of the CA that signed it with --cacert=FILE (ETCDCTL_CACERT)',
    ]);
  });

  it("the error explains that the server's certificate is not from the CA in --cacert", async () => {
    const endpoint = await secureServer();
    expect(await trouble(endpoint, files.wrongAuthority)).toEqual([
      `${endpoint}: TLS: the server's certificate is signed by an unknown authority: ${files.wrongAuthority.caFile} did not sign it`,
      'hint: check --cacert (ETCDCTL_CACERT)',
    ]);
  });

  it('the error names a certificate of --cacert that was skipped because it is indented', async () => {
    const [other, signer] = await Promise.all(
      [files.wrongAuthority, files.trusting].map(({ caFile }) => readFile(caFile, 'utf8')),
    );
    const caFile = join(directory, 'bundle.crt');
    await writeFile(caFile, `${other}\n${signer!.replaceAll(/^/gm, '    ')}`);
    expect(await trouble(await secureServer(), { ...none, caFile })).toEqual([
      expect.stringContaining(`unknown authority, and 1 of the certificates in ${caFile} could not be used`),
      expect.stringContaining('indented'),
    ]);
  });

  it('no server is trusted if the CA file contains no certificate', async () => {
    const empty = join(directory, 'empty.crt');
    await writeFile(empty, '');
    const endpoint = await secureServer();
    expect((await trouble(endpoint, { ...none, caFile: empty }))[0]).toContain('signed by an unknown authority');
  });

  it("the error explains that the server's certificate is for other host names", async () => {
    const endpoint = await secureServer({ hosts: ['etcd.example.com', '10.0.0.1'] });
    expect((await trouble(endpoint, files.trusting))[0]).toBe(
      `${endpoint}: TLS: the server's certificate is not for 127.0.0.1; it names etcd.example.com, 10.0.0.1`,
    );
    expect((await trouble(endpoint, { ...files.trusting, serverName: 'else.example.com' }))[0]).toContain(
      'not for else.example.com;',
    );
  });

  it("the error explains that the server's certificate has expired", async () => {
    expect((await trouble(await secureServer({ expired: true }), files.trusting))[0]).toContain('has expired');
  });
});

describe("the client's certificate", () => {
  it.each(['TLSv1.2', 'TLSv1.3'] as const)(
    'the error explains that the server requires a client certificate (%s)',
    async (maxVersion) => {
      const endpoint = await secureServer({}, { ...demanding(), maxVersion });
      expect(await trouble(endpoint, files.trusting)).toEqual([
        `${endpoint}: TLS: the server asks for a client certificate`,
        'hint: give --cert=FILE and --key=FILE (ETCDCTL_CERT, ETCDCTL_KEY)',
      ]);
    },
  );

  it.each(['TLSv1.2', 'TLSv1.3'] as const)(
    'the error explains why the server rejects a client certificate that has expired or is from another CA (%s)',
    async (maxVersion) => {
      const endpoint = await secureServer({}, { ...demanding(), maxVersion });
      for (const tls of [files.withExpired, files.withStranger]) {
        expect((await trouble(endpoint, tls))[0]).toContain(`rejected the client certificate ${tls.certFile}`);
      }
    },
  );
});

describe('a short command', () => {
  const get = async (endpoints: readonly string[], tls: TlsFiles) => {
    const deadline = Deadline.after(60_000);
    const client = await openClient(configFor(endpoints, { tls }));
    const error: unknown = await client.kv.range({}, { deadline }).catch((error: unknown) => error);
    client.close();
    return { error, isEarly: !deadline.hasPassed };
  };

  it('a certificate error fails a call before its timeout, but still with the message "context deadline exceeded"', async () => {
    const bad = [await secureServer({ expired: true }), await secureServer({ hosts: ['else.example.com'] })];
    for (const endpoints of [bad, bad.slice(1), [await secureServer({}, demanding())]]) {
      const { error, isEarly } = await get(endpoints, files.trusting);
      expect(error).toMatchObject({ message: 'context deadline exceeded', code: 4, kind: 'rpc' });
      expect(isEarly).toBe(true);
    }
  });

  it("a call does not fail early on one endpoint's certificate error if another endpoint is merely down", async () => {
    const server = net.createServer();
    const port = portOf(await listening(server));
    server.close();
    const endpoints = [await secureServer({ expired: true }), `127.0.0.1:${port}`];
    const client = await openClient(configFor(endpoints, { tls: files.trusting }));
    const outcome = client.kv.range({}, { deadline: Deadline.after(2500) }).catch((error: unknown) => error);
    const soon = new Promise((resolve) => setTimeout(resolve, 1800, 'still waiting'));
    expect(await Promise.race([outcome, soon])).toBe('still waiting');
    await outcome;
    client.close();
  });
});

describe('the wrong protocol', () => {
  it('the error explains that the client used plaintext although the server expects TLS', async () => {
    const endpoint = `http://${await secureServer()}`;
    const [cause, hint] = await trouble(endpoint);
    expect(cause).toBe(
      `${endpoint}: the server does not answer in plaintext HTTP/2: it wants TLS, is restarting, or is not etcd`,
    );
    expect(hint).toMatch(/https:\/\/.*--cacert/);
  });

  it('the error explains that the client used TLS although the server expects plaintext HTTP/2', async () => {
    const server = http2.createServer();
    server.on('sessionError', () => undefined);
    const [cause, hint] = await trouble(await listen(server), files.trusting);
    expect(cause).toMatch(/plaintext/);
    expect(hint).toContain('http://');
  });

  it('the error explains the cause when a plaintext server closes a TLS connection, as etcd does', async () => {
    const server = net.createServer((socket) => socket.once('data', () => socket.destroy()));
    const [cause] = await trouble(await listen(server), files.trusting);
    expect(cause).toContain('the server hung up during the TLS handshake: it probably speaks plaintext');
  });

  it('the error explains that a TLS server speaks only HTTP/1', async () => {
    const pair = await authority.issue({ commonName: 'proxy', hosts: ['127.0.0.1'] });
    const [cause] = await trouble(
      await listen(tls.createServer({ ...pair, ALPNProtocols: ['http/1.1'] })),
      files.trusting,
    );
    expect(cause).toContain('does not offer HTTP/2');
  });
});

describe('a socket in the file system', () => {
  it('the error explains that the unix socket does not exist', async () => {
    const endpoint = `unix://${join(directory, 'missing.sock')}`;
    expect((await trouble(endpoint))[0]).toBe(`${endpoint}: there is no such socket`);
  });

  it("TLS over a unix socket verifies the certificate against the socket's file name", async () => {
    const pair = await authority.issue({ commonName: 'etcd', hosts: ['localhost'] });
    const server = http2.createSecureServer(pair);
    const path = await listen(server, join(directory, 'localhost:1'));
    const hosts: unknown[] = [];
    server.on('stream', (stream: http2.ServerHttp2Stream, headers) => {
      hosts.push(headers[':authority']);
      stream.respond(
        { ':status': 200, 'content-type': 'application/grpc', 'grpc-status': '12', 'grpc-message': 'reached' },
        { endStream: true },
      );
    });
    const client = await openClient(configFor([`unixs://${path}`], { tls: files.trusting }));
    await expect(client.kv.put({})).rejects.toThrow('reached');
    expect(hosts).toEqual(['localhost:1']);
    client.close();
  });
});

it("the client skips verifying the server's certificate if asked to", async () => {
  const pair = await authority.issue({ commonName: 'etcd', hosts: ['etcd.example.com'], expired: true });
  const server = http2.createSecureServer(pair);
  server.on('stream', (stream: http2.ServerHttp2Stream) => {
    stream.respond(
      { ':status': 200, 'content-type': 'application/grpc', 'grpc-status': '12', 'grpc-message': 'reached' },
      { endStream: true },
    );
  });
  const client = await openClient(configFor([await listen(server)], { tls: { ...none, skipVerify: true } }));
  await expect(client.kv.put({})).rejects.toThrow('reached');
  client.close();
});
