import { mkdtemp } from 'node:fs/promises';
// oxlint-disable-next-line no-restricted-imports -- a test cluster's data is meant to be temporary
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeFiles } from '../base/files/node-files.ts';
import { makeDirectoriesDurably } from '../base/files/directories.ts';
import { type FileSystem, statIfPermitted } from '../base/index.ts';
import { findMember } from '../offline/rescue/open-keys.ts';
import { MemoryFiles } from './files/memory-files.ts';
import { StartError } from './options.ts';
import type { Settings } from './settings.ts';

/** The storage of a cluster's members. */
export interface ClusterStorage {
  readonly files: FileSystem;
  readonly directory: string;
  /** Deletes the data, unless the user chose the directory. */
  remove(): void;
}

/**
 * Creates the directory in which each member of a cluster gets a folder. Among the files of one member, the cluster would
 * serve an empty store, and the user would take that member's data for lost.
 * @throws StartError, FileError
 */
export async function makeClusterDirectory(directory: string): Promise<void> {
  const hasLog = statIfPermitted(nodeFiles, join(directory, 'member', 'wal')) !== undefined;
  if (hasLog || (await findMember(nodeFiles, directory))) {
    throw new StartError(
      `${directory} has the files of one etcd member, and cannot hold a cluster: choose another directory. To start with that member's keys, give the path to sandbox --data, or as the option data`,
    );
  }
  makeDirectoriesDurably(nodeFiles, directory);
}

/** @throws StartError; FileError if the directory cannot be created */
export async function openClusterStorage(
  { storage, dataDir }: Settings,
  isSingleMember: boolean,
): Promise<ClusterStorage> {
  if (storage === 'memory') return { files: new MemoryFiles(), directory: '/etcd', remove: () => undefined };
  if (dataDir !== undefined) {
    if (isSingleMember) makeDirectoriesDurably(nodeFiles, dataDir);
    else await makeClusterDirectory(dataDir);
    return { files: nodeFiles, directory: dataDir, remove: () => undefined };
  }
  const directory = await mkdtemp(join(tmpdir(), 'etcd-embedded-'));
  return { files: nodeFiles, directory, remove: () => nodeFiles.removeTree(directory) };
}
