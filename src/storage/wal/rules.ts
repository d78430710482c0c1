import { type KnownFiles, NEWEST_FILES } from '../../base/etcd/releases.ts';

/** The points in which the releases of etcd differ when they read their log. */
export interface ReadRules {
  /** Whether a shortened record in the last segment counts as a torn write. All later records are then dropped. */
  readonly endsAtShortenedRecord: boolean;
  /** A record is refused if it has at least this many bytes with its padding, even if the file ends before that. */
  readonly refusedRecordBytes: number;
  /** Whether the log can start only at a snapshot that has a .snap file. */
  readonly needsSnapFile: boolean;
}

const OLD_RULES: ReadRules = { endsAtShortenedRecord: true, refusedRecordBytes: Infinity, needsSnapFile: true };

/**
 * Files do not show a patch release, so these patch releases are not predicted. 3.3.23 and later, and 3.5.0 to 3.5.4, also
 * refuse a record of 10 MiB, and 3.4.0 to 3.4.9 do not. 3.5.5 and 3.5.6 fail on a record that overruns its file.
 */
const RULES: Readonly<Record<KnownFiles, ReadRules>> = {
  '3.3': OLD_RULES,
  '3.4': { ...OLD_RULES, refusedRecordBytes: 10 * 1024 * 1024 },
  '3.5': OLD_RULES,
  '3.6': OLD_RULES,
  '3.7': { endsAtShortenedRecord: false, refusedRecordBytes: Infinity, needsSnapFile: false },
};

/**
 * The rules of the newest release. Everything that writes to a log uses them, because the older rule for a shortened
 * record can drop acknowledged entries.
 */
export const CURRENT_RULES: ReadRules = RULES[NEWEST_FILES];

/** Files that do not show their release may come from a release that still needs .snap files. */
const UNKNOWN_RULES: ReadRules = { ...CURRENT_RULES, needsSnapFile: true };

/** Returns the rules of a release such as `3.5`, for predicting what that release does. */
export const readRulesOf = (series: string | undefined): ReadRules =>
  Object.entries(RULES).find(([known]) => known === series)?.[1] ?? UNKNOWN_RULES;
