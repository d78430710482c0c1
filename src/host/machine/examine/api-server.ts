/** Finds how the API server of this node connects to etcd. */
import { basename, join, posix } from 'node:path';
import { ifReadable } from '../../../base/index.ts';
import type { ApiServer } from '../facts/index.ts';
import { flagSettings, type Launch } from '../definition/definition.ts';
import { commandOf, processFolders, startTimeMs } from '../files/proc.ts';
import { apiServerLaunch } from '../pods/manifests.ts';
import { NamedFiles } from '../files/named-files.ts';
import { below, linkTarget, statOf } from '../files/node-root.ts';

type Start = Pick<Launch, 'source' | 'args' | 'files' | 'pathOf'> & { readonly hidesFiles?: boolean };

const FILE_FLAGS = ['etcd-certfile', 'etcd-keyfile', 'etcd-cafile'];

/** @returns `files` reads the files that the API server names */
export function findApiServer(
  root: string,
): (ApiServer & { readonly files: NamedFiles; readonly areFilesKnown: boolean }) | undefined {
  const process = runningApiServer(root);
  const ofManifest = ifReadable(() => apiServerLaunch(root));
  const start: Start | undefined = ofManifest ?? (process === undefined ? undefined : processStart(process, root));
  if (start === undefined) return undefined;
  const settings = flagSettings(start);
  const valueOf = (flag: string): string | undefined => settings.findLast((each) => each.flag === flag)?.value;
  const [cert, key, caFile] = FILE_FLAGS.map((flag) => {
    const path = valueOf(flag);
    return path?.startsWith('/') ? start.pathOf(path) : undefined;
  });
  const startMs = process === undefined ? undefined : startTimeMs(process);
  return {
    servers: valueOf('etcd-servers')?.split(',') ?? [],
    pair: cert && key ? { cert, key } : undefined,
    caFile,
    startedAt: startMs === undefined ? undefined : new Date(startMs),
    files: start.files,
    areFilesKnown:
      !start.hidesFiles &&
      settings.every(({ flag, value }) => !FILE_FLAGS.includes(flag) || value === '' || value?.startsWith('/')),
  };
}

/**
 * Returns the /proc folder of this node's API server. An API server in a pod with its own network is skipped, because
 * it serves another cluster.
 */
function runningApiServer(root: string): string | undefined {
  const proc = below(root, '/proc');
  const ownNetwork = linkTarget(join(proc, '1/ns/net'));
  return processFolders(proc).find(
    (folder) =>
      basename(commandOf(folder)[0] ?? '') === 'kube-apiserver' &&
      (ownNetwork === undefined || (linkTarget(join(folder, 'ns/net')) ?? ownNetwork) === ownNetwork),
  );
}

/**
 * Any user can start a process named kube-apiserver, so certificate paths are trusted only if the process runs as root.
 */
function processStart(folder: string, root: string): Start {
  const isOfRoot = statOf(folder)?.uid === 0;
  const isInContainer = linkTarget(join(folder, 'ns/mnt')) !== linkTarget(join(folder, '../1/ns/mnt'));
  const args = commandOf(folder).slice(1);
  return {
    source: folder,
    args: isOfRoot && !isInContainer ? args : args.filter((arg) => arg.startsWith('--etcd-servers=')),
    hidesFiles: !isOfRoot || isInContainer,
    files: new NamedFiles(root),
    pathOf: (path) => below(root, posix.normalize(path)),
  };
}
