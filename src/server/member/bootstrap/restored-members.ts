import { join } from 'node:path';
import type { Backend } from '../../backend/index.ts';
import { type FileSystem, type LogSink } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { decodeConfChange } from '../../raft/index.ts';
import { type MemberRecord, snapFileName } from '../../../storage/schema/index.ts';
import { readSnapFile } from '../../../storage/wal/index.ts';
import type { LogStorage } from '../consensus/log-store.ts';
import { Roster } from '../membership/roster.ts';
import { applyMemberChange, rosterOf } from '../membership/stored-members.ts';

/** The stored data of a member before it starts. */
export interface StoredMember {
  readonly memberId: bigint;
  readonly backend: Backend;
  readonly log: LogStorage;
  readonly files: FileSystem;
  readonly snapDir: string;
}

/**
 * Corrects the member list in a restored database that still names the members of the original cluster. In etcd 3.4,
 * both `etcdctl snapshot restore` and the server leave those members in the database. That goes unnoticed before etcd
 * 3.7, because older releases read the members from the .snap file and the log.
 */
export async function correctRestoredMembers(stored: StoredMember, report: LogSink): Promise<void> {
  const { backend, memberId } = stored;
  const before = new Roster(backend.reader(), backend);
  const { index, term } = backend.position;
  const start = stored.log.firstIndex() - 1n;
  const isOwnMissing = before.member(memberId) === undefined && !before.isRemoved(memberId);
  // Compare the database's members with the log's members in three cases: this member is missing from the database; the
  // database comes from etcd 3.4, which stores no term; or the database is at the index of the .snap file, so that both
  // must list the same members.
  if (before.members.length === 0 || !(isOwnMissing || term === 0n || index === start)) return;
  const members = membersInLog(stored, start, index);
  if (members?.member(memberId) === undefined || votersAndLearners(members) === votersAndLearners(before)) return;
  for (const bucket of ['members', 'members_removed'] as const) {
    for (const [key] of backend.reader().records(bucket)) backend.delete(bucket, key);
  }
  const after = new Roster(NOTHING, backend);
  for (const id of members.removedIds) after.remove(id);
  // Keep each member's name and client URLs from the database. If they were published after the .snap file was written,
  // only the database has them.
  for (const member of members.members) after.add({ ...member, ...publishedBy(before.member(member.id) ?? member) });
  await backend.commit();
  const message = 'replaced the members of another cluster in the database, which an old restore has left there';
  report({ level: 'warn', message, fields: { 'old-members': idsOf(before), members: idsOf(after) } });
}

const idsOf = (roster: Roster): string => roster.members.map(({ id }) => formatId(id)).join(',');

const NOTHING = { records: () => [] };

const publishedBy = ({ name, clientUrls }: MemberRecord): Pick<MemberRecord, 'name' | 'clientUrls'> => ({
  name,
  clientUrls,
});

const votersAndLearners = ({ members }: Roster): string =>
  members.map(({ id, isLearner }) => `${id} ${isLearner}`).join();

/**
 * Reads the members from the .snap file at which the log begins, and applies the log's membership changes up to
 * `applied`.
 */
function membersInLog({ log, files, snapDir }: StoredMember, start: bigint, applied: bigint): Roster | undefined {
  const term = log.term(start);
  const path = join(snapDir, snapFileName(typeof term === 'bigint' ? term : 0n, start));
  if (files.stat(path) === undefined) return undefined;
  const roster = rosterOf(readSnapFile(files, path).data);
  const entries = applied > start ? log.entries(start + 1n, applied + 1n, Number.POSITIVE_INFINITY) : [];
  if (roster === undefined || typeof entries === 'string') return undefined;
  for (const entry of entries) {
    const change = decodeConfChange(entry);
    if (change !== undefined && 'nodeId' in change) applyMemberChange(roster, change);
  }
  return roster;
}
