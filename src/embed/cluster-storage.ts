import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeFiles } from '../base/files/node-files.ts';
import { type FileSystem, makeDirectoriesDurably } from '../base/index.ts';
import { MemoryFiles } from './files/memory-files.ts';
import type { Settings } from './settings.ts';

/** The storage of a cluster's members. */
export interface ClusterStorage {
  readonly files: FileSystem;
  readonly directory: string;
  /** Deletes the data, unless the user chose the directory. */
  remove(): void;
}

/** @throws FileError if the directory cannot be created */
export async function openClusterStorage({ storage, dataDir }: Settings): Promise<ClusterStorage> {
  if (storage === 'memory') return { files: new MemoryFiles(), directory: '/etcd', remove: () => undefined };
  if (dataDir !== undefined) {
    makeDirectoriesDurably(nodeFiles, dataDir);
    return { files: nodeFiles, directory: dataDir, remove: () => undefined };
  }
  const directory = await mkdtemp(join(tmpdir(), 'etcd-embedded-'));
  return { files: nodeFiles, directory, remove: () => nodeFiles.removeTree(directory) };
}
