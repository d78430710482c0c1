import { X509Certificate } from 'node:crypto';
import type { ClientConfig } from '../../client/index.ts';
import { readTls } from '../../client/tls/tls.ts';
import { standardChain } from '../../protocol/grpc/index.ts';
import { commonNameOf } from '../../client/tls/certificate-contents.ts';

/**
 * The name by which etcd knows this client: the given user name, or else the common name of the client certificate.
 * Undefined if the client has only a ready-made token, or has no readable certificate.
 */
export async function userNameOf({ user, jwt, tls }: ClientConfig): Promise<string | undefined> {
  if (user !== undefined) return user.name;
  if (jwt !== undefined || tls === undefined) return undefined;
  const cert = (await readTls(tls).catch(() => undefined))?.options.cert;
  if (cert === undefined) return undefined;
  return commonNameOf(new X509Certificate(standardChain(cert)));
}
