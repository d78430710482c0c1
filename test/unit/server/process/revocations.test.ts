import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { configure } from '../../../../src/server/process/configure.ts';
import { parseCommandLine } from '../../../../src/server/process/flags/command-line.ts';
import { revokedSerials } from '../../../../src/server/process/tls/revocations.ts';
import { revocations } from '../../../../src/server/process/tls/revocations.ts';
import { withSelfSigned } from '../../../../src/server/process/tls/self-signed.ts';
import { revocationList } from '../../../support/certificate-builder.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const directory = temporaryFolder('revoked-');

const pem = (list: Buffer): string => `-----BEGIN X509 CRL-----\n${list.toString('base64')}\n-----END X509 CRL-----\n`;

const shown = (...serials: string[]) => ({ serials });

describe('a revocation list', () => {
  it.each(['DER', 'PEM'])('certificates in a revocation list are rejected: %s', (form) => {
    const path = join(directory, form);
    const list = revocationList(['0abc', '7f01']);
    writeFileSync(path, form === 'DER' ? list : pem(list));
    const verdict = revocations(path);
    expect(verdict(shown('0ABC'))).toBe('transport: certificate serial abc revoked');
    expect(verdict(shown('7F01'))).toBe('transport: certificate serial 7f01 revoked');
    expect(verdict(shown('7F02'))).toBeUndefined();
    expect(verdict(shown('01', '0abc'))).toBe('transport: certificate serial abc revoked');
  });

  it('every list of a revocation file counts, and a damaged later list makes the file invalid', () => {
    const lists = [revocationList(['01']), revocationList([]), revocationList(['02'])];
    for (const file of [Buffer.concat(lists), Buffer.from(lists.map(pem).join('# the next authority\n'))]) {
      expect(revokedSerials(file)).toEqual(new Set(['1', '2']));
      expect(() => revokedSerials(file.subarray(0, -30))).toThrow('x509: malformed crl');
    }
    expect(() => revokedSerials(Buffer.alloc(0))).toThrow('x509: malformed crl');
  });

  it('a revocation list is reloaded when it changes, and all peers are rejected while it is unreadable', () => {
    const path = join(directory, 'changing');
    writeFileSync(path, revocationList(['01']));
    const verdict = revocations(path);
    expect(verdict(shown('02'))).toBeUndefined();
    writeFileSync(path, revocationList(['01', '02', '03']));
    expect(verdict(shown('02'))).toBe('transport: certificate serial 2 revoked');
    rmSync(path);
    expect(verdict(shown('05'))).toMatch(/^the certificate revocation list cannot be read: ENOENT/);
  });

  it('a missing or malformed revocation list is rejected at startup', () => {
    expect(() => revocations(join(directory, 'none'))).toThrow(/none cannot be read: ENOENT/);
    writeFileSync(join(directory, 'text'), 'nonsense');
    expect(() => revocations(join(directory, 'text'))).toThrow(/text cannot be read: /);
    const list = revocationList(['01', '02']);
    for (let size = 1; size < list.length; size += 1) {
      expect(() => revokedSerials(list.subarray(0, size))).toThrow(/^x509: malformed/);
    }
  });

  it('a revocation list may be empty and may contain the time of its next update', () => {
    expect(revokedSerials(revocationList([]))).toEqual(new Set());
    expect(revokedSerials(revocationList(['05'], 2))).toEqual(new Set(['5']));
  });

  it('without a revocation list, every certificate is accepted', () => {
    expect(revocations('')(shown('01'))).toBeUndefined();
  });
});

describe('certificates that a server has made itself', () => {
  const settings = (...flags: string[]) =>
    configure({
      commandLine: parseCommandLine([`--data-dir=${join(directory, 'data')}`, '--name=a', ...flags]),
      env: {},
      readFile: () => '',
    }).settings;
  const https = [
    '--listen-client-urls=https://127.0.0.1:1',
    '--advertise-client-urls=https://127.0.0.1:1',
    '--auto-tls',
  ];

  it('self-signed certificates are stored in the data directory, readable only by their owner, and reused', async () => {
    const made = (await withSelfSigned(settings(...https), () => undefined)).clientTls;
    expect(made.certFile).toBe(join(directory, 'data/fixtures/client/cert.pem'));
    const pem = readFileSync(made.certFile, 'utf8');
    const certificate = new X509Certificate(pem);
    expect(certificate.checkIP('127.0.0.1')).toBe('127.0.0.1');
    expect(certificate.checkPrivateKey(createPrivateKey(readFileSync(made.keyFile)))).toBe(true);
    expect(statSync(made.keyFile).mode & 0o777).toBe(0o600);
    const again = (await withSelfSigned(settings(...https), () => undefined)).clientTls;
    expect(readFileSync(again.certFile, 'utf8')).toBe(pem);
  });

  it('configured certificates take precedence over self-signed certificates', async () => {
    const notes: string[] = [];
    const { clientTls } = await withSelfSigned(
      settings(...https, '--cert-file=c', '--key-file=k'),
      ({ message }) => void notes.push(message),
    );
    expect(clientTls).toMatchObject({ certFile: 'c', keyFile: 'k', auto: false });
    expect(notes).toEqual(['ignoring client auto TLS since certs given']);
  });

  it('self-signed certificates require a validity greater than 0', async () => {
    const told = settings(...https, '--self-signed-cert-validity=0');
    await expect(withSelfSigned(told, () => undefined)).rejects.toThrow(/greater than 0/);
  });
});
