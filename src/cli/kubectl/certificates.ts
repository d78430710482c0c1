import { type Connection, fileFlags, isInCluster } from '../contexts/connection.ts';
import { badArgs } from '../errors.ts';
import { KubectlError, routeError } from './errors.ts';
import { fetchCommands } from './fetch-commands.ts';
import type { Kubectl } from './kubectl.ts';
import type { Pod } from './pod.ts';

/** Some images have a shell but no cat. The path is an argument of the script, not a part of it. */
const readers = [
  ['cat'],
  ['sh', '-c', 'while IFS= read -r l || [ -n "$l" ]; do printf "%s\\n" "$l"; done <"$0"'],
] as const;

/**
 * Reads what a connection names as `pod:`, `secret:` or `configmap:` into memory.
 * @param contextName for the commands that are suggested if the pod cannot supply its files
 */
export function readCertificates(
  kubectl: Kubectl,
  pod: Promise<Pod>,
  connection: Connection,
  contextName: string,
): Promise<[source: string, content: Buffer][]> {
  const read = async (source: string): Promise<Buffer> => {
    if (!source.startsWith('pod:')) return readFromObject(kubectl, source);
    const named = await pod;
    const content = await readFromPod(kubectl, named, source.slice('pod:'.length));
    if (content !== undefined) return content;
    throw routeError(
      `the image of ${named.name} has neither cat nor sh, so its certificates cannot be read`,
      ...fetchCommands(kubectl, named, connection, contextName),
    );
  };
  const sources = new Set(fileFlags.map((flag) => connection[flag] ?? '').filter(isInCluster));
  return Promise.all([...sources].map(async (source): Promise<[string, Buffer]> => [source, await read(source)]));
}

async function readFromPod(kubectl: Kubectl, { name, container }: Pod, path: string): Promise<Buffer | undefined> {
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

/** Returns the flags that probably name the client certificate of a pod; undefined if it requires none. */
export function suggestedFlags(pod: Pod): string | undefined {
  if (pod.namespace === 'openshift-etcd') {
    return '--cacert=configmap:etcd-ca-bundle/ca-bundle.crt --cert=secret:etcd-client/tls.crt --key=secret:etcd-client/tls.key';
  }
  const ca = pod.setting('trusted-ca-file');
  if (ca === '') return undefined;
  // kubeadm has a client certificate beside that of the server.
  const [cert, key] = ['cert-file', 'key-file'].map((flag) =>
    pod.setting(flag).replace('/kubernetes/pki/etcd/server.', '/kubernetes/pki/etcd/healthcheck-client.'),
  );
  return `--cacert=pod:${ca} --cert=pod:${cert} --key=pod:${key}`;
}
