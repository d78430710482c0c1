import { X509Certificate } from 'node:crypto';
import type { ClientConfig } from '../../client/index.ts';
import { readTls } from '../../client/tls.ts';
import { standardChain } from '../../protocol/grpc/index.ts';

/**
 * The name by which etcd knows this client: the user who signs in, or else the common name of the client certificate.
 * Undefined if the client sends a ready-made token, or has no readable certificate.
 */
export async function userNameOf({ user, jwt, tls }: ClientConfig): Promise<string | undefined> {
  if (jwt !== undefined) return undefined;
  if (user !== undefined || tls === undefined) return user?.name;
  const cert = (await readTls(tls).catch(() => undefined))?.options.cert;
  if (cert === undefined) return undefined;
  // Of several common names, Go uses the last.
  return [new X509Certificate(standardChain(cert)).toLegacyObject().subject?.CN].flat().at(-1);
}
