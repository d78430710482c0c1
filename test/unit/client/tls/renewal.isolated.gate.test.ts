import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ServerCredentials } from '@grpc/grpc-js';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import type { TlsFiles } from '../../../../src/client/index.ts';
import { readTls } from '../../../../src/client/tls/tls.ts';
import { type Authority, issueAuthority } from '../../../support/pki.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { startEchoServer } from '../../protocol/grpc/echo-server.ts';
import { channelTo } from '../../../support/grpc/harness.ts';
import { echo, rejection } from '../../../support/grpc/methods.ts';

const directory = temporaryFolder('renewal-');
let files: TlsFiles;
let former: Authority;
let next: Authority;

beforeAll(async () => {
  const path = (name: string): string => join(directory, name);
  files = { certFile: path('cert'), keyFile: path('key'), caFile: path('ca'), serverName: '', skipVerify: false };
  former = await issueAuthority('former');
  next = await issueAuthority('next');
});
afterEach(() => void vi.restoreAllMocks());

async function replaceFiles(authority: Authority): Promise<void> {
  const { cert, key } = await authority.issue({ commonName: 'client', client: true });
  await writeFile(files.certFile, cert);
  await writeFile(files.keyFile, key);
  await writeFile(files.caFile, authority.cert);
}

async function serve(authority: Authority) {
  const { cert, key } = await authority.issue({ commonName: 'etcd', hosts: ['127.0.0.1', 'localhost'] });
  const pair = { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) };
  return startEchoServer(ServerCredentials.createSsl(Buffer.from(authority.cert), [pair], true));
}

/** Advances the clock without really waiting. */
const later = (): void => {
  const now = performance.now();
  vi.spyOn(performance, 'now').mockReturnValue(now + 5000);
};

describe('renewed files', () => {
  it.each(['127.0.0.1', 'localhost'])(
    'renewed certificate files are used for a later connection to %s',
    async (host) => {
      await replaceFiles(former);
      const { options } = await readTls(files);
      const server = await serve(next);
      const channel = channelTo({ kind: 'tcp', host, port: server.port }, { tls: options });
      expect(await rejection(channel.unary(echo.unary, 'x'))).toMatchObject({ cause: { phase: 'tls' } });
      await replaceFiles(next);
      later();
      expect(await channel.unary(echo.unary, 'x')).toBe('x');
      server.stop();
    },
  );

  it('renewed certificate files are ignored while the certificate and key do not match', async () => {
    await replaceFiles(former);
    const { options } = await readTls(files);
    const server = await serve(former);
    await writeFile(files.keyFile, (await next.issue({ commonName: 'other' })).key);
    later();
    const channel = channelTo({ kind: 'tcp', host: '127.0.0.1', port: server.port }, { tls: options });
    expect(await channel.unary(echo.unary, 'x')).toBe('x');
    server.stop();
  });
});
