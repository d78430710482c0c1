import { createPrivateKey, X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { attempt, messageOf } from '../../../base/index.ts';
import { SettingsError } from '../check-settings.ts';
import type { TlsSettings } from '../settings.ts';
import { WatchedFile } from './watched-file.ts';

/** A certificate, its key and the CA certificates, read from files. */
interface TlsFiles {
  /** Returns their current content. @throws Error that names the file that cannot be read */
  read(): { readonly cert: Buffer; readonly key: Buffer; readonly ca: Buffer | undefined };
}

/** A pipe can be read only once, so it is left to its user. */
const pemIn = (path: string): Buffer | string => (statSync(path).isFile() ? new WatchedFile(path).read() : '');

function checkKeyPair(cert: string, key: string, flag: string): void {
  if (attempt(() => new X509Certificate(pemIn(cert)).checkPrivateKey(createPrivateKey(pemIn(key)))) !== false) return;
  throw new SettingsError(
    `tls: private key does not match public key: ${flag}key-file ${key} is not the key of ${flag}cert-file ${cert}`,
  );
}

/** Refuses a key that belongs to another certificate, also in a pair that no listener uses. @throws SettingsError */
export function checkKeyPairs(tls: TlsSettings, prefix: '' | 'peer-'): void {
  checkKeyPair(tls.certFile, tls.keyFile, `--${prefix}`);
  checkKeyPair(tls.clientCertFile, tls.clientKeyFile, `--${prefix}client-`);
}

/**
 * Returns the configured TLS files, or undefined if there are none.
 * @param role the member's end of a connection. The server certificate serves both ends, unless a client certificate is given.
 * @throws SettingsError if only one of the certificate and the key is given, or if a file cannot be read
 */
export function tlsFiles(settings: TlsSettings, role: 'server' | 'client', prefix: '' | 'peer-'): TlsFiles | undefined {
  const { certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile } = settings;
  if (certFile === '' && keyFile === '') return undefined;
  if (certFile === '' || keyFile === '') {
    const missing = certFile === '' ? 'cert-file' : 'key-file';
    throw new SettingsError(
      `KeyFile and CertFile must both be present[key: ${keyFile}, cert: ${certFile}]: give --${prefix}${missing}`,
    );
  }
  if ((clientCertFile === '') !== (clientKeyFile === '')) {
    throw new SettingsError(
      `ClientKeyFile and ClientCertFile must both be present or both absent: key: ${clientKeyFile}, cert: ${clientCertFile}`,
    );
  }
  const isOwn = role === 'client' && clientCertFile !== '';
  const cert = new WatchedFile(isOwn ? clientCertFile : certFile);
  const key = new WatchedFile(isOwn ? clientKeyFile : keyFile);
  const ca = trustedCaFile === '' ? undefined : new WatchedFile(trustedCaFile);
  const files = { read: () => ({ cert: cert.read(), key: key.read(), ca: ca?.read() }) };
  try {
    files.read();
  } catch (error) {
    throw new SettingsError(`the TLS files of --${prefix}cert-file cannot be read: ${messageOf(error)}`);
  }
  return files;
}
