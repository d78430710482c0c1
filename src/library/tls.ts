import { inputLimits, messageOf, readLimitedFile } from '../base/index.ts';
import { withoutKeyText } from '../base/text/key-text.ts';
import { readForeignPem } from '../client/tls/foreign-pem.ts';
import type { TlsFiles } from '../client/index.ts';
import { materialOf, renewalOf } from '../client/tls/tls.ts';
import type { TlsMaterial, TlsOptions } from '../protocol/grpc/index.ts';
import { EtcdError } from './errors.ts';
import type { ConnectOptions, Pem } from './options.ts';

type Tls = NonNullable<ConnectOptions['tls']>;

/**
 * Reads and checks the certificates.
 * @throws EtcdError that names the option
 */
export function tlsOptionsOf(tls: Tls): TlsOptions {
  if ((tls.cert === undefined) !== (tls.key === undefined)) {
    throw unusable(
      `tls.cert and tls.key must be given together: tls.${tls.cert === undefined ? 'cert' : 'key'} is missing`,
    );
  }
  const material = readMaterial(tls);
  const hasFiles = [tls.ca, tls.cert, tls.key].some((pem) => pem !== undefined && !isPem(pem));
  return {
    ...material,
    ...(hasFiles && { renewal: renewalOf(async () => readMaterial(tls), material) }),
    ...(tls.serverName !== undefined && { serverName: tls.serverName }),
  };
}

/** The names that error messages use for the certificates and the key. */
export const namesOf = (tls: Tls): TlsFiles => ({
  certFile: tls.cert === undefined ? '' : 'tls.cert',
  keyFile: tls.key === undefined ? '' : 'tls.key',
  caFile: tls.ca === undefined ? '' : 'tls.ca',
  serverName: tls.serverName ?? '',
  skipVerify: false,
});

function readMaterial({ ca, cert, key }: Tls): TlsMaterial {
  const pems = {
    ca: read('tls.ca', ca, 'authorities'),
    cert: read('tls.cert', cert, 'certificate'),
    key: read('tls.key', key, 'key'),
  };
  try {
    const material = materialOf(pems);
    if (material !== undefined) return material;
  } catch (error) {
    throw unusable(`tls: a certificate or the key cannot be read: ${messageOf(error)}`, error);
  }
  throw unusable('tls.key is not the private key of the certificate tls.cert');
}

const isPem = (pem: Pem): boolean => typeof pem !== 'string' || pem.includes('-----BEGIN ');

function read(name: string, pem: Pem | undefined, kind: 'authorities' | 'certificate' | 'key'): Buffer | undefined {
  if (pem === undefined) return undefined;
  const bytes = isPem(pem) ? Buffer.from(pem) : readFile(name, withoutKeyText(String(pem)));
  const found = readForeignPem(bytes, kind);
  if (found === undefined || found instanceof Uint8Array) return Buffer.from(found ?? bytes);
  throw unusable(`${name} is ${found.name}, not PEM; \`${found.command}\` converts it`);
}

function readFile(name: string, path: string): Buffer {
  try {
    return readLimitedFile(path, inputLimits.tlsFile);
  } catch (error) {
    throw unusable(`${name} is neither PEM nor a file that can be read: ${messageOf(error)}`, error);
  }
}

const unusable = (message: string, cause?: unknown): EtcdError => new EtcdError('options', message, [], cause);
