import { createPrivateKey, X509Certificate } from 'node:crypto';
import {
  checkAuthorities,
  standardChain,
  standardKey,
  type TlsMaterial,
  type TlsOptions,
  type TlsRenewal,
} from '../../protocol/grpc/index.ts';
import type { TlsFiles } from '../config.ts';
import { ClientError } from '../errors.ts';
import { readTlsFile } from './tls-file.ts';

/** TLS options for a channel, already checked. The server name is the endpoint's unless `serverName` is set. */
export interface CheckedTls {
  readonly options: TlsOptions;
  readonly warnings: readonly string[];
}

/**
 * A new connection reads the TLS files again if they were read longer ago than this, because the certificates may have
 * been renewed.
 */
const FRESH_MS = 1000;

/**
 * Reads and checks the configured TLS files before anything connects. Later connections read the files again.
 * @throws ClientError of kind `config`, with the message of Go's etcdctl
 */
export async function readTls(files: TlsFiles): Promise<CheckedTls> {
  if (files.loaded) return { options: files.loaded, warnings: [] };
  const { certFile, keyFile, caFile } = files;
  if ((certFile === '') !== (keyFile === '')) {
    const missing = certFile === '' ? '--cert (ETCDCTL_CERT)' : '--key (ETCDCTL_KEY)';
    const explanation = {
      cause: 'a client certificate and its private key must be given together',
      hint: `give ${missing} as well`,
    };
    throw new ClientError('config', `KeyFile and CertFile must both be present[key: ${keyFile}, cert: ${certFile}]`, {
      explanations: [explanation],
    });
  }
  const { material, warnings } = await readFiles(files);
  return {
    options: {
      ...material,
      ...((certFile !== '' || caFile !== '') && {
        renewal: renewalOf(async () => (await readFiles(files)).material, material),
      }),
      ...(files.serverName !== '' && { serverName: files.serverName }),
      ...(files.skipVerify && { skipVerify: true }),
    },
    warnings,
  };
}

async function readFiles(files: TlsFiles): Promise<{ material: TlsMaterial; warnings: readonly string[] }> {
  const material = readPlain(files);
  if (material !== undefined) return { material, warnings: [] };
  const { loadAndDiagnose } = await import('./tls-diagnostics.ts');
  return loadAndDiagnose(files);
}

/**
 * Matches a file that contains only PEM blocks, with no other text between them. Every TLS library can read such a
 * file.
 */
const PLAIN_PEM = /^(?:-----BEGIN [A-Z0-9 ]+-----\r?\n(?:[A-Za-z0-9+/=]+\r?\n)+-----END [A-Z0-9 ]+-----\s*)+$/;

/**
 * Reads valid files in plain PEM. Returns undefined for all others; tls-diagnostics.ts then converts them or reports the
 * problem.
 */
function readPlain({ certFile, keyFile, caFile, contents }: TlsFiles): TlsMaterial | undefined {
  try {
    const [cert, key, ca] = [certFile, keyFile, caFile].map((file) => (file ? readTlsFile(file, contents) : undefined));
    if (![cert, key, ca].every((pem) => pem === undefined || PLAIN_PEM.test(pem.toString('latin1')))) return undefined;
    return materialOf({ cert, key, ca });
  } catch {
    return undefined;
  }
}

interface Pems {
  readonly cert: Buffer | undefined;
  readonly key: Buffer | undefined;
  readonly ca: Buffer | undefined;
}

/**
 * Returns undefined if the key does not belong to the certificate.
 * @throws Error if a certificate or the key cannot be parsed
 */
export function materialOf({ cert, key, ca }: Pems): TlsMaterial | undefined {
  if (cert && key && !new X509Certificate(standardChain(cert)).checkPrivateKey(createPrivateKey(standardKey(key))))
    return undefined;
  if (ca) checkAuthorities(ca);
  return { ...(cert && key && { cert, key }), ...(ca && { ca }) };
}

/**
 * @param readAgain reads the TLS files again. It may fail during a renewal, when only the certificate or only the key
 * has been replaced.
 */
export function renewalOf(readAgain: () => Promise<TlsMaterial>, first: TlsMaterial): TlsRenewal {
  const readAt = performance.now();
  let latest = first;
  return {
    get isDue() {
      return performance.now() - readAt > FRESH_MS;
    },
    read: async () => {
      try {
        latest = await readAgain();
      } catch {
        // The files are unusable at the moment, so keep the previous certificates. The next connection tries again.
      }
      return latest;
    },
  };
}
