import { encodeUint64, maxInt64, printable } from '../../../base/index.ts';
import type { Remains } from '../database/remains.ts';
import { bucketsWithUnknownFields, firstUnknownEntry, unknownKeysText, unknownRecords } from '../later-release.ts';
import { changesData, keysOf } from '../log/requests.ts';
import { Flag, type Row } from '../records.ts';
import type { Steps } from '../workspace.ts';
import { isAuthDamaged } from './auth.ts';
import type { Candidate } from './cross-check.ts';
import { LOST_LEASE_TTL_SECONDS, recreateLease } from './from-database.ts';
import type { Job } from './replay.ts';
import { type Doubt, doubtAbout } from './result.ts';

/** Lists the ways in which damage in the underlying database may have made the result wrong. */
export function databaseDoubts(
  { work: { records }, log, options }: Job,
  { database, holes, index }: Candidate,
  live: readonly Row[],
): Doubt[] {
  if (!database) return [];
  const { origin, damaged, foreign, digest, path } = database;
  const doubts: Doubt[] = [];
  if (holes.length > 0) {
    const message =
      'pages with these revisions are damaged: a key that changed in them may be missing, have an older value, or exist although it was deleted';
    doubts.push({ kind: 'revisions', message, revisions: holes });
  }
  if (origin === 'scan' || (origin === 'meta' && !(log.hasCleanEnd && index === log.lastIndex))) {
    doubts.push({
      kind: 'root',
      message: 'a meta page or the root page is lost: the newest state that was found may not be the last one',
    });
  }
  if (database.isAhead)
    doubts.push({ kind: 'root', message: `${path} has pages from different times: it was copied while etcd ran` });
  if (digest === 'differs')
    doubts.push({ kind: 'digest', message: `the digest of ${path} does not match: any value may be damaged` });
  const archiveDamage = digest === 'matches' ? undefined : options.archiveDamage?.get(path);
  if (archiveDamage) doubts.push({ kind: 'digest', message: `${archiveDamage}: any value may be damaged` });
  if (isAuthDamaged(database))
    doubts.push({ kind: 'auth', message: 'users, passwords and permissions may be missing or outdated: review them' });
  if (damaged.size > 0)
    doubts.push({
      kind: 'bucket',
      message: `records may be missing or outdated in these buckets: ${[...damaged].join(', ')}`,
    });
  if (foreign.length > 0)
    doubts.push({
      kind: 'bucket',
      message: `unknown buckets were not copied: ${foreign.map((name) => printable(name)).join(', ')}`,
    });
  const keysWith = (flag: number): Uint8Array[] =>
    live.filter((row) => records.is(row, flag)).map((row) => records.key(row));
  return [
    ...doubts,
    ...doubtAbout(
      keysWith(Flag.UNLINKED),
      'unlinked',
      'these keys come from pages that the database no longer references, and may have been changed or deleted later',
    ),
    ...doubtAbout(
      digest === 'matches' ? [] : keysWith(Flag.ZEROED),
      'value',
      'the values of these keys contain a disk sector of zeros',
    ),
    ...doubtAbout(
      keysWith(Flag.MISCOUNTED),
      'value',
      'these keys were kept, but their create revision or version is damaged; check their values',
    ),
  ];
}

/**
 * Lists what a release that we do not know has added, and what has become of it. The unknown keys of the member's database
 * are copied into the result, because a replay of the log does not write them.
 */
export function* laterReleaseDoubts(
  { work, log }: Job,
  result: Candidate,
  source: Remains | undefined,
): Steps<Doubt[]> {
  const release = source?.laterRelease ?? result.buckets.laterRelease;
  if (release === undefined) return [];
  const origin = source ?? result.database;
  for (const { bucket, key, value } of origin ? unknownRecords(origin.buckets) : [])
    result.buckets.put(bucket, key, value);
  const keys = unknownKeysText(result.buckets);
  // `databaseDoubts` names the buckets of the database that the result is built on.
  const buckets = origin === undefined || origin.path === result.database?.path ? [] : origin.foreign;
  const fields = origin ? yield* bucketsWithUnknownFields(work, origin) : [];
  const isKept = origin?.path === result.database?.path && result.entries === 0;
  const replayedFrom = log.isRestored ? 0n : (result.database?.buckets.index ?? 0n);
  const entry = yield* firstUnknownEntry(work, log, replayedFrom + 1n, result.index);
  return [
    keys !== '' && `these unknown keys were copied as they are, and may be outdated: ${keys}`,
    buckets.length > 0 && `unknown buckets were not copied: ${buckets.map((name) => printable(name)).join(', ')}`,
    fields.length > 0 &&
      !isKept &&
      `unknown fields were dropped from the records that the log has written to these buckets: ${fields.join(', ')}`,
    entry !== undefined && `the unknown parts of log entries were dropped, first in entry ${entry}`,
  ].flatMap((text): Doubt | [] => (text ? { kind: 'release', message: `etcd ${release}: ${text}` } : []));
}

/** Lists the signs that the member had later changes than the result includes. */
export function* endDoubts(
  { work, log, options, commit }: Job,
  result: Candidate,
  source: Remains | undefined,
  expectsLog: boolean,
): Steps<Doubt[]> {
  const { index, revision } = result;
  if (revision === options.toRevision) return [];
  const revisions = [{ from: revision + 1n, to: maxInt64 }];
  const lost = (message: string): Doubt => ({ kind: 'log', message, revisions });
  if (!log.exists)
    return expectsLog
      ? [lost('there is no log, so the last writes may be missing; if it is elsewhere, give --wal-dir=DIR')]
      : [];
  const doubts: Doubt[] = [];
  if (!log.hasCleanEnd || log.lastIndex < (source?.buckets.index ?? 0n)) {
    doubts.push(
      lost(`the log is torn or cut after entry ${log.lastIndex}: later writes, if there were any, may be missing`),
    );
  }
  const hasGap = log.reach(index) < log.lastIndex;
  const keys = new Map<string, Uint8Array>();
  let hasChanges = false;
  for (const entry of log.entries(index + 1n)) {
    if (work.step()) yield;
    hasChanges ||= changesData(entry);
    for (const key of keysOf(entry)) keys.set(key.toHex(), key);
  }
  if (hasGap || hasChanges) {
    const reason =
      hasGap || index < commit
        ? 'the log has a gap'
        : 'this member did not record their commit, although clients may have seen these writes';
    const message = `entries ${index + 1n} to ${log.lastIndex} were not applied, because ${reason}; --all-entries applies those that exist`;
    doubts.push({ kind: 'entries', message, revisions, keys: [...keys.values()] });
  }
  return doubts;
}

/**
 * Recreates each lease that a key uses but that is missing from the result. Without its lease, the key would never
 * expire.
 */
export function recreateMissingLeases(
  { work: { records } }: Job,
  { buckets }: Candidate,
  live: readonly Row[],
): Doubt[] {
  const rows = live.filter(
    (row) => records.is(row, Flag.LEASED) && !buckets.get('lease', encodeUint64(records.read(row).lease)),
  );
  for (const row of rows) recreateLease(buckets, records.read(row).lease);
  const message = `the leases of these keys are lost or were revoked, and were created again with a TTL of ${LOST_LEASE_TTL_SECONDS} seconds`;
  return doubtAbout(
    rows.map((row) => records.key(row)),
    'lease',
    message,
  );
}
