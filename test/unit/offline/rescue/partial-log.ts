/** Members whose log lacks its start, and the requests for their logs. */
import { openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { liveKeys } from '../../../../src/offline/snapshot/index.ts';
import { Compare_CompareTarget } from '../../../../src/protocol/wire/index.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { DB, dependenciesOf, Log, put, type Request, run } from '../../../support/offline/rescue-fixture.ts';

/** A write as Kubernetes sends it, which succeeds only if the key has this revision. */
export const ifAt = (key: string, revision: number, success: object): Request => ({
  txn: {
    compare: [{ key: Buffer.from(key), target: Compare_CompareTarget.MOD, mod_revision: BigInt(revision) }],
    success: [success],
    failure: [{ request_range: { key: Buffer.from(key) } }],
  },
});
export const update = (key: string, revision: number, value: string): Request =>
  ifAt(key, revision, { request_put: put(key, value).put });
export const remove = (key: string, revision: number): Request =>
  ifAt(key, revision, { request_delete_range: { key: Buffer.from(key) } });
export const leased = (key: string, lease: bigint): Request => ({ put: { ...put(key).put, lease } });
export const compact = (revision: number): Request => ({ compaction: { revision: BigInt(revision) } });
export const NOTHING: Request = { range: {} };
/** Creates a revision, but leaves no key in the model. */
export const TICK = put('~', 'tick');

/** A member whose log lacks its start, and whose database was built from different requests than the log has. */
export async function member(logged: Request[], applied = logged, later: Request[] = []): Promise<MemoryFiles> {
  const files = new Log()
    .restored()
    .add(...logged, ...later)
    .commit()
    .files();
  files.put(
    DB,
    await new Log()
      .add(...applied)
      .commit()
      .database(),
  );
  return files;
}

export async function keysOf(files: MemoryFiles): Promise<Record<string, string>> {
  const keys: Record<string, string> = {};
  for await (const found of liveKeys(openDatabase('/out.db', files))) {
    const { value, mod_revision: revision } = found.read();
    keys[Buffer.from(found.key).toString()] = `${Buffer.from(value).toString()}@${revision}`;
  }
  delete keys['~'];
  return keys;
}

export async function outcome(files: MemoryFiles) {
  const { members } = await inspectDataDirs(dependenciesOf(files), [{ dataDir: '/data' }], 0);
  const { verdict, doubts } = await run(files);
  const named = doubts.flatMap(({ keys = [] }) => keys.map(String));
  return { starts: members[0]?.starts, verdict, named, keys: await keysOf(files) };
}
