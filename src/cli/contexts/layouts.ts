import { readdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { fileError, inputLimits, messageOf, nodeFiles, readLimitedFile } from '../../base/index.ts';
import { CliError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import type { Connection } from './connection.ts';
import { readPastedText } from './pasted-text.ts';

/** Where distributions of Kubernetes keep the client certificate for etcd on a control plane node. */
const connections = {
  kubeadm: (root: string) =>
    inFolder(`${root}/etc/kubernetes/pki/etcd`, 'ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'),
  k3s: (root: string) => ofRancher(`${root}/var/lib/rancher/k3s`),
  rke2: (root: string) => ofRancher(`${root}/var/lib/rancher/rke2`),
  openshift,
  kubespray,
} as const;

export type Layout = keyof typeof connections;

export const isLayout = (text: string): text is Layout => Object.hasOwn(connections, text);

/**
 * Returns the connection to the etcd of this node.
 * @param root the directory that stands for `/`; tests make one
 * @throws {CliError} exit code 1 if a file is missing or out of reach
 */
export function layoutConnection(layout: Layout, root = ''): Connection {
  try {
    const connection = connections[layout](root);
    for (const path of [connection.cacert, connection.cert, connection.key]) {
      if (path !== undefined && nodeFiles.stat(path) === undefined) throw new Error(`there is no ${path}`);
    }
    return connection;
  } catch (error) {
    throw new CliError(ExitCode.Error, `this is no control plane node of ${layout}: ${messageOf(error)}`, {
      details: messageOf(error).includes('permission denied') ? ['hint: only root may read these files'] : [],
    });
  }
}

/** Returns the layouts whose files are on this machine. */
export const presentLayouts = (root = ''): Layout[] =>
  Object.keys(connections)
    .filter(isLayout)
    .filter((layout) => {
      try {
        return layoutConnection(layout, root) !== undefined;
      } catch {
        return false;
      }
    });

const inFolder = (folder: string, cacert: string, cert: string, key: string): Connection => ({
  endpoints: ['https://127.0.0.1:2379'],
  cacert: `${folder}/${cacert}`,
  cert: `${folder}/${cert}`,
  key: `${folder}/${key}`,
});

const ofRancher = (folder: string): Connection =>
  inFolder(`${folder}/server/tls/etcd`, 'server-ca.crt', 'server-client.crt', 'server-client.key');

/** The operator writes a script of `export` lines with the paths in the containers of etcd. */
function openshift(root: string): Connection {
  const resources = `${root}/etc/kubernetes/static-pod-resources/etcd-certs`;
  const path = `${resources}/configmaps/etcd-scripts/etcd.env`;
  const { connection } = readPastedText(read(path), {});
  const onNode = (inContainer: string | undefined): string =>
    (inContainer ?? '').replace('/etc/kubernetes/static-pod-certs', resources).replace('NODE_NAME', hostname());
  return {
    endpoints: connection.endpoints ?? ['https://127.0.0.1:2379'],
    cacert: onNode(connection.cacert),
    cert: onNode(connection.cert),
    key: onNode(connection.key),
  };
}

/** Each node has a certificate with its name in the inventory, which may differ from its host name. */
function kubespray(root: string): Connection {
  const folder = `${root}/etc/ssl/etcd/ssl`;
  const names = list(folder).flatMap((file) => /^(admin-.*)-key\.pem$/.exec(file)?.[1] ?? []);
  const name = names.find((each) => each === `admin-${hostname()}`) ?? names[0] ?? `admin-${hostname()}`;
  return inFolder(folder, 'ca.pem', `${name}.pem`, `${name}-key.pem`);
}

function read(path: string): Buffer {
  try {
    return readLimitedFile(path, inputLimits.configFile);
  } catch (error) {
    throw fileError('open', path, error);
  }
}

function list(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch (error) {
    throw fileError('open', folder, error);
  }
}
