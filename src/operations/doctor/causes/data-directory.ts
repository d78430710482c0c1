/** The node's data directory, and the file system that it is on. */
import { chain } from '../../../base/advice/printed-chain.ts';
import { timeInName } from '../../../base/files/time-in-name.ts';
import { etcdctl, etcdctlAt, etcdutl, formatSize, printable, systemCommand } from '../../../base/index.ts';
import { dataFaultsOf } from '../../../ecosystem/upgrade/index.ts';
import { RESTART_KUBERNETES } from '../advice/other-data.ts';
import { rejoining } from '../advice/rejoin.ts';
import { andStart } from '../advice/restart.ts';
import { createFolderCommand } from '../advice/settings.ts';
import { type Detection, failure, forEach, warning, when } from '../cause.ts';
import { ownServers } from '../evidence/certificates/roles.ts';
import { answeringStates, type Facts } from '../evidence/facts.ts';
import { localHistory } from '../evidence/node/history.ts';
import { claimedEntry } from '../evidence/node/identity.ts';
import type { SpaceUser, Volume } from '../../../host/machine/facts/index.ts';
import { hasQuorum, type Situation, situations } from '../evidence/node/situation.ts';
import { SEGMENT_BYTES, USUAL_WAL_BYTES, volumes } from '../evidence/node/volumes.ts';
import { newFileName, timeText } from '../times.ts';
import { bare, command, type Fix, inline, inTurn, oneOf, phrase } from '../fix.ts';

export const dataNotWritable = failure('data-not-writable', {
  summary:
    "etcd's user cannot open or write the member's files, as after a restore by root or on a read-only file system.",
  explains: ['member-stopped'],
  node: forEach(situations, ({ node, isRunning }) => {
    const problem = node.writeProblem();
    if (problem === undefined) return false;
    const [text, repair] =
      'missingDir' in problem
        ? [
            `user ${problem.user} cannot create ${problem.missingDir}`,
            createFolderCommand(problem.missingDir, problem.user),
          ]
        : [problem.message, problem.command];
    if (isRunning) return { text: `${text}, so its next start fails`, fix: bare(repair) };
    return {
      text: `${text}, so etcd fails to start with "permission denied"`,
      fix: inTurn(phrase`run ${command(repair)}`, node.advice.start),
    };
  }),
});

/** A database that is older than the start of its log, or damage that the comparison with the cluster has met. */
async function damageOf({ node: { data }, storedList, unread, isRunning }: Situation, facts: Facts) {
  if (unread?.kind === 'damaged') return unread.error;
  const gap = !isRunning && storedList !== undefined ? data?.databaseGap() : undefined;
  if (gap === undefined) return isRunning ? undefined : (await localHistory(facts)).damage;
  const state = gap.index === undefined ? 'missing or empty' : `at index ${gap.index}`;
  return `the database is ${state}, but the log continues from a snapshot at index ${gap.start}, so etcd does not start with "snapshot file doesn't exist"`;
}

const damagedFiles = forEach(situations, async (situation, facts) => {
  const { node, stored, other, peerUrls } = situation;
  const damage = await damageOf(situation, facts);
  if (node.data === undefined || damage === undefined) return false;
  const text = `its data is damaged: ${damage}`;
  if (other && hasQuorum(other) && situation.own === undefined) {
    const listed = other.members.find(({ ID }) => stored?.kind === 'member' && ID === stored.memberId);
    const entry = listed ?? claimedEntry(peerUrls, other.members);
    return rejoining(facts, { ...situation, entry, other }, text);
  }
  const inspect = etcdutl`inspect ${node.data.path} ${{ walDir: node.data.walDir }}`;
  return {
    text,
    fix: phrase`keep its files, and while etcd is stopped, follow the steps that this prints: ${bare(inspect)}`,
  };
});

/** Among peers that have the missing entries, skipping them is right. So only the furthest log of the cluster counts. */
const databaseAhead = forEach(situations, async ({ node, own }, facts) => {
  const lead = own && node.data?.databaseLead(own.status.raftIndex);
  if (own === undefined || lead === undefined) return false;
  const statuses = await Promise.all((await answeringStates(facts)).map((state) => facts.statusOf(state)));
  if (statuses.some(({ raftIndex }) => raftIndex >= lead.index)) return false;
  return {
    text: `its database is at index ${lead.index}, but its log ends at entry ${lead.lastIndex}, as after the log was deleted. So it drops every write`,
    fix: phrase`save its data with ${inline(etcdctl`snapshot save ${newFileName('running', facts.now)} ${{ endpoints: own.endpoint }}`)}, and restore the best data: ${bare(etcdctlAt({})`help recovery`)}`,
    values: { database_index: String(lead.index), last_index: String(lead.lastIndex) },
  };
});

export const dataUnreadable = failure('data-unreadable', {
  summary: "The member's write-ahead log or database is damaged, or the two do not fit each other.",
  explains: ['member-stopped'],
  node: [damagedFiles, databaseAhead],
});

export const dataLocked = failure('data-locked', {
  summary: "Another process holds the lock on the member's database or write-ahead log.",
  explains: ['member-stopped', 'member-not-serving'],
  node: forEach(situations, ({ node, own, isRunning }) => {
    // If the member runs but its process was not recognised, the process that holds the database's file lock is
    // probably the member itself. The lock is then not reported.
    const isProcessKnown = node.process !== undefined || (node.isStopped && !isRunning);
    const holder = own === undefined && isProcessKnown ? node.data?.lockHolder() : undefined;
    if (holder === undefined) return false;
    const { pid, name } = holder;
    return {
      text: `process ${pid} (${printable(name)}) holds the lock on its database, and etcd serves nothing until it gets that lock`,
      fix: inTurn(
        phrase`let process ${String(pid)} finish, or stop it with ${inline(systemCommand('kill', String(pid)))}`,
        isRunning ? undefined : node.advice.start,
      ),
      values: { pid },
    };
  }),
});

export const defragCopyStale = failure('defrag-copy-stale', {
  summary: 'A killed defragmentation has left a file from which this release of etcd would bring deleted keys back.',
  node: forEach(situations, ({ node, own }) => {
    const isAffected = own && dataFaultsOf(own.status.version).some(({ reusesStaleCopy }) => reusesStaleCopy);
    const path = isAffected && node.data?.staleDefragCopy();
    if (!path) return false;
    return {
      text: `a killed defragmentation has left ${path}, from which the next defragmentation would bring deleted keys back`,
      fix: bare(systemCommand('rm', path)),
      values: { path },
    };
  }),
});

export const dataInMemory = warning('data-in-memory', {
  summary: 'The database or the write-ahead log is on a tmpfs or ramfs, and is lost when the node restarts.',
  node: forEach(volumes, ({ node: { advice, data }, stored, own, now, volume: { path, isInMemory, walBytes } }) => {
    if (!isInMemory || data === undefined || stored?.kind !== 'member') return false;
    // A file system that belongs to a unit or a container is erased when etcd stops.
    const save =
      own && phrase`save the data to a disk with ${inline(etcdctl`snapshot save in-memory-${timeInName(now)}.db`)}`;
    // Only the data directory and --wal-dir can be changed, so a folder inside the data directory cannot move alone.
    const folder = path === data.walDir ? path : data.path;
    const moves = [{ from: folder, to: 'NEW-FOLDER' }];
    if (walBytes > 0 && data.walDir !== undefined && !`${data.walDir}/`.startsWith(`${folder}/`))
      moves.push({ from: data.walDir, to: 'NEW-WAL-FOLDER' });
    // mkdir refuses a folder that exists, in which the copy could mix with other data.
    const copy = chain(
      ...moves.flatMap(({ from, to }) => [systemCommand('mkdir', to), systemCommand('cp', '-a', `${from}/.`, to)]),
    );
    const changes = moves.map(({ from, to }) => `${to} in place of ${from}`).join(', and ');
    return {
      text: `${path} is on a file system in memory, so the member loses its data when the node restarts`,
      fix: inTurn(
        save,
        advice.stop,
        phrase`copy its files to a disk with ${command(copy, 'data')}, and use ${changes} ${advice.locate?.('data-dir')?.place ?? "in etcd's manifest or unit file"}`,
        advice.start,
      ),
      values: { path },
    };
  }),
});

/** The caches of such an API server hold revisions that are newer than the restored data. */
export const apiServerNotRestarted = warning('api-server-not-restarted', {
  summary: "The node's API server has not been restarted since the data directory was restored.",
  node: forEach(situations, ({ node: { apiServer }, settings, stored }) => {
    const restoredAt = stored?.kind === 'member' ? stored.restoredAt : undefined;
    if (apiServer?.startedAt === undefined || restoredAt === undefined || apiServer.startedAt >= restoredAt)
      return false;
    if (ownServers(apiServer, settings).length === 0) return false;
    return {
      text: `its data was restored at ${timeText(restoredAt)}, but the API server has run since ${timeText(apiServer.startedAt)}, so it may serve objects from before the restore`,
      fix: RESTART_KUBERNETES,
    };
  }),
});

function stepFor({ kind, path, bytes }: SpaceUser): Fix {
  const size = formatSize(bytes);
  if (kind === 'copy')
    return phrase`move an old copy of the data (${size}) to another file system with ${inline(systemCommand('mv', path, 'FOLDER'))}`;
  if (kind === 'output')
    return phrase`empty etcd's log file (${size}) with ${inline(systemCommand('truncate', '-s', '0', path))}`;
  return phrase`delete the leftover file of an interrupted defrag or snapshot (${size}) with ${inline(systemCommand('rm', path))}`;
}

/** The fix names the largest files that can be removed. `defrag` is not suggested, because it needs free space itself. */
function lowSpace({ node, volume }: Situation & { volume: Volume }, effect: string): Detection & { fix: Fix } {
  const { path, freeBytes, totalBytes, walBytes } = volume;
  const steps: Fix[] = volume.spaceUsers().slice(0, 3).map(stepFor);
  if (walBytes > USUAL_WAL_BYTES)
    steps.push(
      phrase`its write-ahead log takes ${formatSize(walBytes)}, but its files must never be deleted by hand; to make etcd delete the log files sooner, ${node.advice.change({ 'snapshot-count': '5000' })}`,
    );
  const fix = oneOf(...steps, 'enlarge the file system, or free space on it outside the "member" directory');
  const text = `the file system of ${path} has ${formatSize(freeBytes)} of ${formatSize(totalBytes)} free${effect}`;
  return { text, fix };
}

export const diskNearlyFull = failure('disk-nearly-full', {
  summary:
    "The file system of the member's data has less than 64 MB or no inode free. It is a warning if less than 5% is free, and the database may still grow by more than that.",
  explains: ['member-stopped'],
  node: [
    when(volumes, 'no-inodes', (found) => ({
      text: `the file system of ${found.volume.path} has no free inodes, so etcd exits with "no space left on device"`,
      fix: andStart(found, 'delete small files that are no longer needed on that file system'),
    })),
    when(volumes, 'full', (found) => {
      const effect = `; etcd needs ${formatSize(SEGMENT_BYTES)} at a time, and exits with "no space left on device"`;
      const { text, fix } = lowSpace(found, effect);
      return { text, fix: andStart(found, fix) };
    }),
    when(volumes, 'low', (found) => ({
      ...lowSpace(found, ', so the disk can fill up before the database reaches its quota'),
      level: 'warn',
    })),
    when(volumes, 'low-without-quota', (found) => ({
      ...lowSpace(found, ', and the database has no quota, so it can fill the disk'),
      level: 'warn',
    })),
  ],
});

export const noRoomForDefrag = warning('no-room-for-defrag', {
  summary: 'The file system has no room for a second copy of the data in use, plus 64 MB.',
  node: when(volumes, 'no-room-for-copy', (found) =>
    lowSpace(
      found,
      `, which leaves no room for defrag or a snapshot from the leader: each writes a second database of about ${formatSize(found.copyBytes)}`,
    ),
  ),
});
