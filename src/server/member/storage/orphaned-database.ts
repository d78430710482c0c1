import { join } from 'node:path';
import { adviceText } from '../../../base/advice/render.ts';
import { moveIntoPlace } from '../../../base/files/directories.ts';
import { etcdutl, type FileSystem, type LogSink } from '../../../base/index.ts';
import type { Backend } from '../../backend/index.ts';
import type { DataDirPaths } from '../../../storage/schema/index.ts';
import type { SnapshotMark } from '../../../storage/wal/index.ts';
import type { Bootstrap } from '../bootstrap/bootstrap.ts';
import { MemberStartError } from '../errors.ts';
import { Roster } from '../membership/roster.ts';

/**
 * Handles a database without a log: the log is in another directory or lost, or only the database was copied. The data
 * is always kept.
 * - The only member of a new cluster continues from the database.
 * - A member that joins a cluster gets the state of that cluster; its database is renamed.
 * - Several members of a new cluster might have different databases. They are rejected, with an error that explains how
 *   to start from one of them.
 */

/** Whether the database has applied any entry or contains any key. */
export const hasData = (backend: Backend): boolean =>
  backend.position.index > 0n || backend.reader().records('key')[Symbol.iterator]().next().done !== true;

/** @throws MemberStartError */
export function refuseSeveralInitialMembers({ initialMembers }: Bootstrap, { database, walDir }: DataDirPaths): void {
  if (initialMembers.length <= 1) return;
  throw new MemberStartError(
    `there is a database ('${database}'), but no log in '${walDir}'. Add --wal-dir=DIR with the directory of its log. If ` +
      `the log is lost, restore each member of the new cluster from the same copy of the database: ` +
      adviceText(
        etcdutl`snapshot restore COPY --skip-hash-check --name=NAME --initial-cluster=MEMBERS --initial-advertise-peer-urls=URL --data-dir=NEW-DIR`,
        {},
      ),
  );
}

/** Renames a database so that it is no longer used. The cleanup of old files never deletes a file with the new name. */
export function setAside(files: FileSystem, { database, snapDir }: DataDirPaths, index: bigint, log: LogSink): void {
  const free = (n: number): string => {
    const path = join(snapDir, `db.${index}${n === 0 ? '' : `-${n}`}.old`);
    return files.stat(path) ? free(n + 1) : path;
  };
  const path = free(0);
  moveIntoPlace(files, database, path);
  const message = 'found a database without a log; it was renamed, and the state comes from the cluster';
  log({ level: 'warn', message, fields: { path: database, 'new-path': path } });
}

/**
 * Makes the initial member the only member in the database, and returns the position at which its log begins. All
 * changes are durable when it resolves.
 */
export async function continueAlone(
  backend: Backend,
  { initialMembers }: Bootstrap,
): Promise<{ readonly roster: Roster; readonly start: SnapshotMark }> {
  const reader = backend.reader();
  const before = new Roster(reader, backend);
  const [initialMember] = initialMembers;
  const isKnown = before.members.length === 1 && before.members[0]?.id === initialMember?.id;
  if (initialMember && !isKnown) {
    for (const bucket of ['members', 'members_removed'] as const) {
      for (const [key] of reader.records(bucket)) backend.delete(bucket, key);
    }
    new Roster({ records: () => [] }, backend).add(initialMember);
    await backend.commit();
  }
  const { index, term } = backend.position;
  // Databases written by etcd before 3.5 do not contain the term.
  return { roster: new Roster(backend.reader(), backend), start: { index, term: term || 1n } };
}
