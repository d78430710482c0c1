/** The input and result types of the checks of a data directory. */
import { type Advice } from '../../../base/index.ts';
import type { DataDirPaths } from '../../../storage/schema/index.ts';
import type { ReadRules } from '../../../storage/wal/index.ts';
import type { Remains } from '../database/remains.ts';
import type { SurvivingLog } from '../log/surviving-log.ts';
import type { V2Store } from '../log/v2-store.ts';
import type { Workspace } from '../workspace.ts';
import { rulesReleaseOf } from '../../../base/etcd/releases.ts';

export interface Finding {
  readonly part: 'database' | 'log' | 'snap';
  /**
   * - `fatal`: etcd does not start
   * - `unsafe`: etcd fails or serves wrong data, depending on its release and flags
   * - `notice`: etcd starts
   */
  readonly severity: 'fatal' | 'unsafe' | 'notice';
  readonly message: string;
  /** The next step, for a finding that needs neither a salvage nor a replacement of the member. */
  readonly fix?: Advice;
  /** Whether the finding only says that the member was removed. */
  readonly isRemoval?: true;
  /** Whether the log may lack entries that the member has acknowledged. etcd then ends if its leader remembers them. */
  readonly mayLackEntries?: boolean;
}

export interface Subject {
  readonly work: Workspace;
  readonly paths: DataDirPaths;
  readonly log: SurvivingLog;
  /** Undefined if the file is missing or empty. */
  readonly database: Remains | undefined;
  /** The v2 store as of the last committed entry. */
  readonly v2: V2Store;
  /** The rules by which the log is judged. */
  readonly rules: ReadRules;
}

/** The release by whose rules the files are checked, such as `3.5`. Undefined if the files do not show their release. */
export const releaseOf = (database: Remains | undefined): string | undefined =>
  rulesReleaseOf(database?.buckets.clusterVersion);

/** The minor number of that release; 0 if it is unknown. */
export const minorOf = (database: Remains | undefined): number => Number(releaseOf(database)?.split('.')[1] ?? 0);

/**
 * For each minor release of etcd, the last patch release that starts from the newest .snap file, without searching all
 * WAL segments for snapshot records. A data directory does not show which patch release wrote it.
 */
export const TRUSTS_SNAP_FILE: Readonly<Record<number, string>> = { 3: '3.3.20', 4: '3.4.7' };
