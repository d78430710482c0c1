import { X509Certificate } from 'node:crypto';
import { readForeignPem } from '../foreign-pem.ts';
import { readTlsFile } from '../tls-file.ts';

const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
const ANY_USAGE = '2.5.29.37.0';

/**
 * Finds out why a server may reject a client certificate. The server's TLS alert does not tell: Go servers report a
 * certificate that is not valid yet as expired, and one without clientAuth as bad. Returns undefined if this machine
 * finds no fault.
 */
export function certificateProblem(file: string, now: Date = new Date()): string | undefined {
  const certificate = read(file);
  if (certificate === undefined) return undefined;
  const { validFrom, validTo, keyUsage: usages } = certificate;
  if (new Date(validFrom) > now) return `it is not valid yet, but from ${day(validFrom)} on`;
  if (new Date(validTo) < now) return `it has expired on ${day(validTo)}`;
  // Node's `keyUsage` holds the extended key usages. A certificate without that extension allows all of them.
  const isForClients =
    usages === undefined || usages.length === 0 || usages.some((usage) => usage === CLIENT_AUTH || usage === ANY_USAGE);
  return isForClients ? undefined : 'it is not meant for clients (its extended key usage lacks clientAuth)';
}

const day = (date: string): string => new Date(date).toISOString().replace('.000Z', 'Z');

function read(file: string): X509Certificate | undefined {
  try {
    const pem = readForeignPem(readTlsFile(file), 'certificate');
    return pem instanceof Uint8Array ? new X509Certificate(pem) : undefined;
  } catch {
    return undefined; // the file has been removed or replaced since it was loaded
  }
}
