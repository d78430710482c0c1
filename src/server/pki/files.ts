import { X509Certificate } from 'node:crypto';
import { dirname, join } from 'node:path';
import { makeDirectoriesDurably } from '../../base/files/directories.ts';
import { attempt, type FileSystem } from '../../base/index.ts';
import { readText, writePrivateText } from '../../base/files/text-files.ts';
import type { EtcdPki, PkiPart } from './etcd-pki.ts';

export interface CertificatePaths {
  readonly cert: string;
  readonly key: string;
}

export type PkiPaths = Readonly<Record<PkiPart, CertificatePaths>>;

/** File names as in kubeadm's `/etc/kubernetes/pki`. */
const names: Readonly<Record<PkiPart, string>> = {
  ca: 'etcd/ca',
  server: 'etcd/server',
  peer: 'etcd/peer',
  healthcheckClient: 'etcd/healthcheck-client',
  apiserverEtcdClient: 'apiserver-etcd-client',
};

const parts: readonly PkiPart[] = ['ca', 'server', 'peer', 'apiserverEtcdClient', 'healthcheckClient'];

/** Returns the paths of all certificates and keys in a directory. */
export function pkiPaths(directory: string): PkiPaths {
  const paths = (part: PkiPart): CertificatePaths => ({
    cert: join(directory, `${names[part]}.crt`),
    key: join(directory, `${names[part]}.key`),
  });
  return {
    ca: paths('ca'),
    server: paths('server'),
    peer: paths('peer'),
    apiserverEtcdClient: paths('apiserverEtcdClient'),
    healthcheckClient: paths('healthcheckClient'),
  };
}

/**
 * Writes all certificates and keys with mode 0600, in directories with mode 0700. Replaces existing files.
 * @throws FileError
 */
export function writePki(files: FileSystem, directory: string, pki: EtcdPki): PkiPaths {
  const paths = pkiPaths(directory);
  for (const part of parts) {
    makeDirectoriesDurably(files, dirname(paths[part].cert));
    writePrivateText(files, paths[part].key, pki[part].key);
    writePrivateText(files, paths[part].cert, pki[part].cert);
  }
  return paths;
}

/**
 * Reads the files that `writePki` wrote.
 * @returns undefined if a file is missing, or a certificate is invalid or has expired at `nowMs` (since 1970)
 * @throws FileError if an existing file cannot be read
 */
export function readPki(files: FileSystem, directory: string, nowMs: number): EtcdPki | undefined {
  const paths = pkiPaths(directory);
  const all = parts.flatMap((part) => [paths[part].cert, paths[part].key]);
  if (all.some((path) => files.stat(path) === undefined)) return undefined;
  const pair = (part: PkiPart) => ({ cert: readText(files, paths[part].cert), key: readText(files, paths[part].key) });
  const pki: EtcdPki = {
    ca: pair('ca'),
    server: pair('server'),
    peer: pair('peer'),
    apiserverEtcdClient: pair('apiserverEtcdClient'),
    healthcheckClient: pair('healthcheckClient'),
  };
  return parts.every((part) => holds(pki[part].cert, nowMs)) ? pki : undefined;
}

function holds(pem: string, nowMs: number): boolean {
  return attempt(() => nowMs < new X509Certificate(pem).validToDate.getTime()) ?? false;
}
