/**
 * etcd's v2 store is in the .snap files and the log, not in the database. etcd up to 3.5 reads its members from the v2
 * store.
 */
import { join } from 'node:path';
import { FileError, maxUint64, TextError } from '../../../base/index.ts';
import { applyMemberChange, emptyRoster, pathsOf, rosterOf } from '../../../server/member/offline.ts';
import { dataDirPaths, isSnapFileName, type MemberRecord } from '../../../storage/schema/index.ts';
import { readSnapFile, WalError } from '../../../storage/wal/index.ts';
import type { StoreRequest } from '../../../protocol/wire/disk.ts';
import { type RescueDependencies, type Steps, Workspace } from '../workspace.ts';
import { SurvivingLog } from './surviving-log.ts';

export interface V2Store {
  /** Undefined if some membership changes are missing from the .snap files and the log. */
  readonly members: readonly MemberRecord[] | undefined;
  /** The ids of the members that were removed. */
  readonly removed: readonly bigint[];
  /** The v2 keys that clients wrote. The list also includes keys from requests whose condition failed. */
  readonly keys: readonly Uint8Array[];
}

/** The keys of clients are below this directory. */
const KEYS_PREFIX = '/1';

/** Reads the v2 store as of an entry. */
export function* readV2Store(
  work: Workspace,
  log: SurvivingLog,
  snapDir: string | undefined,
  index: bigint,
): Steps<V2Store> {
  const start = newestSnapFile(work, snapDir, index);
  const roster = start?.roster ?? emptyRoster();
  const keys = start?.keys ?? new Map<string, number>();
  const first = start?.index ?? 0n;
  work.begin('reading the members', Number(index - first));
  for (const { change, request, v2 } of log.entries(first + 1n, index, { reusesMemory: true })) {
    if (work.step()) yield;
    if (change) applyMemberChange(roster, change);
    if (v2) applyToKeys(keys, v2);
    const { member_ID: id = 0n, member_attributes: published } = request?.cluster_member_attr_set ?? {};
    if (published && roster.member(id)) roster.setAttributes(id, published.name, published.client_urls);
  }
  const isComplete = log.exists && log.reach(first) >= index && roster.members.length > 0;
  const names = [...keys.keys()].filter((path) => path.startsWith(`${KEYS_PREFIX}/`)).sort();
  return {
    members: isComplete ? roster.members : undefined,
    removed: roster.removedIds,
    keys: names.map((path) => Buffer.from(path.slice(KEYS_PREFIX.length))),
  };
}

/**
 * Returns the v2 keys in the surviving files of a member, which may be running. They include the keys of entries that
 * are not known to be committed.
 * @throws FileError, OperationError
 */
export async function readV2Keys(
  dependencies: RescueDependencies,
  dataDir: string,
  walDir: string | undefined,
): Promise<readonly Uint8Array[]> {
  const paths = dataDirPaths(dataDir, walDir);
  using work = new Workspace(dependencies);
  const log = await work.run(SurvivingLog.read(work, paths.walDir));
  return (await work.run(readV2Store(work, log, paths.snapDir, maxUint64))).keys;
}

function newestSnapFile({ files }: Workspace, directory: string | undefined, maxIndex: bigint) {
  if (directory === undefined || !files.stat(directory)) return undefined;
  for (const name of files.list(directory).filter(isSnapFileName).reverse()) {
    try {
      const { index, data } = readSnapFile(files, join(directory, name));
      const roster = index <= maxIndex ? rosterOf(data) : undefined;
      if (roster) return { index, roster, keys: pathsOf(data) };
    } catch (error) {
      if (!(error instanceof WalError || error instanceof FileError || error instanceof TextError)) throw error;
    }
  }
  return undefined;
}

/** @param keys the expiry time of each key in milliseconds, by the key's path */
function applyToKeys(keys: Map<string, number>, request: StoreRequest): void {
  const { Method, Path = '', Dir, Expiration = 0n, Time = 0n } = request;
  const expiresMs = Expiration > 0n ? Number(Expiration / 1_000_000n) : Number.POSITIVE_INFINITY;
  // A POST creates a key whose name only the store knows, so record the key's directory instead.
  if (Method === 'POST') keys.set(`${Path}/`, Math.max(expiresMs, keys.get(`${Path}/`) ?? 0));
  else if (Method === 'PUT' && !Dir) keys.set(Path, expiresMs);
  else if (Method === 'DELETE' && !keys.delete(Path)) {
    for (const path of keys.keys()) if (path.startsWith(`${Path}/`)) keys.delete(path);
  } else if (Method === 'SYNC') {
    for (const [path, timeMs] of keys) if (timeMs <= Number(Time / 1_000_000n)) keys.delete(path);
  }
}

/** The members of a database that are not in the cluster. A restore by etcd 3.4 or older leaves them there. */
export function formerMembers(stored: readonly MemberRecord[], { members, removed }: V2Store): MemberRecord[] {
  return stored.filter(({ id }) => members?.every((member) => member.id !== id) && !removed.includes(id));
}
