import { hint } from '../../../base/index.ts';
import { type Connection, fileFlags, isInCluster } from '../contexts/connection.ts';
import { badArgs } from '../../errors/errors.ts';
import { KubectlError, routeError } from './errors.ts';
import { contextCommand, sshCommands } from './fetch-advice.ts';
import type { Kubectl } from './kubectl.ts';
import type { Pod } from './pod.ts';

/**
 * The commands that can read a file in a pod. Some images have a shell but no cat. The path is passed as an argument,
 * so the shell never interprets it.
 */
const readers = [
  ['cat'],
  ['sh', '-c', 'while IFS= read -r l || [ -n "$l" ]; do printf "%s\\n" "$l"; done <"$0"'],
] as const;

/**
 * Reads into memory the certificates whose paths begin with `pod:`, `secret:` or `configmap:`.
 * @param contextName the context that has this connection. It appears in the suggested commands if the files cannot be
 * read from the pod.
 */
export function readCertificates(
  kubectl: Kubectl,
  pod: Promise<Pod>,
  connection: Connection,
  contextName: string | undefined,
): Promise<[source: string, content: Buffer][]> {
  const read = async (source: string): Promise<Buffer> => {
    if (!source.startsWith('pod:')) return readFromObject(kubectl, source);
    const named = await pod;
    const content = await readSource(kubectl, named, source);
    if (content !== undefined) return content;
    throw routeError(
      `the image of ${named.name} has neither cat nor sh, so its certificates cannot be read`,
      hint`if they are mounted from a Secret, name them as secret:NAME/KEY`,
      hint`to fetch them once with a short-lived pod: ${contextCommand(named, connection, contextName, { fetchCertificates: true })}`,
      ...sshCommands(named, connection, contextName),
    );
  };
  const sources = new Set(fileFlags.map((flag) => connection[flag] ?? '').filter(isInCluster));
  return Promise.all([...sources].map(async (source): Promise<[string, Buffer]> => [source, await read(source)]));
}

/** Returns undefined if the source is in the pod, and its image has no program to read it. */
export const readSource = (kubectl: Kubectl, pod: Pod, source: string): Promise<Buffer | undefined> =>
  source.startsWith('pod:') ? readFromPod(kubectl, pod, source.slice('pod:'.length)) : readFromObject(kubectl, source);

export async function readFromPod(
  kubectl: Kubectl,
  { name, container }: Pick<Pod, 'name' | 'container'>,
  path: string,
): Promise<Buffer | undefined> {
  if (!/^[^-]/.test(path)) throw badArgs(`pod:${path} must be pod:PATH`);
  for (const reader of readers) {
    try {
      return await kubectl.output('exec', name, '-c', container, '--', ...reader, path);
    } catch (error) {
      if (!(error instanceof KubectlError) || error.reason !== 'no-program') throw error;
    }
  }
  return undefined;
}

/** Asks for one entry only, because the same Secret may hold the key of the CA. */
async function readFromObject(kubectl: Kubectl, source: string): Promise<Buffer> {
  const [, kind = '', name = '', key] = /^(\w+):([a-z\d][a-z\d.-]*)\/([\w.-]+)$/.exec(source) ?? [];
  if (key === undefined) throw badArgs(`${source} must be secret:NAME/KEY or configmap:NAME/KEY`);
  const value = await kubectl.output('get', kind, name, '-o', `jsonpath={.data.${key.replaceAll('.', '\\.')}}`);
  if (value.length === 0) throw routeError(`the ${kind} ${name} has no key ${key}`);
  return kind === 'secret' ? Buffer.from(value.toString(), 'base64') : value;
}

/** Returns the probable location of a pod's client certificate, or undefined if the pod requires none. */
export function suggestedFiles(pod: Pod): Record<(typeof fileFlags)[number], string> | undefined {
  if (pod.namespace === 'openshift-etcd') {
    return {
      cacert: 'configmap:etcd-ca-bundle/ca-bundle.crt',
      cert: 'secret:etcd-client/tls.crt',
      key: 'secret:etcd-client/tls.key',
    };
  }
  const ca = pod.setting('trusted-ca-file');
  if (ca === '') return undefined;
  // kubeadm keeps a client certificate in the same folder as the server certificate.
  const isKubeadm = pod.group === 'component' && ca.endsWith('/etcd/ca.crt');
  const [cert, key] = ['cert-file', 'key-file'].map((flag) =>
    pod.setting(flag).replace(/(?<=\/etcd\/)server(?=\.(crt|key)$)/, isKubeadm ? 'healthcheck-client' : 'server'),
  );
  return { cacert: `pod:${ca}`, cert: `pod:${cert}`, key: `pod:${key}` };
}
