import { createPrivateKey, X509Certificate } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import { readForeignPem } from '../../../../src/client/tls/foreign-pem.ts';
import { type CertificatePair, issueAuthority } from '../../../support/pki.ts';

let pair: CertificatePair;
let other: CertificatePair;
beforeAll(async () => {
  pair = await issueAuthority('first');
  other = await issueAuthority('second');
});

/** Encodings and layouts in which users' PEM files occur. */
const forms: Readonly<Record<string, (text: string) => Buffer>> = {
  'a byte-order mark': (text) => Buffer.from(`\ufeff${text}`),
  'UTF-16 with a mark': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16, the other way around': (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  'CRLF at its line ends': (text) => Buffer.from(text.replaceAll('\n', '\r\n')),
  'CR alone': (text) => Buffer.from(text.replaceAll('\n', '\r')),
  'base64 around it': (text) => Buffer.from(Buffer.from(text).toString('base64')),
  'base64 in lines, twice': (text) =>
    Buffer.from(Buffer.from(Buffer.from(text).toString('base64').replaceAll(/.{76}/g, '$&\n')).toString('base64')),
  'an indentation': (text) => Buffer.from(text.replaceAll(/^/gm, '    ')),
  'line ends spelled out, in quotes': (text) => Buffer.from(JSON.stringify(text)),
  'no line breaks': (text) => Buffer.from(text.replaceAll('\n', '')),
  'spaces as line ends, after a comment': (text) => Buffer.from(`# Issuer: a ${text.replaceAll('\n', ' ')}\n`),
  'line ends spelled out, after a comment': (text) => Buffer.from(`# Issuer: a\n${text}`.replaceAll('\n', '\\n')),
  'no line break between its blocks': (text) => Buffer.from(text.replaceAll(/^(-----END.*)\n/gm, '$1')),
  'a comment before it': (text) => Buffer.from(`# Issuer: a\n#\n${text}`),
  'text before it': (text) => Buffer.from(`Certificate:\n    Data:\n${text}`),
};

/** Returns the PEM text that the client extracts from these bytes. */
function pemOf(bytes: Buffer, wanted: 'certificate' | 'key'): string {
  const found = readForeignPem(bytes, wanted);
  if (!(found instanceof Uint8Array)) throw new Error('not read');
  return found.toString();
}

describe.each(Object.keys(forms))('a file with %s', (form) => {
  const read = (text: string): string => pemOf(forms[form]!(text), 'certificate');

  it('certificates are read from a PEM file with unusual formatting', () => {
    const certificates = read(pair.cert + other.cert).match(/-----BEGIN.*?-----END CERTIFICATE-----\n/gs) ?? [];
    expect(certificates.map((pem) => new X509Certificate(pem).subject)).toEqual(['CN=first', 'CN=second']);
    expect(createPrivateKey(read(pair.key)).equals(createPrivateKey(pair.key))).toBe(true);
  });

  it.each(['#', '# ', '  ## ', '// '])('a certificate that is commented out with %j is skipped', (sign) => {
    const retired = pair.cert.replaceAll(/^(?=.)/gm, sign);
    expect(read(retired + other.cert + retired)).toBe(read(other.cert));
  });
});

it.each(['x', 'retired: ', '-'])('as in Go, a certificate whose first line begins with %j is skipped', (start) => {
  const read = (text: string): string => pemOf(Buffer.from(text), 'certificate');
  expect(read(start + pair.cert + other.cert)).toBe(read(other.cert));
  expect(read(other.cert + start + pair.cert)).toBe(read(other.cert));
});

describe('DER', () => {
  it('a DER certificate is read, in binary or base64', () => {
    const der = new X509Certificate(pair.cert).raw;
    for (const bytes of [der, Buffer.from(der.toString('base64'))]) {
      expect(new X509Certificate(pemOf(bytes, 'certificate')).subject).toBe('CN=first');
    }
  });

  it.each(['pkcs8', 'sec1'] as const)('a DER private key is read (%s)', (type) => {
    const key = createPrivateKey(pair.key);
    const read = pemOf(key.export({ type, format: 'der' }), 'key');
    expect(createPrivateKey(read).equals(key)).toBe(true);
  });

  it('an encrypted DER private key is recognized as encrypted', () => {
    const encrypted = createPrivateKey(pair.key).export({
      type: 'pkcs8',
      format: 'der',
      cipher: 'aes-256-cbc',
      passphrase: 'secret',
    });
    expect(readForeignPem(encrypted, 'key')).toMatchObject({
      command: expect.stringMatching(/^openssl pkey -inform der/),
    });
  });
});

/** The first bytes of files in these formats. */
const foreign = {
  'PKCS #12': '308203e7020103308203ad06092a864886f70d010701',
  'PKCS #7': '308201a506092a864886f70d010702a0820196',
  'Java key store': 'feedfeed0000000200000001',
};

describe('a file that has to be converted', () => {
  it.each([
    ['PKCS #12', 'certificate', /^openssl pkcs12 -in FILE -clcerts -nokeys/],
    ['PKCS #12', 'key', /^openssl pkcs12 -in FILE -nocerts/],
    ['PKCS #12', 'authorities', /^openssl pkcs12 -in FILE -cacerts/],
    ['PKCS #7', 'certificate', /^openssl pkcs7 -inform der -in FILE -print_certs/],
    ['Java key store', 'certificate', /^keytool/],
  ] as const)(
    'if a %s file is given as a %s, the error shows a command that converts the file',
    (name, wanted, command) => {
      const found = readForeignPem(Buffer.from(foreign[name], 'hex'), wanted);
      expect(found).toEqual({ name: expect.stringContaining(name), command: expect.stringMatching(command) });
    },
  );

  it('the error for a PKCS #7 file in PEM form shows a command that converts the file', () => {
    const text = Buffer.from('-----BEGIN PKCS7-----\nMAAA\n-----END PKCS7-----\n');
    expect(readForeignPem(text, 'certificate')).toMatchObject({ command: expect.stringContaining('-inform pem') });
  });

  it('arbitrary text is not mistaken for a certificate format', () => {
    for (const text of ['', 'x', 'no certificate', '0', '{"a":1}'])
      expect(readForeignPem(Buffer.from(text), 'certificate')).toBeUndefined();
  });
});
