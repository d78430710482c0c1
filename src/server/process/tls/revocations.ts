import { type DerElement, parseDer } from '../../../base/der.ts';
import { inputLimits, messageOf } from '../../../base/index.ts';
import type { PeerIdentity } from '../../../protocol/grpc/index.ts';
import { SettingsError } from '../check-settings.ts';
import { WatchedFile } from './watched-file.ts';

const INTEGER = 0x02;
const SEQUENCE = 0x30;
const TIMES: ReadonlySet<number> = new Set([0x17, 0x18]);

/**
 * Returns the serial numbers in all revocation lists (RFC 5280, section 5.1) of a file, in upper-case hexadecimal
 * without leading zeros. Like etcd, does not verify the signature: the list is trusted because it is a local file.
 * @param file DER or PEM
 * @throws Error if any list is malformed
 */
export function revokedSerials(file: Buffer): ReadonlySet<string> {
  const lists = derOf(file).flatMap(children);
  if (lists.length === 0) throw new Error('x509: malformed crl');
  return new Set(lists.flatMap(serialsOf));
}

function serialsOf(list: DerElement): string[] {
  const [body] = children(sequence(list));
  const fields = children(sequence(body));
  if (fields[0]?.tag === INTEGER) fields.shift();
  // Skip the list's signature algorithm and issuer. They are followed by one or two timestamps, and then by the revoked
  // certificates, if there are any.
  sequence(fields.shift());
  sequence(fields.shift());
  if (!isTime(fields.shift())) throw new Error('x509: malformed crl');
  if (isTime(fields[0])) fields.shift();
  const [entries] = fields;
  if (entries?.tag !== SEQUENCE) return [];
  return children(entries.content).map((entry) => serialOf(children(sequence(entry))[0]));
}

/** Converts a serial number to the format that `revokedSerials` returns. */
const plainSerial = (hex: string): string => hex.toUpperCase().replace(/^0+(?=.)/, '');

const isTime = (element: DerElement | undefined): boolean => element !== undefined && TIMES.has(element.tag);

function serialOf(element: DerElement | undefined): string {
  if (element?.tag !== INTEGER) throw new Error('x509: malformed serial number');
  return plainSerial(element.content.toString('hex'));
}

function sequence(element: DerElement | undefined): Buffer {
  if (element?.tag !== SEQUENCE) throw new Error('x509: malformed crl');
  return element.content;
}

/** A PEM block that is cut short is an error, because skipping it would admit the certificates that it revokes. */
function derOf(file: Buffer): Buffer[] {
  const [, ...blocks] = file.toString('latin1').split('-----BEGIN X509 CRL-----');
  if (blocks.length === 0) return [file];
  return blocks.map((block) => {
    const [, text] = /^([^-]+)-----END X509 CRL-----/.exec(block) ?? [];
    if (text === undefined) throw new Error('x509: malformed crl');
    return Buffer.from(text, 'base64');
  });
}

const children = (bytes: Buffer): DerElement[] => parseDer(bytes, 'x509: malformed crl');

/** Returns why a certificate is rejected, or undefined if it is accepted. */
type Verdict = (peer: Pick<PeerIdentity, 'serials'>) => string | undefined;

const allowAll: Verdict = () => undefined;

/**
 * Returns a check that rejects the certificates in a revocation list. The file is read again when it changes. If it
 * becomes unreadable, every certificate is rejected.
 * @param path the file, or an empty string if there is no list
 * @throws SettingsError if the file cannot be read at startup
 */
export function revocations(path: string): Verdict {
  if (path === '') return allowAll;
  const file = new WatchedFile(path, inputLimits.revocationList);
  let content: Buffer | undefined;
  let revoked: ReadonlySet<string> = new Set();
  const refresh = (): void => {
    const fresh = file.read();
    if (fresh !== content) revoked = revokedSerials(fresh);
    content = fresh;
  };
  try {
    refresh();
  } catch (error) {
    throw new SettingsError(`the certificate revocation list ${path} cannot be read: ${messageOf(error)}`);
  }
  return ({ serials }) => {
    try {
      refresh();
    } catch (error) {
      return `the certificate revocation list cannot be read: ${messageOf(error)}`;
    }
    const serial = serials.map(plainSerial).find((each) => revoked.has(each));
    return serial === undefined ? undefined : `transport: certificate serial ${serial.toLowerCase()} revoked`;
  };
}
