import { generateKeyPairSync } from 'node:crypto';
import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { TlsFiles } from '../../../../src/client/index.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { readTls } from '../../../../src/client/tls/tls.ts';
import { textOf } from '../../../support/advice.ts';
import { issueAuthority } from '../../../support/pki.ts';
import { itWith } from '../../../support/skipped.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const directory = temporaryFolder('tls-');
const none: TlsFiles = { certFile: '', keyFile: '', caFile: '', serverName: '', skipVerify: false };
const path = (name: string): string => (name === '' ? '' : join(directory, name));
const read = (cert: string, key: string, ca = ''): ReturnType<typeof readTls> =>
  readTls({ ...none, certFile: path(cert), keyFile: path(key), caFile: path(ca) });

beforeAll(async () => {
  const authority = await issueAuthority('ca');
  const client = await authority.issue({ commonName: 'client' });
  const other = await authority.issue({ commonName: 'other' });
  const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;
  const encrypted = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' } as const;
  const files = {
    'ca.crt': authority.cert,
    'client.crt': client.cert,
    'client.key': client.key,
    'both.pem': `${client.key}${client.cert}`,
    'other.key': other.key,
    'rsa.key': String(rsa.export({ type: 'pkcs1', format: 'pem' })),
    'encrypted.key': String(rsa.export(encrypted)),
    'encrypted-old.key':
      '-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n-----END RSA PRIVATE KEY-----\n',
    'damaged.crt': '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n',
    'damaged.key': '-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n',
    'request.csr': '-----BEGIN CERTIFICATE REQUEST-----\nAAAA\n-----END CERTIFICATE REQUEST-----\n',
    empty: '',
    text: 'no PEM at all',
  };
  for (const [name, content] of Object.entries(files)) await writeFile(path(name), content);
});

describe('valid TLS files', () => {
  it('a valid certificate, key and CA file are read', async () => {
    const { options, warnings } = await read('client.crt', 'client.key', 'ca.crt');
    expect(Object.keys(options).sort()).toEqual(['ca', 'cert', 'key', 'renewal']);
    expect(String(options.ca)).toContain('BEGIN CERTIFICATE');
    expect(warnings).toEqual([]);
  });

  it('one file may contain both the certificate and the key', async () => {
    expect(Object.keys((await read('both.pem', 'both.pem')).options)).toEqual(['cert', 'key', 'renewal']);
  });

  it('the TLS options may be empty, or only set a server name or skip verification', async () => {
    expect((await readTls(none)).options).toEqual({});
    expect((await readTls({ ...none, serverName: 'etcd.example.com', skipVerify: true })).options).toEqual({
      serverName: 'etcd.example.com',
      skipVerify: true,
    });
  });
});

describe('authorities without any certificate', () => {
  it.each(['empty', 'text'])('a CA file without certificates is accepted with a warning (%s)', async (name) => {
    const { options, warnings } = await read('', '', name);
    expect(options.ca).toBeDefined();
    expect(warnings).toEqual([`${path(name)} (--cacert) holds no certificate: no server will be trusted`]);
  });
});

describe("unusable TLS files fail with Go's messages", () => {
  it.each([
    ['client.crt', '', '', 'KeyFile and CertFile must both be present[key: , cert: DIR/client.crt]'],
    ['', 'client.key', '', 'KeyFile and CertFile must both be present[key: DIR/client.key, cert: ]'],
    ['nope.crt', 'client.key', '', 'open DIR/nope.crt: no such file or directory'],
    ['nope.crt', 'nope.key', '', 'open DIR/nope.crt: no such file or directory'],
    ['client.crt', 'nope.key', '', 'open DIR/nope.key: no such file or directory'],
    ['', '', 'nope.crt', 'open DIR/nope.crt: no such file or directory'],
    ['', '', '.', 'read DIR: is a directory'],
    ['', '', 'ca.crt/x', 'open DIR/ca.crt/x: not a directory'],
    ['client.crt', 'other.key', '', 'tls: private key does not match public key'],
    ['client.crt', 'rsa.key', '', 'tls: private key type does not match public key type'],
    ['empty', 'client.key', '', 'tls: failed to find any PEM data in certificate input'],
    ['text', 'client.key', '', 'tls: failed to find any PEM data in certificate input'],
    [
      'client.key',
      'client.key',
      '',
      'tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched',
    ],
    [
      'request.csr',
      'client.key',
      '',
      'tls: failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks of the following types: [CERTIFICATE REQUEST]',
    ],
    ['client.crt', 'empty', '', 'tls: failed to find any PEM data in key input'],
    ['client.crt', 'client.crt', '', 'tls: found a certificate rather than a key in the PEM for the private key'],
    [
      'client.crt',
      'request.csr',
      '',
      'tls: failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping PEM blocks of the following types: [CERTIFICATE REQUEST]',
    ],
    ['client.crt', 'encrypted.key', '', 'tls: failed to parse private key'],
    ['client.crt', 'encrypted-old.key', '', 'tls: failed to parse private key'],
    ['client.crt', 'damaged.key', '', 'tls: failed to parse private key'],
    ['damaged.crt', 'client.key', '', 'x509: malformed certificate'],
    ['', '', 'damaged.crt', 'x509: malformed certificate'],
    ['', '', 'client.key', 'x509: malformed tbs certificate'],
  ])("unusable TLS files fail with Go's message: cert %s, key %s, cacert %s", async (cert, key, ca, message) => {
    const error = await thrown(() => read(cert, key, ca));
    expect(error).toBeInstanceOf(ClientError);
    expect(error).toMatchObject({ kind: 'config', message: message.replaceAll('DIR', directory) });
    expect(error.details.map(textOf).join()).toMatch(/--(cert|key|cacert)/);
  });

  it('the error for an encrypted private key says how to decrypt it', async () => {
    expect((await thrown(() => read('client.crt', 'encrypted.key'))).details.map(textOf)).toEqual([
      `the private key in ${path('encrypted.key')} is encrypted with a passphrase`,
      'hint: give a decrypted copy as --key=PLAIN.key (`openssl pkey -in KEY -out PLAIN.key`, mode 0600)',
    ]);
  });

  itWith('a user other than root')('the error for an unreadable key file names the file', async () => {
    await chmod(path('other.key'), 0);
    expect((await thrown(() => read('client.crt', 'other.key'))).message).toBe(
      `open ${path('other.key')}: permission denied`,
    );
  });
});

async function thrown(run: () => Promise<unknown>): Promise<ClientError> {
  try {
    await run();
  } catch (error) {
    if (error instanceof ClientError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}
