/** Describes examined backups without files, so that each decision of the check can be tested as a table. */
import { nodeFiles } from '../../../../../src/base/files/node-files.ts';
import type { Identity } from '../../../../../src/offline/snapshot/index.ts';
import { Lineages, type Relation } from '../../../../../src/operations/backup/check/lineages.ts';
import type { NameTime } from '../../../../../src/operations/backup/check/name-times.ts';
import type { CheckedBackup } from '../../../../../src/operations/backup/check/results.ts';

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
export const NOW_MS = Date.UTC(2026, 0, 20, 12);
export const ago = (hours: number): number => NOW_MS - hours * HOUR;

export const options = { files: nodeFiles, lockTimeoutMs: 0 };

/** A sound backup in the folder /b, whose time is its mtime. A test adds the facts of the database that it needs. */
export const backup = (name: string, hoursAgo: number, more: Partial<CheckedBackup> = {}): CheckedBackup =>
  ({
    path: `/b/${name}`,
    root: '/b',
    state: 'sound',
    detail: '',
    modifiedMs: ago(hoursAgo),
    savedAtMs: ago(hoursAgo),
    ownTimeMs: ago(hoursAgo),
    timeFrom: 'mtime',
    nameTime: undefined,
    ...more,
  }) as CheckedBackup;

export const identity = (revision: number, more: Partial<Identity> = {}): Identity => ({
  revision: BigInt(revision),
  compacted: 0n,
  index: BigInt(2 * revision),
  precision: 'exact',
  term: 2n,
  fingerprint: `r${revision}`,
  isUnique: true,
  clusterVersion: '3.5.0',
  memberIds: ['a'],
  ...more,
});

/** The fields of a sound database at a revision. */
export function at(revision: number, more: Partial<Identity> = {}) {
  const made = identity(revision, more);
  return { identity: made, fingerprint: made.fingerprint, revision: made.revision };
}

/** A time in a name. With `earliestHoursAgo`, the name has no time of day. */
export const nameTime = (hoursAgo: number, earliestHoursAgo = hoursAgo, more: Partial<NameTime> = {}): NameTime => ({
  earliestMs: ago(earliestHoursAgo),
  latestMs: ago(hoursAgo),
  hasTime: earliestHoursAgo === hoursAgo,
  isSettled: true,
  ...more,
});

export const nameOf = ({ path }: CheckedBackup): string => path.slice('/b/'.length);

/** Takes the relation of two backups from a function, instead of opening their files. */
export class GivenLineages extends Lineages {
  /** The names of the backups that were compared. */
  readonly asked: [earlier: string, later: string][] = [];
  readonly #relate: (earlier: CheckedBackup, later: CheckedBackup) => Relation;

  constructor(relate: (earlier: CheckedBackup, later: CheckedBackup) => Relation = byCounters) {
    super(options);
    this.#relate = relate;
  }

  override async relation(earlier: CheckedBackup, later: CheckedBackup): Promise<Relation> {
    this.asked.push([nameOf(earlier), nameOf(later)]);
    return this.#relate(earlier, later);
  }
}

/** A backup continues a backup of the same member, unless its revision is lower. */
export const byCounters = ({ identity: earlier }: CheckedBackup, { identity: later }: CheckedBackup): Relation =>
  earlier?.memberIds[0] === later?.memberIds[0] && (earlier?.revision ?? 0n) <= (later?.revision ?? 0n)
    ? 'same'
    : 'contradicts';

/** The cluster that a job has saved in one night, or undefined if the job has missed that night. */
export type Night = string | undefined;

/**
 * Returns one backup for each night, the newest first. The name of a backup is the index of its night.
 * @param nights the oldest first
 */
export const nightly = (nights: readonly Night[]): CheckedBackup[] =>
  nights
    .flatMap((cluster, night) => {
      if (cluster === undefined) return [];
      return backup(`${night}.db`, 24 * (nights.length - night), at(night + 2, { memberIds: [cluster] }));
    })
    .toReversed();

/** The clusters that a nightly job may save, by the ID of their member. `at` gives a backup of `prod`. */
export const [prod, staging, lab] = ['a', 'b', 'c'];

export const shortName = (each: CheckedBackup): string => nameOf(each).replace('.db', '');
