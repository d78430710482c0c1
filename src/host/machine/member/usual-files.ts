import { hostname } from 'node:os';
import { type Distribution, recordOf } from '../../../ecosystem/distributions/index.ts';
import { findCalls, requireKnown } from '../../../ecosystem/shell/index.ts';
import { below, exists, namesIn, readLines } from '../files/node-root.ts';
import type { NodeConnection } from './connection.ts';

/** The files of these distributions are named after the node, so their records cannot name them. */
const namedAfterNode: { readonly [Name in Distribution]?: typeof fixedFiles } = { openshift, kubespray };

/**
 * Returns the connection that a distribution has by default. Used if no etcd process, manifest or unit is found.
 * @param root the directory that stands for `/`
 * @throws {Error} if a file is missing or unreadable
 */
export function usualConnection(distribution: Distribution, root: string): NodeConnection {
  const connection = (namedAfterNode[distribution] ?? fixedFiles)(root, distribution);
  if (connection === undefined) throw new Error('it has no such member');
  for (const path of [connection.cacert, connection.cert, connection.key]) {
    if (path !== undefined && !exists(path)) throw new Error(`there is no ${path}`);
  }
  return connection;
}

const ENDPOINT = 'https://127.0.0.1:2379';

function fixedFiles(root: string, distribution: Distribution): NodeConnection | undefined {
  const usual = recordOf(distribution).certificates?.usual;
  if (usual === undefined) return undefined;
  const { folders, authority, client, port } = usual;
  const hasClient = (folder: string): boolean => exists(below(root, `${folder}/${client}.crt`));
  const folder = (folders.length > 1 && folders.find(hasClient)) || folders[0];
  return {
    endpoints: [port === undefined ? ENDPOINT : `https://127.0.0.1:${port}`],
    cacert: below(root, `${folder}/${authority}.crt`),
    cert: below(root, `${folder}/${client}.crt`),
    key: below(root, `${folder}/${client}.key`),
  };
}

/** OpenShift's etcd operator writes a script of `export` lines. Its paths are those inside the etcd containers. */
function openshift(root: string): NodeConnection {
  const resources = below(root, '/etc/kubernetes/static-pod-resources/etcd-certs');
  const [call] = findCalls(readLines(`${resources}/configmaps/etcd-scripts/etcd.env`), {});
  const variable = (name: string): string => {
    const value = call?.scope.get(name)?.[0] ?? '';
    requireKnown(value, name);
    return value;
  };
  const onNode = (inContainer: string): string =>
    inContainer.replace('/etc/kubernetes/static-pod-certs', () => resources).replace('NODE_NAME', hostname());
  return {
    endpoints: (variable('ETCDCTL_ENDPOINTS') || ENDPOINT).split(','),
    cacert: onNode(variable('ETCDCTL_CACERT')),
    cert: onNode(variable('ETCDCTL_CERT')),
    key: onNode(variable('ETCDCTL_KEY')),
  };
}

/**
 * Each node's certificate is named after the node's name in the Ansible inventory, which may differ from its host name.
 */
function kubespray(root: string): NodeConnection {
  const folder = below(root, '/etc/ssl/etcd/ssl');
  const names = namesIn(folder).flatMap((file) => /^(admin-.*)-key\.pem$/.exec(file)?.[1] ?? []);
  const name = names.find((each) => each === `admin-${hostname()}`) ?? names[0] ?? `admin-${hostname()}`;
  return {
    endpoints: [ENDPOINT],
    cacert: `${folder}/ca.pem`,
    cert: `${folder}/${name}.pem`,
    key: `${folder}/${name}-key.pem`,
  };
}
