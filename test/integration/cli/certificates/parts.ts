/** The parts from which the certificate set-ups are made. */
import { generateKeyPairSync } from 'node:crypto';
import {
  commonName,
  der,
  dns,
  ecKeys,
  extendedUsage,
  extension,
  type Fields,
  ip,
  isAuthority,
  issue,
  type Issued,
  names,
  oid,
  sequence,
} from '../../../support/certificate-builder.ts';

export interface SetUp {
  /** The certificate chain that the peer sends, its own certificate first. */
  readonly sent: readonly Issued[];
  /** The content of --cacert or --trusted-ca-file. */
  readonly trusted: readonly Issued[];
  /** The certificates of --cert, which the server then requires. */
  readonly client?: readonly Issued[];
  readonly host?: string;
  readonly tls12?: boolean;
  /** Changes the text of the files of --cacert, --cert and --key. */
  readonly rewrite?: (pem: string) => string;
}

export const [SERVER_AUTH, CLIENT_AUTH] = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'];
export const [SIGNATURE, ENCIPHERMENT, CERT_SIGN] = [0x80, 0x30, 0x04];
export const [PERMITTED, EXCLUDED] = [0xa0, 0xa1];
export const expired = { days: [-7, -1] } as const;
export const future = { days: [1, 7] } as const;
export const rsa = { keys: generateKeyPairSync('rsa', { modulusLength: 2048 }) };
export const rsaBits = (modulusLength: number) => ({ keys: generateKeyPairSync('rsa', { modulusLength }) });
export const ed25519 = { keys: generateKeyPairSync('ed25519') };
export const curve = (name: string) => ({ keys: ecKeys(name) });
export const loopback = ip(127, 0, 0, 1);
export const any = extendedUsage('2.5.29.37.0');
export const unknownExtension = (isCritical: boolean) => extension('1.2.3.4', der(0x05), isCritical);
export const netscapeType = (bits: number, isCritical: boolean) =>
  extension('2.16.840.1.113730.1.1', der(0x03, [6, bits]), isCritical);
export const constraint = (kind: number, ...list: Buffer[]) =>
  extension('2.5.29.30', sequence(der(kind, ...list.map((name) => sequence(name)))), true);
export const policy = (id: string) => extension('2.5.29.32', sequence(sequence(oid(id))));
export const requirePolicy = extension('2.5.29.36', sequence(der(0x80, [0])));
export const mapPolicy = extension('2.5.29.33', sequence(sequence(oid('1.2.3'), oid('1.2.4'))));

type Changes = Partial<Fields>;
export const only = (...extensions: Buffer[]) => ({ extensions });
export const leafWith = (...more: Buffer[]) => only(names(dns('localhost'), loopback), ...more);
export const caWith = (...more: Buffer[]) => only(isAuthority(), ...more);
/** Gives each CA a unique name, so that one server can trust the CAs of all set-ups. */
let authorities = 0;
export const authority = (changes: Changes = {}) =>
  issue({ subject: commonName(`authority ${authorities++}`), ...caWith(), ...changes });
export const leaf = (changes: Changes) => issue({ subject: commonName('etcd'), ...leafWith(), ...changes });

export const root = authority();

export const setUp = (sent: Issued[], trusted: Issued[]): SetUp => ({ sent, trusted });
export const pinned = (certificate: Issued) => setUp([certificate], [certificate]);
export const byName = (base: SetUp): SetUp => ({ ...base, host: 'localhost' });
export const tls12 = (base: SetUp): SetUp => ({ ...base, tls12: true });
export const mutual = (changes: Changes, ...more: Issued[]): SetUp => ({
  ...direct(),
  client: [leaf({ issuer: root, ...changes }), ...more],
});

export function direct(inLeaf: Changes = {}, inRoot: Changes = {}): SetUp {
  const issuer = authority(inRoot);
  return setUp([leaf({ issuer, ...inLeaf })], [issuer]);
}

export function chained(inLeaf: Changes, inMiddle: Changes, inRoot: Changes = {}): SetUp {
  const top = authority(inRoot);
  const issuer = authority({ issuer: top, ...inMiddle });
  return setUp([leaf({ issuer, ...inLeaf }), issuer], [top]);
}

function family() {
  const [top, other] = [authority(), authority()];
  const middle = authority({ issuer: top });
  const copy = (changes: Changes) => authority({ ...middle, issuer: top, serial: 2, ...changes });
  return { top, other, middle, copy, ofTop: leaf({ issuer: top }), ofMiddle: leaf({ issuer: middle }) };
}

/**
 * Builds a set-up from two new roots, an intermediate CA of the first root, and copies of that intermediate with the
 * same name and key.
 */
export const of = (make: (certificates: ReturnType<typeof family>) => SetUp): SetUp => make(family());

/**
 * For each build that cannot accept the set-up, a part of its error message. docs/reference/certificates.md lists these limits.
 */
type Limits = { readonly standalone?: string };
export type Accepted = readonly [name: string, SetUp, Limits?];
/**
 * `since37` marks a set-up that only 3.7 refuses. Older releases accept it because of their Go version or build
 * settings.
 */
export type Refused = readonly [name: string, SetUp, message: string, since37?: true];

export const UNKNOWN = 'unknown authority';
export const CRITICAL = 'unsupported critical extension';
