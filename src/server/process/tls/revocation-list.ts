import { type DerElement, parseDer } from '../../../base/index.ts';

const INTEGER = 0x02;
const SEQUENCE = 0x30;
const TIMES: ReadonlySet<number> = new Set([0x17, 0x18]);

/**
 * Returns the serial numbers in a certificate revocation list (RFC 5280, section 5.1), in upper-case hexadecimal
 * without leading zeros. Like etcd, does not verify the signature: the list is trusted because it is a local file.
 * @param list DER or PEM
 * @throws Error if the list is malformed
 */
export function revokedSerials(list: Buffer): ReadonlySet<string> {
  const [body] = children(sequence(children(derOf(list))[0]));
  const fields = children(sequence(body));
  if (fields[0]?.tag === INTEGER) fields.shift();
  // After the algorithm and the issuer come one or two times, then the optional list of entries.
  sequence(fields.shift());
  sequence(fields.shift());
  if (!isTime(fields.shift())) throw new Error('x509: malformed crl');
  if (isTime(fields[0])) fields.shift();
  const [entries] = fields;
  if (entries?.tag !== SEQUENCE) return new Set();
  return new Set(children(entries.content).map((entry) => serialOf(children(sequence(entry))[0])));
}

/** Converts a serial number to the format that `revokedSerials` returns. */
export const plainSerial = (hex: string): string => hex.toUpperCase().replace(/^0+(?=.)/, '');

const isTime = (element: DerElement | undefined): boolean => element !== undefined && TIMES.has(element.tag);

function serialOf(element: DerElement | undefined): string {
  if (element?.tag !== INTEGER) throw new Error('x509: malformed serial number');
  return plainSerial(element.content.toString('hex'));
}

function sequence(element: DerElement | undefined): Buffer {
  if (element?.tag !== SEQUENCE) throw new Error('x509: malformed crl');
  return element.content;
}

function derOf(list: Buffer): Buffer {
  const [, text] = /-----BEGIN X509 CRL-----([^-]+)-----END X509 CRL-----/.exec(list.toString('latin1')) ?? [];
  return text === undefined ? list : Buffer.from(text, 'base64');
}

const children = (bytes: Buffer): DerElement[] => parseDer(bytes, 'x509: malformed crl');
