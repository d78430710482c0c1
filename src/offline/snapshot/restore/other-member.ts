/** Detects a restore command that was pasted on the wrong host. Two hosts would otherwise run as the same member. */
import { resolve } from 'node:path';
import {
  advice,
  FileError,
  type FileSystem,
  printable,
  quote,
  shellWord,
  systemCommand,
  TextError,
} from '../../../base/index.ts';
import type { PeerUrlMap } from '../../../base/etcd/peer-urls.ts';
import { BboltError, type Database } from '../../../storage/bbolt/index.ts';
import type { DataDirPaths, MemberRecord } from '../../../storage/schema/index.ts';
import { readMemberIds, WalError } from '../../../storage/wal/index.ts';
import { SnapshotError } from '../errors.ts';
import { readDatabase } from '../read/position.ts';
import { readMembers } from '../read/small-buckets.ts';

/** etcd gives this ID to the member of every host on which it first starts with the default peer URL. */
const DEFAULT_ID = 0x8e9e05c52164694dn;

/** The member whose files are in a data directory. */
interface Occupant {
  readonly paths: DataDirPaths;
  readonly id: bigint;
  /** The member's record in its own database. Undefined if that database is damaged. */
  readonly record: MemberRecord | undefined;
}

/** Returns undefined if there is no member, or its log is too damaged to show its ID. */
export function occupantOf(files: FileSystem, paths: DataDirPaths): Occupant | undefined {
  const id = unlessDamaged(() => files.stat(paths.memberDir) && readMemberIds(files, paths.walDir))?.memberId;
  if (id === undefined) return undefined;
  const members = unlessDamaged(() => readDatabase(files, paths.database, readMembers));
  return { paths, id, record: members?.find((member) => member.id === id) };
}

function unlessDamaged<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if ([FileError, WalError, BboltError, TextError].some((kind) => error instanceof kind)) return undefined;
    throw error;
  }
}

/**
 * Refuses to restore the member `name` into the data directory of another member of the snapshot. That is allowed only
 * if `--peer` has given `name` the other member's address.
 * @param voters the members of the new cluster
 * @throws SnapshotError `argument`
 */
export function refuseOtherMember(
  { paths, id, record }: Occupant,
  snapshot: Database,
  voters: PeerUrlMap,
  name: string,
  asideSuffix: string,
): void {
  const members = readMembers(snapshot);
  const byId = members.find((member) => member.id === id && (id !== DEFAULT_ID || record === undefined));
  // Also match by name, because an earlier restore may have given the member a new ID.
  const other = byId ?? members.find((member) => member.name === record?.name);
  if (!other?.name || other.name === name || record?.name === name) return;
  if (id === DEFAULT_ID && other.name === 'default' && !voters.has(other.name)) return;
  const oldUrls = (record ?? other).peerUrls;
  if (voters.get(name)?.some(({ text }) => oldUrls.includes(text))) return;
  const [own, wanted] = [printable(other.name), printable(name)];
  const memberDir = resolve(paths.memberDir);
  const move = systemCommand('mv', memberDir, memberDir + asideSuffix);
  const rightName = voters.has(other.name) ? `on the host of ${own}, use --as=${shellWord(other.name)}; ` : '';
  throw new SnapshotError('argument', `data-dir ${quote(paths.dataDir)} belongs to member ${own}, not to ${wanted}`, {
    hint: advice`${rightName}if this host is to become ${wanted}, first move the old member aside: ${move}`,
  });
}
