import { readdirSync, readlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { attempt, builtins, inputLimits, readLimitedFile } from '../../base/index.ts';
import type { AuthorityPaths } from './types.ts';
import { withoutCommentedBlocks } from './x509/pem-comments.ts';

/** Default locations of CA bundles, in the order in which Go searches them. Only the first one that exists is used. */
const usualFiles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

/** Default directories of CA certificates. All files in them are read, in addition to the bundle. */
const usualDirectories = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

/** Ignore the default Unix paths on Windows, where any user could create them. */
const usual = (paths: string[]): string[] => (process.platform === 'win32' ? [] : paths);

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

const certificatesOf = (text = ''): string[] => withoutCommentedBlocks(text).match(CERTIFICATE) ?? [];

/**
 * Reads the system's trusted CA certificates in PEM, from the same places as Go's crypto/x509: a bundle, and the files
 * in some directories, or the store of Windows and macOS.
 * @returns undefined if there are none and no location was given
 */
export function readSystemAuthorities({ file, directories }: AuthorityPaths = {}): Buffer | [] | undefined {
  const certificates = new Set<string>();
  const add = (path: string): boolean => {
    const text = attempt(() => readLimitedFile(path, inputLimits.tlsFile).toString('latin1'));
    for (const certificate of certificatesOf(text)) certificates.add(certificate);
    return text !== undefined;
  };
  (file === undefined ? usual(usualFiles) : [file]).some(add);
  for (const directory of directories?.split(delimiter) ?? usual(usualDirectories)) {
    for (const name of namesIn(directory)) add(join(directory, name));
  }
  if (file === undefined) for (const certificate of storedAuthorities()) certificates.add(certificate);
  if (certificates.size > 0) return Buffer.from([...certificates, ''].join('\n'), 'latin1');
  return file === undefined && directories === undefined ? undefined : [];
}

/**
 * Windows and macOS need the built-in roots too: Windows downloads most roots on demand, and Node.js omits Apple's
 * roots.
 */
function storedAuthorities(): string[] {
  if (process.platform !== 'win32' && process.platform !== 'darwin') return [];
  return [...builtins.tls.getCACertificates('system'), runtimeAuthorities()];
}

/** What `node:tls` trusts by default, in PEM: its built-in certificates and those of NODE_EXTRA_CA_CERTS. */
export function runtimeAuthorities(): string {
  // getCACertificates also reflects --use-system-ca, and certificates that the program has set.
  return builtins.tls.getCACertificates().join('\n');
}

/**
 * Lists the files in a directory. Skips links to other files in the same directory, such as the links that c_rehash
 * creates.
 */
function namesIn(directory: string): string[] {
  const entries = attempt(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  return entries
    .filter(
      (entry) =>
        !entry.isSymbolicLink() || attempt(() => readlinkSync(`${directory}/${entry.name}`))?.includes('/') === true,
    )
    .map(({ name }) => name);
}
