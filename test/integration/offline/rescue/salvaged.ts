import { expect } from 'vitest';
import { onRelease } from '../../../../src/base/index.ts';
import { openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { salvage, type Salvaged, type SalvageOptions } from '../../../../src/offline/rescue/index.ts';
import { KeyValueReader } from '../../../../src/storage/schema/index.ts';
import { verifySnapshot } from '../../../../src/offline/snapshot/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import type { Model, Tree } from './history.ts';

export const noLock = async () => ({ held: true, ...onRelease(() => undefined) });

export function filesOf(tree: Tree): MemoryFiles {
  const files = new MemoryFiles();
  files.makeDirectories('/data/member/snap');
  for (const [name, bytes] of tree) files.put(`/data/${name}`, bytes);
  return files;
}

/** What `snapshot verify` says about a record that salvage has kept with a damaged create revision or version. */
const MISCOUNTED = /was created at 0$|is version \d+ of a key created at/;

/**
 * Salvages /data into /out.db, and checks that the source was only read and that the snapshot is valid.
 * @param hasFlippedBit whether a random bit of the database was changed, which may belong to such a record
 */
export async function salvaged(
  files: MemoryFiles,
  options: Partial<SalvageOptions> = {},
  hasFlippedBit = false,
): Promise<Salvaged & { model: Model }> {
  files.calls.length = 0;
  const result = await salvage(
    { files, lock: noLock },
    { source: '/data', output: '/out.db', lockTimeoutMs: 0, bcryptCost: 4, ...options },
  );
  expect(
    files.calls.filter(
      (call) => call.includes('/data') && !/^(open|stat|read|close) /.test(call) && !call.startsWith('list '),
    ),
  ).toEqual([]);
  const { digest, problems } = await verifySnapshot('/out.db', { files });
  const unexplained = problems.filter((problem) => !(hasFlippedBit && MISCOUNTED.test(problem)));
  expect({ digest, unexplained }).toEqual({ digest: 'matches', unexplained: [] });
  return { ...result, model: { ...readSnapshot(files, '/out.db').model, revision: result.revision } };
}

/** Reads an intact database. `pages` has the first and last page of the leaf with each key's current record. */
export function readSnapshot(files: MemoryFiles, path: string) {
  const database = openDatabase(path, files);
  const keys = new Map<string, string>();
  const pages = new Map<string, readonly [number, number]>();
  const record = new KeyValueReader();
  for (const leaf of database.bucket('key')!.leaves()) {
    for (let i = 0; i < leaf.count; i++) {
      record.read(leaf.bytes, leaf.keyEnd(i), leaf.valueEnd(i));
      const [key = '', value] = [record.key, record.value].map((bytes) => Buffer.from(bytes).toString('base64'));
      // A bump has a record without a key.
      if (leaf.key(i).length > 17 || key === '') keys.delete(key);
      else keys.set(key, [record.modRevision, record.createRevision, record.version, record.lease, value].join(' '));
      pages.set(key, [leaf.id, leaf.id + leaf.overflow]);
    }
  }
  const names = (bucket: string): Buffer[] => {
    const cursor = database.bucket(bucket)!.cursor();
    const found: Buffer[] = [];
    for (let isValid = cursor.first(); isValid; isValid = cursor.next()) found.push(Buffer.from(cursor.key));
    return found;
  };
  const leases = names('lease')
    .map((id) => String(id.readBigInt64BE()))
    .sort();
  return {
    pages,
    model: {
      keys: Object.fromEntries(keys),
      leases,
      users: names('authUsers').map(String),
      roles: names('authRoles').map(String),
    },
  };
}
