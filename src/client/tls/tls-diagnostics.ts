import { createPrivateKey, X509Certificate } from 'node:crypto';
import { advice, askedFlags, bare, codeOf, inline, InputLimitError, messageOf } from '../../base/index.ts';
import {
  checkAuthorities,
  pemBlocks,
  standardChain,
  standardKey,
  type TlsMaterial,
  withoutCommentedBlocks,
} from '../../protocol/grpc/index.ts';
import type { TlsFiles } from '../config.ts';
import { ClientError, type Explanation } from '../errors.ts';
import { type ForeignFormat, readForeignPem } from './foreign-pem.ts';
import { readTlsFile } from './tls-file.ts';

/** The messages of Go's os package for the errors of opening a file. */
const systemWords: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory',
  EACCES: 'permission denied',
  ENOTDIR: 'not a directory',
  EISDIR: 'is a directory',
  ELOOP: 'too many levels of symbolic links',
  ENAMETOOLONG: 'file name too long',
};

const wantedBy = { '--cert': 'certificate', '--key': 'key', '--cacert': 'authorities' } as const;

interface PemFile {
  readonly pem: Uint8Array;
  /** Set if the file is not PEM but has a known format that can be converted. */
  readonly foreign?: ForeignFormat;
}

/** Reads a file with certificates or a key, and converts its content to PEM text if possible. */
function readPem(file: string, flag: keyof typeof wantedBy, contents: TlsFiles['contents']): PemFile {
  const bytes = read(file, flag, contents);
  const found = readForeignPem(bytes, wantedBy[flag]);
  if (found === undefined || found instanceof Uint8Array) return { pem: found ?? bytes };
  return { pem: bytes, foreign: { ...found, command: found.command.replace('FILE', file) } };
}

function read(file: string, flag: string, contents: TlsFiles['contents']): Buffer {
  try {
    return readTlsFile(file, contents);
  } catch (error) {
    const code = codeOf(error) ?? '';
    const verb = code === 'EISDIR' ? 'read' : 'open';
    const words = systemWords[code] ?? String(error);
    const hint = file.startsWith('~/')
      ? `your shell has not expanded the tilde: write $HOME instead in ${flag}`
      : `check ${flag}`;
    throw unusable(
      error instanceof InputLimitError ? error.message : `${verb} ${file}: ${words}`,
      { cause: `the file given in ${flag} cannot be read`, hint },
      error,
    );
  }
}

/** Creates the error for an unusable file, with the message of Go's etcdctl and an explanation. */
const unusable = (message: string, explanation: Explanation, cause?: unknown): ClientError =>
  new ClientError('config', message, { explanations: [explanation], cause });

/**
 * Reads TLS files that are not plain PEM, or whose certificate and key do not match. Loaded only for such files.
 * @throws ClientError of kind `config`, with the message of Go's etcdctl
 */
export function loadAndDiagnose(files: TlsFiles): { material: TlsMaterial; warnings: string[] } {
  const pair = files.certFile === '' ? {} : readPair(files);
  if (files.caFile === '') return { material: pair, warnings: [] };
  const { warnings, ...authorities } = readAuthorities(files);
  return { material: { ...pair, ...authorities }, warnings };
}

function readPair({ certFile, keyFile, contents }: TlsFiles): { cert: Uint8Array; key: Uint8Array } {
  const { pem: cert, foreign: foreignCert } = readPem(certFile, '--cert', contents);
  const { pem: key, foreign: foreignKey } = readPem(keyFile, '--key', contents);
  const certificate = leaf(cert, certFile, foreignCert);
  const privateKey = parseKey(key, keyFile, foreignKey);
  if (!certificate.checkPrivateKey(privateKey)) {
    const isOtherType = certificate.publicKey.asymmetricKeyType !== privateKey.asymmetricKeyType;
    const text = isOtherType
      ? 'tls: private key type does not match public key type'
      : 'tls: private key does not match public key';
    throw unusable(text, {
      cause: `${keyFile} is not the key of the certificate in ${certFile}`,
      hint: 'check --cert and --key',
    });
  }
  return { cert, key };
}

function leaf(pem: Uint8Array, file: string, foreign: ForeignFormat | undefined): X509Certificate {
  const kinds = pemKinds(pem);
  if (kinds.length === 0) {
    const about = foreign && aboutForeign(foreign, file, '--cert');
    throw unusable(
      'tls: failed to find any PEM data in certificate input',
      about ?? { cause: `${file} holds no certificate (-----BEGIN CERTIFICATE-----)`, hint: 'check --cert' },
    );
  }
  if (!kinds.includes('CERTIFICATE')) {
    const isSwapped = kinds.length === 1 && kinds[0]?.endsWith('PRIVATE KEY') === true;
    const text = isSwapped
      ? 'tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched'
      : `tls: failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks of the following types: [${kinds.join(' ')}]`;
    throw unusable(
      text,
      (foreign && aboutForeign(foreign, file, '--cert')) ?? {
        cause: `${file} holds no certificate`,
        hint: 'check --cert',
      },
    );
  }
  try {
    return new X509Certificate(standardChain(pem));
  } catch (error) {
    throw unusable(
      'x509: malformed certificate',
      { cause: `a certificate in ${file} is damaged`, hint: 'check --cert' },
      error,
    );
  }
}

const aboutForeign = ({ name, command }: ForeignFormat, file: string, flag: string): Explanation => ({
  cause: `${file} is ${name}`,
  hint: advice`convert it for ${flag}: ${bare(command)}`,
});

function parseKey(
  pem: Uint8Array,
  file: string,
  foreign: ForeignFormat | undefined,
): ReturnType<typeof createPrivateKey> {
  const kinds = pemKinds(pem);
  const about = foreign
    ? aboutForeign(foreign, file, '--key')
    : { cause: `${file} holds no private key`, hint: 'check --key' };
  if (kinds.length === 0) throw unusable('tls: failed to find any PEM data in key input', about);
  if (!kinds.some((kind) => /(?:^| )PRIVATE KEY$/.test(kind))) {
    const text =
      kinds.length === 1 && kinds[0] === 'CERTIFICATE'
        ? 'tls: found a certificate rather than a key in the PEM for the private key'
        : `tls: failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping PEM blocks of the following types: [${kinds.join(' ')}]`;
    throw unusable(text, about);
  }
  if (isEncrypted(standardKey(pem))) {
    throw unusable('tls: failed to parse private key', {
      cause: `the private key in ${file} is encrypted with a passphrase`,
      hint: advice`give a decrypted copy as ${askedFlags('--key=PLAIN.key')} (${inline('openssl pkey -in KEY -out PLAIN.key')}, mode 0600)`,
    });
  }
  if (kinds.includes('OPENSSH PRIVATE KEY')) {
    throw unusable('tls: failed to parse private key', {
      cause: `the private key in ${file} is in OpenSSH format`,
      hint: `convert a copy of it for --key: ssh-keygen -p -m PEM -N '' -f ${file}`,
    });
  }
  try {
    return createPrivateKey(standardKey(pem));
  } catch (error) {
    throw unusable('tls: failed to parse private key', { cause: `${file} is damaged`, hint: 'check --key' }, error);
  }
}

/**
 * Reads the CA file. Like etcd, accepts a file without certificates, but warns: every TLS connection will then fail.
 */
function readAuthorities({ caFile: file, contents }: TlsFiles): { ca: Uint8Array; warnings: string[] } {
  const { pem: ca, foreign } = readPem(file, '--cacert', contents);
  const blocks = pemBlocks(ca);
  try {
    checkAuthorities(ca);
  } catch (error) {
    const isOtherKind = blocks.some(({ label }) => label !== 'CERTIFICATE');
    const hint = 'check --cacert';
    if (messageOf(error).startsWith('x509: '))
      throw unusable(messageOf(error), { cause: `a certificate in ${file} is invalid`, hint }, error);
    const text = isOtherKind ? 'x509: malformed tbs certificate' : 'x509: malformed certificate';
    const cause = isOtherKind
      ? `${file} contains something other than certificates`
      : `a certificate in ${file} is damaged`;
    throw unusable(text, foreign ? aboutForeign(foreign, file, '--cacert') : { cause, hint }, error);
  }
  if (blocks.length > 0) return { ca, warnings: [] };
  const why = foreign === undefined ? '' : ` (it is ${foreign.name}: ${foreign.command})`;
  return { ca, warnings: [`${file} (--cacert) holds no certificate${why}: no server will be trusted`] };
}

const pemKinds = (pem: Uint8Array): string[] =>
  [...withoutCommentedBlocks(Buffer.from(pem).toString('latin1')).matchAll(/-----BEGIN (.{1,200}?)-----/g)].map(
    (match) => match[1] ?? '',
  );

function isEncrypted(pem: Uint8Array): boolean {
  return /-----BEGIN ENCRYPTED PRIVATE KEY-----|Proc-Type: 4,ENCRYPTED/.test(Buffer.from(pem).toString('latin1'));
}
