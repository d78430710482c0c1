/** Encodes certificates field by field, including invalid ones that a certificate library would refuse to create. */
import { constants, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';

const DAY_MS = 86_400_000;

export function der(tag: number, ...parts: (Buffer | string | number[])[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

export const sequence = (...parts: Buffer[]): Buffer => der(0x30, ...parts);
const integer = (value: number): Buffer => der(0x02, [value]);
const TRUE = der(0x01, [0xff]);
const NULL = der(0x05);

export function oid(text: string): Buffer {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number);
  const base128 = (value: number, flag = 0): number[] => [
    ...(value > 0x7f ? base128(value >> 7, 0x80) : []),
    (value & 0x7f) | flag,
  ];
  return der(
    0x06,
    [40 * first + second, ...rest].flatMap((value) => base128(value)),
  );
}

export const extension = (id: string, value: Buffer, isCritical = false): Buffer =>
  sequence(oid(id), ...(isCritical ? [TRUE] : []), der(0x04, value));

export const dns = (name: string): Buffer => der(0x82, name);
export const ip = (...bytes: number[]): Buffer => der(0x87, bytes);
export const names = (...list: Buffer[]): Buffer => extension('2.5.29.17', sequence(...list));
export const extendedUsage = (...ids: string[]): Buffer => extension('2.5.29.37', sequence(...ids.map(oid)));
export const isAuthority = (...pathLength: number[]): Buffer =>
  extension('2.5.29.19', sequence(TRUE, ...pathLength.map(integer)), true);
export const keyUsage = (bits: number): Buffer => extension('2.5.29.15', der(0x03, [Math.log2(bits & -bits), bits]));
/** @param tag the string type; UTF8String by default */
export const commonName = (text: string, tag = 0x0c): Buffer =>
  sequence(der(0x31, sequence(oid('2.5.4.3'), der(tag, text))));

type KeyPair = Record<'publicKey' | 'privateKey', KeyObject>;

export const ecKeys = (namedCurve = 'P-256'): KeyPair => generateKeyPairSync('ec', { namedCurve });

const SIGNATURES: Readonly<Record<string, string>> = {
  'rsa md5': '1.2.840.113549.1.1.4',
  'rsa sha1': '1.2.840.113549.1.1.5',
  'rsa sha256': '1.2.840.113549.1.1.11',
  'rsa sha384': '1.2.840.113549.1.1.12',
  'rsa sha512': '1.2.840.113549.1.1.13',
  'ec sha1': '1.2.840.10045.4.1',
  'ec sha224': '1.2.840.10045.4.3.1',
  'ec sha256': '1.2.840.10045.4.3.2',
  'ec sha384': '1.2.840.10045.4.3.3',
  'ec sha512': '1.2.840.10045.4.3.4',
  'ed25519 sha256': '1.3.101.112',
  'ed448 sha256': '1.3.101.113',
};

export interface Issued {
  readonly subject: Buffer;
  readonly keys: KeyPair;
  readonly der: Buffer;
}

export interface Fields {
  readonly subject: Buffer;
  /** Self-signed by default. */
  readonly issuer?: Pick<Issued, 'subject' | 'keys'>;
  readonly keys?: KeyPair;
  /** Without extensions, the certificate has X.509 version 1. */
  readonly extensions: readonly Buffer[];
  /** The start and end of the validity period, in days from today. */
  readonly days?: readonly [number, number];
  /** The serial number, as one signed byte. */
  readonly serial?: number;
  readonly hash?: string;
  /** Sign with RSA-PSS and a salt of this length. */
  readonly saltLength?: number;
}

export function issue(fields: Fields): Issued {
  const { subject, keys = ecKeys(), extensions, days = [-7, 30], serial = 1, hash = 'sha256', saltLength } = fields;
  const issuer = fields.issuer ?? { subject, keys };
  const key = issuer.keys.privateKey;
  const type = key.asymmetricKeyType!;
  const algorithm =
    saltLength === undefined
      ? sequence(oid(SIGNATURES[`${type} ${hash}`]!), ...(type === 'rsa' ? [NULL] : []))
      : pss(saltLength);
  const inVersion3 = (field: Buffer): Buffer[] => (extensions.length > 0 ? [field] : []);
  const body = sequence(
    ...inVersion3(der(0xa0, integer(2))),
    integer(serial),
    algorithm,
    issuer.subject,
    sequence(...days.map(time)),
    subject,
    keys.publicKey.export({ type: 'spki', format: 'der' }),
    ...inVersion3(der(0xa3, sequence(...extensions))),
  );
  const signer = saltLength === undefined ? key : { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength };
  const signature = sign(type.startsWith('ed') ? null : hash, body, signer);
  return { subject, keys, der: sequence(body, algorithm, der(0x03, [0], signature)) };
}

function pss(saltLength: number): Buffer {
  const sha256 = sequence(oid('2.16.840.1.101.3.4.2.1'), NULL);
  const mask = sequence(oid('1.2.840.113549.1.1.8'), sha256);
  return sequence(
    oid('1.2.840.113549.1.1.10'),
    sequence(der(0xa0, sha256), der(0xa1, mask), der(0xa2, integer(saltLength))),
  );
}

function time(days: number): Buffer {
  const text = new Date(Date.now() + days * DAY_MS).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return text >= '1950' && text < '2050' ? der(0x17, text.slice(2)) : der(0x18, text);
}

export const pemOf = (certificates: readonly Issued[]): string =>
  certificates
    .map(
      ({ der }) =>
        `-----BEGIN CERTIFICATE-----\n${der.toString('base64').replaceAll(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`,
    )
    .join('');

export const keyPemOf = ({ keys }: Issued): string =>
  keys.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();

/** Builds an unsigned revocation list with these hexadecimal serial numbers, and with one or two timestamps. */
export function revocationList(serials: readonly string[], times = 1): Buffer {
  const time = der(0x17, '260101000000Z');
  const entries = serials.map((serial) => sequence(der(0x02, Buffer.from(serial, 'hex')), time));
  const ecdsaWithSha256 = sequence(oid('1.2.840.10045.4.3.2'));
  const timestamps = Array.from({ length: times }, () => time);
  const body = sequence(integer(1), ecdsaWithSha256, sequence(), ...timestamps, sequence(...entries));
  return sequence(body, ecdsaWithSha256, der(0x03, [0, 0]));
}
