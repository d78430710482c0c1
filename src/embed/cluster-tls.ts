import { createPrivateKey, X509Certificate } from 'node:crypto';
import { messageOf } from '../base/index.ts';
import { withoutKeyText } from '../base/text/key-text.ts';
import { readTlsFile } from '../client/tls/tls-file.ts';
import type { EtcdPki } from '../server/pki/index.ts';
import type { ServerTls } from '../server/api/index.ts';
import type { ClientTls } from './api.ts';
import { type CommonOptions, StartError, type TlsOptions } from './options.ts';

export interface ClusterTls {
  readonly server: ServerTls;
  readonly client: ClientTls;
}

interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/**
 * Returns the certificates of the members and their clients, or undefined if TLS is off.
 * @param generate creates certificates if the options contain none
 * @throws StartError
 */
export async function clusterTls(
  option: CommonOptions['tls'],
  generate: () => Promise<EtcdPki>,
): Promise<ClusterTls | undefined> {
  if (!option) return undefined;
  const options = option === true ? {} : option;
  if (options.ca ?? options.cert ?? options.key ?? options.client) return ownTls(options);
  const { ca, server, apiserverEtcdClient } = await generate();
  // As in a kubeadm cluster, clients need a certificate from the cluster's CA.
  return {
    server: { ...server, ...(options.client !== false && { clientCa: ca.cert }) },
    client: { ca: ca.cert, ...apiserverEtcdClient },
  };
}

function ownTls(options: TlsOptions): ClusterTls {
  const ca = readPem('tls.ca', options.ca);
  const server = readKeyPair('tls', options);
  const client = options.client ? readKeyPair('tls.client', options.client) : undefined;
  const serverName = otherName(new X509Certificate(server.cert));
  return {
    server: { ...server, ...(client && { clientCa: ca }) },
    client: { ca, ...(client ?? server), ...(serverName && { serverName }) },
  };
}

function readKeyPair(name: string, pair: Pick<TlsOptions, 'cert' | 'key'>): KeyPair {
  const [cert, key] = [readPem(`${name}.cert`, pair.cert), readPem(`${name}.key`, pair.key)];
  try {
    if (new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) return { cert, key };
  } catch (error) {
    throw new StartError(`${name}.cert or ${name}.key is invalid: ${messageOf(error)}`);
  }
  throw new StartError(`${name}.key is not the private key of ${name}.cert`);
}

function readPem(name: string, pem: string | Uint8Array | undefined): string {
  if (pem === undefined) throw new StartError(`${name} is missing: certificates of your own need ca, cert and key`);
  const isPath = typeof pem === 'string' && !pem.includes('-----BEGIN ');
  try {
    const text = Buffer.from(isPath ? readTlsFile(withoutKeyText(pem)) : pem).toString();
    if (text.includes('-----BEGIN ')) return text;
  } catch (error) {
    throw new StartError(`${name} is neither PEM nor a file that can be read: ${messageOf(error)}`);
  }
  throw new StartError(`${name} is not PEM`);
}

export const coversLocalhost = (pem: string | Uint8Array): boolean =>
  new X509Certificate(pem).checkHost('localhost', { subject: 'never' }) !== undefined;

/** Returns a server name that clients can verify, if the certificate does not cover both localhost and 127.0.0.1. */
function otherName(certificate: X509Certificate): string | undefined {
  if (certificate.checkHost('localhost', { subject: 'never' }) && certificate.checkIP('127.0.0.1')) return undefined;
  const name = /(?:^|, )(?:DNS|IP Address):([^,]+)/.exec(certificate.subjectAltName ?? '')?.[1];
  return name?.replace('*', 'etcd');
}
