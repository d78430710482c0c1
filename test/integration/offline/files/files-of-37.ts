/** A snapshot and the data directory of a stopped member, both written by etcd 3.7 and kept compressed in `testdata`. */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { saveSnapshot, startSource } from './source-cluster.ts';

const FOLDER = fileURLToPath(new URL('testdata/etcd-3.7', import.meta.url));
/** etcd allocates 64 MB for a segment of the log. The records end before this offset, and zeros follow them. */
const LOG_BYTES = 1_000_000;

/** The paths of all files below a folder, relative to that folder and sorted. */
export async function filesBelow(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
    .sort();
}

/** Writes `snapshot.db` and `member` into the folder. */
export async function unpackFiles(folder: string): Promise<void> {
  for (const name of await filesBelow(FOLDER)) {
    await write(join(folder, name.replace(/\.gz$/, '')), gunzipSync(await readFile(join(FOLDER, name))));
  }
}

/** Keeps existing files, because every run of etcd writes different bytes. */
export async function createMissingFiles(release: EtcdRelease): Promise<void> {
  if (existsSync(FOLDER)) return;
  const source = await startSource(release, ['--snapshot-count=200']);
  try {
    await write(join(FOLDER, 'snapshot.db.gz'), gzipSync(await readFile(await saveSnapshot(source))));
    const member = source.members[0]!;
    await member.stop();
    for (const name of await filesBelow(member.dataDirectory)) {
      const bytes = await readFile(join(member.dataDirectory, name));
      await write(join(FOLDER, `${name}.gz`), gzipSync(name.endsWith('.wal') ? bytes.subarray(0, LOG_BYTES) : bytes));
    }
  } finally {
    await source.stop();
  }
}

async function write(path: string, bytes: Uint8Array): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, bytes);
}
