/**
 * Checks the snapshot that a command has saved before it removes data. A second run of the command finds the file of the
 * first run. But a file with that name may also come from another cluster, or from before a restore.
 */
import { allKeys, cause, equalBytes, hint, type KeyRange, printable } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { eachKey, keyAfter, readPages, usualSize } from '../../client/pages/pages.ts';
import { canCountersFollow, type Database, identityOf, liveKeys } from '../../offline/snapshot/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { type Inspector, isProxy, requireSnapshotNames } from '../cluster/index.ts';
import { joinKeys, type KeyReader, openKeyReader } from '../keys/index.ts';

/** How many of the cluster's first keys are looked up in the snapshot. */
const SAMPLED_KEYS = 200;
const SAMPLE_PAGE_KEYS = 20;

const unfit = (database: Database, problem: string, reason: string, otherWay = ''): OperationError =>
  new OperationError('unfit-snapshot', `${printable(database.file.path)} ${problem}: nothing was changed`, {
    details: [cause`${reason}`, hint`keep that file, and give --save-first=NEW_FILE${otherWay}`],
  });

const foreign = (database: Database, cause: string): OperationError =>
  unfit(database, 'is not a snapshot of this cluster as it is now', cause);

export const lacksValue = (database: Database, key: Uint8Array, otherWay?: string): OperationError =>
  unfit(database, 'lacks the present value of a key', `${printable(key)} was written after the snapshot`, otherWay);

interface Dependencies {
  readonly access: ClusterAccess;
  readonly inspector?: Inspector;
  readonly signal: AbortSignal;
}

const openReader = ({ access, signal }: Dependencies): Promise<KeyReader> =>
  openKeyReader({ access, signal, onWarning: () => undefined }, allKeys().key);

/**
 * Requires that the cluster can be a later state of the snapshot.
 * @returns the revision of the snapshot
 * @throws OperationError `unfit-snapshot`, `not-current`; ClientError
 */
export async function requireSameHistory(deps: Dependencies, database: Database): Promise<bigint> {
  const identity = identityOf(database);
  const { revision, compacted, memberIds } = identity;
  const reader = await openReader(deps);
  const { access, inspector } = deps;
  const metrics = inspector && { access, inspector };
  await reader.call((client) => requireSnapshotNames({ client, bounds: () => reader.bounds() }, { metrics }));
  const { client } = reader.source;
  const { members } = await client.cluster.memberList({}, reader.bounds());
  // The gRPC proxy lists only itself. Before etcd 3.5, a database does not always list its members.
  if (!isProxy({ members }) && memberIds.length > 0 && !members.some(({ ID }) => memberIds.includes(ID.toString(16))))
    throw foreign(database, 'it has other members');
  const { raftIndex: index, raftTerm: term } = await client.maintenance.status(reader.bounds());
  // etcd does not tell its compacted revision.
  if (!canCountersFollow(identity, { revision: reader.revision, index, term, compacted, precision: 'exact' }))
    throw foreign(database, 'the cluster was restored or emptied since it was saved');
  // etcd loads the values of a page even if it sends only the keys. With the values, the pages adapt to their size.
  const { pages } = await readPages(reader.range, allKeys(), { ...usualSize, keys: SAMPLE_PAGE_KEYS });
  const sample: KeyValue[] = [];
  for await (const kv of eachKey(pages))
    if (sample.push({ ...kv, key: Buffer.from(kv.key), value: new Uint8Array(0) }) === SAMPLED_KEYS) break;
  const last = sample.at(-1);
  if (last === undefined) return revision;
  const range = { key: allKeys().key, range_end: keyAfter(last.key) };
  for await (const [live, saved] of joinKeys(sample.values(), liveKeys(database, { range, signal: deps.signal }))) {
    if (live !== undefined && live.mod_revision <= revision && saved?.modRevision !== live.mod_revision)
      throw foreign(database, `the key ${printable(live.key)} has another history`);
  }
  return revision;
}

/**
 * Yields the keys of a range, and requires that the snapshot has the present value of each.
 * @throws OperationError `unfit-snapshot`, `not-current`; ClientError
 */
export async function* savedKeys(deps: Dependencies, database: Database, range: KeyRange): AsyncGenerator<KeyValue> {
  const { pages } = await readPages((await openReader(deps)).range, range);
  for await (const [live, saved] of joinKeys(eachKey(pages), liveKeys(database, { range, signal: deps.signal }))) {
    if (live === undefined) continue;
    if (!(saved?.modRevision === live.mod_revision && equalBytes(saved.peek().value, live.value)))
      throw lacksValue(database, live.key);
    yield live;
  }
}

/**
 * Returns the first key whose value a command is about to replace or delete, although the snapshot lacks that value.
 * @param changes in the order of their keys. `currentValue` is undefined for a key that does not exist.
 */
export async function firstUnsavedKey(
  database: Database,
  range: KeyRange,
  changes: Iterable<{ readonly key: Uint8Array; readonly currentValue: Uint8Array | undefined }>,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  for await (const [change, saved] of joinKeys(changes[Symbol.iterator](), liveKeys(database, { range, signal }))) {
    if (change?.currentValue && !(saved && equalBytes(saved.peek().value, change.currentValue))) return change.key;
  }
  return undefined;
}
