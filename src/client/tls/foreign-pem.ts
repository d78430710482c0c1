import { createPrivateKey, X509Certificate } from 'node:crypto';
import { attempt, textDecoderFor } from '../../base/index.ts';
import { withoutCommentedBlocks } from '../../protocol/grpc/index.ts';

/**
 * A file format that we cannot read, and the command that converts it to PEM. FILE in the command stands for the file
 * name.
 */
export interface ForeignFormat {
  readonly name: string;
  readonly command: string;
}

type Wanted = 'certificate' | 'key' | 'authorities';

/**
 * Reads certificates and keys in common variants of PEM: files from Windows (a byte-order mark, UTF-16), values copied
 * from a Kubernetes Secret (base64), from YAML or an environment variable (indented, or with `\n` as text), and DER.
 * Loaded only for files that are not plain PEM.
 * @returns PEM text, the format that must be converted first, or undefined if the content is not recognised
 */
export function readForeignPem(bytes: Buffer, wanted: Wanted): Buffer | ForeignFormat | undefined {
  // Binary data gives meaningless text, in which no PEM block is found.
  const text = withoutCommentedBlocks(textDecoderFor(bytes).decode(bytes));
  const blocks = [...text.matchAll(/-----BEGIN ([^\r\n]{1,200}?)-----((?:(?!-----BEGIN ).)*?)-----END \1-----/gs)];
  if (blocks.length > 0) {
    if (blocks.some(([, kind]) => kind === 'PKCS7')) return pkcs7('pem');
    return Buffer.from(blocks.map(([, kind = '', body = '']) => pemBlock(kind, body)).join(''));
  }
  const inner = /^[A-Za-z0-9+/=\s]{40,}$/.test(text) ? Buffer.from(text, 'base64') : undefined;
  if (inner !== undefined) return readForeignPem(inner, wanted);
  return fromDer(bytes, wanted);
}

/**
 * Formats a PEM block in lines of 64 characters. A block with headers (the old format of encrypted keys) is not
 * changed.
 */
function pemBlock(kind: string, body: string): string {
  if (body.includes(':')) return `-----BEGIN ${kind}-----${body}-----END ${kind}-----\n`;
  const lines = body.replaceAll(/\\[rn]|[^A-Za-z0-9+/=]/g, '').match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${kind}-----`, ...lines, `-----END ${kind}-----`, ''].join('\n');
}

function fromDer(der: Buffer, wanted: Wanted): Buffer | ForeignFormat | undefined {
  const start = der.subarray(0, 24).toString('hex');
  if (start.startsWith('feedfeed')) return javaKeyStore;
  if (der[0] !== 0x30) return undefined;
  const certificate = attempt(() => new X509Certificate(der).toString());
  if (certificate !== undefined) return Buffer.from(certificate);
  for (const type of ['pkcs8', 'pkcs1', 'sec1'] as const) {
    const key = attempt(() => createPrivateKey({ key: der, format: 'der', type }));
    if (key !== undefined) return Buffer.from(key.export({ type: 'pkcs8', format: 'pem' }));
  }
  if (/^30(8.)?.*?020103/.test(start)) return pkcs12[wanted];
  if (start.includes('2a864886f70d010702')) return pkcs7('der');
  if (start.includes('2a864886f70d01050d')) return encryptedKey;
  return undefined;
}

const pkcs12: Readonly<Record<Wanted, ForeignFormat>> = {
  certificate: { name: 'a PKCS #12 file', command: 'openssl pkcs12 -in FILE -clcerts -nokeys -out client.crt' },
  key: { name: 'a PKCS #12 file', command: 'openssl pkcs12 -in FILE -nocerts -nodes -out client.key' },
  authorities: { name: 'a PKCS #12 file', command: 'openssl pkcs12 -in FILE -cacerts -nokeys -out ca.crt' },
};

const pkcs7 = (form: 'pem' | 'der'): ForeignFormat => ({
  name: 'a PKCS #7 file',
  command: `openssl pkcs7 -inform ${form} -in FILE -print_certs -out certificates.pem`,
});

const encryptedKey: ForeignFormat = {
  name: 'a private key that is encrypted with a passphrase',
  command: 'openssl pkey -inform der -in FILE -out plain.key',
};

const javaKeyStore: ForeignFormat = {
  name: 'a Java key store',
  command: 'keytool -importkeystore -srckeystore FILE -destkeystore store.p12 -deststoretype pkcs12',
};
