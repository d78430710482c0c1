import type { ServerTls } from '../../api/index.ts';
import type { ServerSettings } from '../settings.ts';
import { refusalOf } from './allowed.ts';
import { cipherList } from './cipher-suites.ts';
import { requiresCertificates, type Side } from './guards.ts';
import { checkKeyPairs, tlsFiles } from './material.ts';
import { revocations } from './revocations.ts';
import { tlsVersion } from './versions.ts';

/** The TLS of the listeners for clients or for peers, with all guards. Undefined if that side has no certificate. */
export function listenerTls(settings: ServerSettings, { tls, prefix }: Side): (() => ServerTls) | undefined {
  checkKeyPairs(tls, prefix);
  const files = tlsFiles(tls, 'server', prefix);
  if (files === undefined) return undefined;
  const ciphers = cipherList(settings.cipherSuites);
  const revoked = revocations(tls.crlFile);
  return () => {
    const { cert, key, ca } = files.read();
    return {
      cert,
      key,
      ...(ca !== undefined && { clientCa: ca }),
      clientCertificates: requiresCertificates(tls) ? 'required' : 'none',
      minVersion: tlsVersion(settings.tlsMinVersion),
      maxVersion: tlsVersion(settings.tlsMaxVersion),
      ciphers,
      refusalOf: (client) => revoked(client) ?? refusalOf(client, tls),
    };
  };
}
