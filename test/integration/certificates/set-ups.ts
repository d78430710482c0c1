/** Certificate set-ups, each with the verdict of Go's etcdctl 3.7. */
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
  keyUsage,
  names,
  oid,
  sequence,
} from '../../support/certificate-builder.ts';

export interface SetUp {
  /** What the server sends, its own certificate first. */
  readonly sent: readonly Issued[];
  /** The content of --cacert. */
  readonly trusted: readonly Issued[];
  /** The certificates of --cert, which the server then requires. */
  readonly client?: readonly Issued[];
  readonly host?: string;
  readonly tls12?: boolean;
}

const [SERVER_AUTH, CLIENT_AUTH, ANY_USAGE] = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2', '2.5.29.37.0'];
const [SIGNATURE, ENCIPHERMENT, CERT_SIGN] = [0x80, 0x30, 0x04];
const [PERMITTED, EXCLUDED] = [0xa0, 0xa1];
const expired = { days: [-7, -1] } as const;
const future = { days: [1, 7] } as const;
const rsa = { keys: generateKeyPairSync('rsa', { modulusLength: 2048 }) };
const rsaBits = (modulusLength: number) => ({ keys: generateKeyPairSync('rsa', { modulusLength }) });
const ed25519 = { keys: generateKeyPairSync('ed25519') };
const curve = (name: string) => ({ keys: ecKeys(name) });
const loopback = ip(127, 0, 0, 1);
const any = extendedUsage(ANY_USAGE);
const unknownExtension = (isCritical: boolean) => extension('1.2.3.4', der(0x05), isCritical);
const netscapeType = (bits: number, isCritical: boolean) =>
  extension('2.16.840.1.113730.1.1', der(0x03, [6, bits]), isCritical);
const constraint = (kind: number, name: Buffer) => extension('2.5.29.30', sequence(der(kind, sequence(name))), true);
const policy = (id: string) => extension('2.5.29.32', sequence(sequence(oid(id))));
const requirePolicy = extension('2.5.29.36', sequence(der(0x80, [0])));
const mapPolicy = extension('2.5.29.33', sequence(sequence(oid('1.2.3'), oid('1.2.4'))));

type Changes = Partial<Fields>;
const only = (...extensions: Buffer[]) => ({ extensions });
const leafWith = (...more: Buffer[]) => only(names(dns('localhost'), loopback), ...more);
const caWith = (...more: Buffer[]) => only(isAuthority(), ...more);
const authority = (changes: Changes = {}) => issue({ subject: commonName('root'), ...caWith(), ...changes });
const leaf = (changes: Changes) => issue({ subject: commonName('etcd'), ...leafWith(), ...changes });

export const root = authority();
const middle = authority({ subject: commonName('middle'), issuer: root });
const ofRoot = leaf({ issuer: root });
const ofMiddle = leaf({ issuer: middle });
const oldRoot = authority({ ...root, ...expired });
const oldMiddle = authority({ ...middle, issuer: root, ...expired });
const weakMiddle = authority({ ...middle, issuer: root, hash: 'sha1' });
const crossSigned = authority({ ...root, issuer: authority({ subject: commonName('other') }) });

const setUp = (sent: Issued[], trusted: Issued[]): SetUp => ({ sent, trusted });
const pinned = (certificate: Issued) => setUp([certificate], [certificate]);
const byName = (base: SetUp): SetUp => ({ ...base, host: 'localhost' });
const tls12 = (base: SetUp): SetUp => ({ ...base, tls12: true });
const mutual = (changes: Changes, ...more: Issued[]): SetUp => ({
  ...direct(),
  client: [leaf({ issuer: root, ...changes }), ...more],
});

function direct(inLeaf: Changes = {}, inRoot: Changes = {}): SetUp {
  const issuer = authority(inRoot);
  return setUp([leaf({ issuer, ...inLeaf })], [issuer]);
}

function chained(inLeaf: Changes, inMiddle: Changes, inRoot: Changes = {}): SetUp {
  const top = authority(inRoot);
  const issuer = authority({ subject: commonName('middle'), issuer: top, ...inMiddle });
  return setUp([leaf({ issuer, ...inLeaf }), issuer], [top]);
}

/** For each build that cannot accept the set-up, a part of its message. docs/certificates.md lists them. */
type Limits = { readonly node?: string; readonly standalone?: string };
const KEY_USAGE = { standalone: 'lacks digitalSignature' };
const CONSTRAINTS = 'has name constraints';

export const ACCEPTED: readonly (readonly [name: string, SetUp, Limits?])[] = [
  ['P-256', direct()],
  ['P-256 by host name on TLS 1.2', byName(tls12(direct()))],
  ['P-384 with SHA-384', direct({ ...curve('P-384'), hash: 'sha384' }, curve('P-384'))],
  ['P-521 with SHA-512', direct({ ...curve('P-521'), hash: 'sha512' }, curve('P-521'))],
  ['P-521 on TLS 1.2', tls12(direct(curve('P-521')))],
  ['Ed25519', direct(ed25519, ed25519)],
  ['Ed25519 on TLS 1.2', tls12(direct(ed25519))],
  ['RSA with SHA-384 and SHA-512', chained({ ...rsa, hash: 'sha384' }, { ...rsa, hash: 'sha512' }, rsa)],
  ['RSA of 1024 bits on TLS 1.2', tls12(direct(rsaBits(1024), rsa))],
  ['an RSA-PSS signature', direct({ saltLength: 32 }, rsa)],
  ['the usages of kubeadm', direct(leafWith(keyUsage(0xa0), extendedUsage(SERVER_AUTH, CLIENT_AUTH)))],
  ['a key only for encipherment', direct({ ...rsa, ...leafWith(keyUsage(ENCIPHERMENT)) }), KEY_USAGE],
  ['the same on TLS 1.2', tls12(direct({ ...rsa, ...leafWith(keyUsage(ENCIPHERMENT)) })), KEY_USAGE],
  ['anyExtendedKeyUsage', direct(leafWith(any))],
  ['anyExtendedKeyUsage in the authorities', chained({}, caWith(any), caWith(any))],
  ['a Netscape type for clients', direct(leafWith(netscapeType(0x80, false)))],
  ['an unknown extension', direct(leafWith(unknownExtension(false)))],
  ['an empty subject', direct({ subject: sequence() })],
  ['the subject of its authority', direct({ subject: root.subject })],
  ['a host name in capitals', byName(direct(only(names(dns('LOCALHOST')))))],
  ['serial number 0, valid for 100 years', direct({ serial: 0, days: [-1, 36_500] })],
  ['a trusted self-signed certificate', pinned(leaf({}))],
  ['a trusted certificate without its authority', pinned(ofMiddle)],
  ['an intermediate', chained({}, only(isAuthority(0), keyUsage(CERT_SIGN)), only(isAuthority(1)))],
  ['a trusted intermediate that is signed with SHA-1', setUp([ofMiddle, weakMiddle], [weakMiddle])],
  ['an intermediate only in --cacert', setUp([ofMiddle], [root, middle])],
  ['a chain out of order', setUp([ofMiddle, root, middle], [root])],
  [
    'an expired intermediate before the renewed one',
    setUp([ofMiddle, oldMiddle, middle], [root]),
    { standalone: 'has expired' },
  ],
  ['an expired root before the renewed one', setUp([ofRoot], [oldRoot, root])],
  ['an expired copy of the root from the server', setUp([ofRoot, oldRoot], [root])],
  ['two roots with one name', setUp([ofRoot], [authority(), root, authority()])],
  ['a cross-signed root', setUp([ofRoot, crossSigned], [root])],
  ['a root of version 1, signed with SHA-1', direct({}, { ...only(), hash: 'sha1' })],
  ['a permitted name', byName(direct({}, caWith(constraint(PERMITTED, dns('localhost')))))],
  [
    'a permitted name with anyExtendedKeyUsage',
    direct(leafWith(any), caWith(constraint(PERMITTED, dns('localhost')))),
    { node: CONSTRAINTS, standalone: CONSTRAINTS },
  ],
  ['a permitted address', direct({}, caWith(constraint(PERMITTED, ip(127, 0, 0, 0, 255, 0, 0, 0))))],
  ['a required policy', chained(leafWith(policy('1.2.3')), caWith(requirePolicy, policy('2.5.29.32.0')))],
  ['a mapped policy', chained(leafWith(policy('1.2.4')), caWith(requirePolicy, policy('1.2.3'), mapPolicy))],
  ['a client with an intermediate', mutual({ issuer: middle }, middle)],
  ['a client with Ed25519', mutual(ed25519)],
  ['a client with P-521 on TLS 1.2', tls12(mutual(curve('P-521')))],
  ['a client key only for encipherment', mutual({ ...rsa, ...only(keyUsage(ENCIPHERMENT)) })],
];

const UNKNOWN = 'signed by an unknown authority';
const NO_AUTHORITY = 'is not a certificate authority';
const CRITICAL = 'unsupported critical extension';
const NOT_FOR_SERVERS = 'not meant for servers';

/** `since37`: the Go version or the build settings of older releases accept it. */
export const REFUSED: readonly (readonly [name: string, SetUp, message: string, since37?: true])[] = [
  ['another root with the same name', setUp([ofRoot, root], [authority()]), UNKNOWN],
  ['the same with anyExtendedKeyUsage', { ...direct(leafWith(any)), trusted: [root] }, UNKNOWN],
  ['a self-signed certificate', setUp([leaf({})], [root]), UNKNOWN],
  ['a missing intermediate', setUp([ofMiddle], [root]), UNKNOWN],
  [
    'an issuer name of another string type',
    setUp([leaf({ issuer: { ...root, subject: commonName('root', 0x13) } })], [root]),
    UNKNOWN,
  ],
  ['an expired certificate', direct(expired), 'has expired'],
  ['an expired trusted certificate', pinned(leaf(expired)), 'has expired'],
  ['an expired intermediate', chained({}, expired), 'has expired'],
  ['an expired root', direct({}, expired), 'has expired'],
  ['a future certificate', direct(future), 'not valid yet'],
  ['a future root', direct({}, future), 'not valid yet'],
  [
    'only a common name',
    byName(direct({ subject: commonName('localhost'), ...only() })),
    'no subject alternative name',
  ],
  [
    'a common name beside an address',
    byName(direct({ subject: commonName('localhost'), ...only(names(loopback)) })),
    'is not for localhost; it names 127.0.0.1',
  ],
  ['an address as a DNS name', direct(only(names(dns('127.0.0.1')))), 'is not for 127.0.0.1'],
  ['another name', byName(direct(only(names(dns('etcd.test')), any))), 'it names etcd.test'],
  ['a name that is not ASCII', direct(only(names(loopback, dns('bücher')))), 'malformed subject alternative name'],
  ['a certificate for clients', direct(leafWith(extendedUsage(CLIENT_AUTH))), NOT_FOR_SERVERS],
  ['Server Gated Crypto as the usage', direct(leafWith(extendedUsage('1.3.6.1.4.1.311.10.3.3'))), NOT_FOR_SERVERS],
  ['a root for clients', direct(leafWith(any), caWith(extendedUsage(CLIENT_AUTH))), NOT_FOR_SERVERS],
  ['a root with CA:FALSE', direct({}, only(extension('2.5.29.19', sequence()))), NO_AUTHORITY],
  ['a root without basic constraints', direct({}, only(keyUsage(CERT_SIGN))), NO_AUTHORITY],
  ['a root that may not sign', direct({}, caWith(keyUsage(SIGNATURE))), 'lacks keyCertSign'],
  ['a server certificate as the intermediate', chained(leafWith(any), leafWith(any)), NO_AUTHORITY],
  ['an intermediate of version 1', chained({}, only()), NO_AUTHORITY],
  ['a chain longer than the root allows', chained({}, {}, only(isAuthority(0))), 'pathlen'],
  ['a name that is not permitted', direct({}, caWith(constraint(PERMITTED, dns('test')))), CONSTRAINTS],
  [
    'an excluded address',
    chained(leafWith(any), caWith(constraint(EXCLUDED, ip(127, 0, 0, 0, 255, 0, 0, 0)))),
    CONSTRAINTS,
  ],
  [
    'a critical constraint on the subject',
    direct({}, caWith(constraint(PERMITTED, der(0xa4, ofRoot.subject)))),
    CRITICAL,
  ],
  ['an unknown critical extension in the root', direct({}, caWith(unknownExtension(true))), CRITICAL],
  ['a critical Netscape type', direct(leafWith(netscapeType(0x40, true))), CRITICAL],
  ['a duplicate extension', direct(leafWith(unknownExtension(false), unknownExtension(false))), 'duplicate extension'],
  ['a negative serial number', direct({ serial: -5 }), 'negative serial number', true],
  [
    'another policy than the required one',
    chained(leafWith(policy('1.2.4')), caWith(requirePolicy, policy('1.2.3'))),
    'lacks a certificate policy',
    true,
  ],
  ['MD5', direct({ hash: 'md5' }, rsa), 'SHA-1 or MD5'],
  ['SHA-1', direct({ hash: 'sha1' }, rsa), 'SHA-1 or MD5'],
  ['SHA-1 in the intermediate', setUp([ofMiddle, weakMiddle], [root]), 'SHA-1 or MD5'],
  ['SHA-224', direct({ hash: 'sha224' }), 'unsupported signature algorithm'],
  ['RSA-PSS with a long salt', direct({ saltLength: 64 }, rsa), 'unsupported RSA-PSS parameters'],
  ['a root with RSA of 768 bits', direct({}, rsaBits(768)), 'only 768 bits', true],
  ['a root with Ed448', direct({}, { keys: generateKeyPairSync('ed448') }), 'unsupported signature algorithm'],
  ['an intermediate on secp256k1', chained({}, curve('secp256k1')), 'unsupported curve'],
];
