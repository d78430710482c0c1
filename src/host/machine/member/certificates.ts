import { createPrivateKey, type X509Certificate } from 'node:crypto';
import { dirname, join, posix } from 'node:path';
import { attempt, FileError, TextError } from '../../../base/index.ts';
import { allows, certificatesOf } from '../../../client/tls/certificate-contents.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { type Distribution, recordOf } from '../../../ecosystem/distributions/index.ts';
import { apiServerPair } from '../pods/manifests.ts';
import { below, exists, isDenied } from '../files/node-root.ts';
import { RightsError } from '../files/open-as.ts';
import { certificateFacts, fileOf, isOn, type PairFiles, valueOf } from '../facts/index.ts';

/** Returns an empty list if the file is missing or not PEM, because the client reports those errors more clearly. */
function certificatesIn({ files }: MemberDefinition, path: string | undefined): X509Certificate[] {
  if (path === undefined) return [];
  try {
    return certificatesOf(files.read(path));
  } catch (error) {
    if (isDenied(error) || error instanceof RightsError) throw error;
    return [];
  }
}

const isSignedBy = (chain: readonly X509Certificate[], authorities: readonly X509Certificate[]): boolean =>
  chain.some((each) => authorities.some((authority) => each.verify(authority.publicKey)));

function serverFile(definition: MemberDefinition): string | undefined {
  const { dataDir } = definition;
  const made = isOn(definition, 'auto-tls') && dataDir ? join(dataDir, 'fixtures/client/cert.pem') : undefined;
  return fileOf(definition, 'cert-file') ?? made;
}

/** Never throws, because a client does not need this file. */
export const serverCertificate = (definition: MemberDefinition): X509Certificate | undefined =>
  attempt(() => certificatesIn(definition, serverFile(definition))[0]);

/** The member's own certificates, as far as it listens with TLS and their files can be read. */
export const definedCertificates = (definition: MemberDefinition) =>
  (['client', 'peer'] as const).flatMap((side) => {
    const hasTls = /(https|unixs):/.test(valueOf(definition, `listen-${side}-urls`) ?? '');
    const prefix = side === 'peer' ? 'peer-' : '';
    const read = (flag: string) => attempt(() => certificatesIn(definition, fileOf(definition, prefix + flag))) ?? [];
    return hasTls
      ? certificateFacts(side === 'peer' ? side : 'server', read('cert-file'), read('trusted-ca-file'))
      : [];
  });

/** Returns the possible paths, without an extension, of a file that etcd's settings do not lead to. */
function filesApart(distribution: Distribution, root: string, kind: 'authority' | 'client'): string[] {
  const usual = recordOf(distribution).certificates?.usual;
  return usual?.areApart ? usual.folders.map((folder) => below(root, `${folder}/${usual[kind]}`)) : [];
}

/** Returns the CA file that verifies the server's certificate, or undefined to use the system's CAs. */
export function authorityFile(definition: MemberDefinition, distribution: Distribution, root: string) {
  const declared = definition.env.get('ETCDCTL_CACERT');
  const server = serverFile(definition);
  const named = [
    declared && definition.pathOf(declared),
    ...filesApart(distribution, root, 'authority').map((stem) => `${stem}.crt`),
    fileOf(definition, 'trusted-ca-file') ?? fileOf(definition, 'ca-file'),
  ].filter((path) => path !== undefined);
  if (server === undefined || serverCertificate(definition) === undefined) return named.find(exists) ?? named.at(-1);
  // The CA that the member trusts for clients may differ from the CA that signed its server certificate.
  const beside = ['ca.crt', 'ca.pem'].map((name) => join(dirname(server), name));
  const chain = certificatesIn(definition, server);
  const signs = (path: string | undefined): boolean => isSignedBy(chain, certificatesIn(definition, path));
  const isSelfSigned = isSignedBy(chain.slice(0, 1), chain.slice(0, 1));
  const found = [...named, fileOf(definition, 'peer-trusted-ca-file'), ...beside].find(signs);
  if (found !== undefined) return found;
  if (isSelfSigned) return server;
  // A named file that is missing or unreadable may be the right CA. Returning it lets the error name that file.
  return named.find((path) => certificatesIn(definition, path).length === 0);
}

/**
 * Returns a client certificate that the member accepts, or undefined if the member requires none.
 * @throws {FileError | TextError} if no such certificate exists, or if it is unreadable
 */
export function clientPair(
  definition: MemberDefinition,
  distribution: Distribution,
  root: string,
): PairFiles | undefined {
  const trusted = fileOf(definition, 'trusted-ca-file') ?? fileOf(definition, 'ca-file');
  // From 3.4 on, etcd requires a client certificate whenever it has a trusted CA file for clients.
  if (trusted === undefined && !isOn(definition, 'client-cert-auth')) return undefined;
  const authorities = certificatesIn(definition, trusted);
  let expiredOrUnreadable: PairFiles | undefined;
  let foreign: PairFiles | undefined;
  let denied: FileError | undefined;
  for (const pair of pairsOf(definition, distribution, root)) {
    try {
      if (!exists(pair.cert) || !exists(pair.key)) continue;
      definition.files.read(pair.key);
      const chain = certificatesIn(definition, pair.cert);
      const [leaf] = chain;
      const isForeign = leaf !== undefined && authorities.length > 0 && !isSignedBy(chain, authorities);
      if (leaf !== undefined && !allows(leaf, 'clientAuth')) continue;
      if (isForeign) foreign ??= pair;
      else if (leaf !== undefined && leaf.validToDate > new Date()) return pair;
      else expiredOrUnreadable ??= pair;
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      denied ??= error;
    }
  }
  const isDemanded = isOn(definition, 'client-cert-auth') || fileOf(definition, 'ca-file') !== undefined;
  if (!isDemanded && definition.isBefore34?.()) return undefined;
  if (denied !== undefined) throw denied;
  if (expiredOrUnreadable !== undefined) return expiredOrUnreadable;
  // No certificate is signed by the trusted CA, so fall back to a certificate from another CA. That works if the CA
  // file was replaced while the member was running, because the member still trusts the old CA. `doctor` reports the
  // mismatch.
  if (foreign !== undefined) return foreign;
  throw new TextError(
    `the member of ${definition.source} requires a client certificate, and no suitable certificate was found on this node`,
  );
}

/**
 * After a plain endpoint, `--cluster` still reaches the advertised URLs with TLS. The plain endpoint needs no files, so a
 * file that is unreadable or broken is left out instead of failing the command.
 */
export function filesBesidePlainUrl(definition: MemberDefinition, distribution: Distribution, root: string) {
  const authority = attempt(() => {
    const cacert = authorityFile(definition, distribution, root);
    return cacert !== undefined && certificatesIn(definition, cacert).length > 0 ? { cacert } : {};
  });
  const client = attempt(() => {
    const pair = clientPair(definition, distribution, root);
    const key = pair && createPrivateKey(definition.files.read(pair.key));
    return key && certificatesIn(definition, pair.cert)[0]?.checkPrivateKey(key) ? pair : {};
  });
  return { ...authority, ...client };
}

const pairAt = (stem: string): PairFiles => ({ cert: `${stem}.crt`, key: `${stem}.key` });

/** Yields the candidate certificates: dedicated client certificates first, the member's own certificates last. */
function* pairsOf(definition: MemberDefinition, distribution: Distribution, root: string): Generator<PairFiles> {
  const seen = (cert: string | undefined, key: string | undefined): PairFiles[] =>
    cert && key ? [{ cert: definition.pathOf(cert), key: definition.pathOf(key) }] : [];
  yield* seen(definition.env.get('ETCDCTL_CERT'), definition.env.get('ETCDCTL_KEY'));

  const server = valueOf(definition, 'cert-file') ?? '';
  const beside = (name: string): string => posix.join(posix.dirname(server), name);
  const { clientNames = [], clientFilesOf } = recordOf(distribution).certificates ?? {};
  for (const name of clientNames) {
    const { cert, key } = pairAt(beside(name));
    yield* seen(cert, key);
  }
  yield* filesApart(distribution, root, 'client').map(pairAt);
  const named = clientFilesOf?.(posix.basename(server));
  if (named !== undefined) yield* seen(beside(named.cert), beside(named.key));
  const ofApiServer = apiServerPair(root);
  if (ofApiServer !== undefined) yield ofApiServer;
  for (const prefix of ['client-', '', 'peer-']) {
    yield* seen(valueOf(definition, `${prefix}cert-file`), valueOf(definition, `${prefix}key-file`));
  }
}
