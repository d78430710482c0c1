/**
 * Reads PEM files as Go does. That differs from OpenSSL: for some blocks, one of the two goes by the `BEGIN` label and
 * the other by the content.
 */
import { parseCertificate, sequenceIn, Tag } from './certificate.ts';
import { checkEncoding } from './encoding.ts';
import { withoutCommentedBlocks } from './pem-comments.ts';

export interface PemBlock {
  readonly label: string;
  readonly der: Buffer;
}

export type Pem = string | Uint8Array;

/** Skips text between blocks, and blocks that are damaged or commented out. */
export function pemBlocks(pem: Pem): PemBlock[] {
  const parts = withoutCommentedBlocks(Buffer.from(pem).toString('latin1')).split('-----BEGIN ').slice(1);
  return parts.flatMap((part) => {
    const label = part.slice(0, part.indexOf('-----'));
    const end = part.indexOf(`-----END ${label}-----`);
    if (end < 0) return [];
    const lines = part.slice(label.length + '-----'.length, end).split('\n');
    const data = lines.filter((line) => !line.includes(':'));
    return [{ label, der: Buffer.from(data.join(''), 'base64') }];
  });
}

const format = (label: string, der: Buffer): string =>
  `-----BEGIN ${label}-----\n${der.toString('base64').replaceAll(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

/** The certificates of a CA file in DER, whatever their labels. */
export const certificatesIn = (pem: Pem): Buffer[] => pemBlocks(pem).map(({ der }) => der);

/**
 * Like etcd, rejects a whole CA file if any of its blocks is not a valid certificate.
 * @throws Error with the reason
 */
export function checkAuthorities(pem: Pem): void {
  for (const der of certificatesIn(pem)) {
    const problem = checkEncoding(parseCertificate(der));
    if (problem !== undefined) throw new Error(`x509: ${problem.message}`);
  }
}

export const certificatesPem = (certificates: readonly Buffer[]): Buffer =>
  Buffer.from(certificates.map((der) => format('CERTIFICATE', der)).join(''));

/** Keeps the blocks of a certificate file that have the label CERTIFICATE. Only these are sent. */
export const standardChain = (pem: Pem): Buffer =>
  certificatesPem(pemBlocks(pem).flatMap(({ label, der }) => (label === 'CERTIFICATE' ? [der] : [])));

/**
 * The PEM label for each key format (PKCS #8, PKCS #1 and SEC 1). The format is identified by the DER tag of the field
 * that follows the key's version.
 */
const KEY_LABELS: Readonly<Record<number, string>> = {
  [Tag.Sequence]: 'PRIVATE KEY',
  [Tag.Integer]: 'RSA PRIVATE KEY',
  [Tag.OctetString]: 'EC PRIVATE KEY',
};

/**
 * Returns the first block whose label ends in PRIVATE KEY, relabelled to match its content. If that block is not an
 * unencrypted key, returns the input unchanged, so that the TLS library reports the problem.
 */
export function standardKey(pem: Pem): Buffer {
  const der = pemBlocks(pem).find(({ label }) => /(?:^| )PRIVATE KEY$/.test(label))?.der;
  try {
    const [key] = der === undefined ? [] : sequenceIn(der);
    const [version, next] = key === undefined ? [] : sequenceIn(key.content);
    const label = version?.tag === Tag.Integer && next !== undefined ? KEY_LABELS[next.tag] : undefined;
    return Buffer.from(der === undefined || label === undefined ? pem : format(label, der));
  } catch {
    return Buffer.from(pem);
  }
}
