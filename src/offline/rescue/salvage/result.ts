import type { Advice, Message } from '../../../base/index.ts';
import type { RevisionRange } from '../ranges.ts';

export interface SalvageOptions {
  /** A data directory, a database or a snapshot. */
  readonly source: string;
  readonly output: string;
  readonly walDir?: string | undefined;
  /** An older snapshot of the same cluster. */
  readonly base?: string | undefined;
  readonly toRevision?: bigint | undefined;
  /** Also applies log entries that follow a gap in the log or are not known to be committed. */
  readonly allEntries?: boolean;
  readonly disableAuth?: boolean;
  readonly lockTimeoutMs: number;
  /** For each input that was unpacked from a damaged archive, a message about that damage. */
  readonly archiveDamage?: ReadonlyMap<string, string>;
  /** The bcrypt cost for hashing the passwords that etcd 3.4 logs as plain text. Defaults to etcd's cost. */
  readonly bcryptCost?: number;
}

/** A way in which the salvaged snapshot may differ from the data that the member had. */
export interface Doubt {
  readonly kind:
    | 'auth'
    | 'base'
    | 'bucket'
    | 'digest'
    | 'entries'
    | 'lease'
    | 'log'
    | 'mismatch'
    | 'release'
    | 'revisions'
    | 'root'
    | 'unlinked'
    | 'v2'
    | 'value';
  readonly message: string;
  readonly keys?: readonly Uint8Array[];
  readonly revisions?: readonly RevisionRange[];
  /** An intact database ends the doubt if it has the entries up to this index, and equals the result. */
  readonly confirmedAt?: bigint;
}

export interface Salvaged {
  /**
   * - `exact`: everything comes from data with a correct checksum, and nothing is missing
   * - `unverified`: nothing is known to be wrong, but data comes from database pages, which have no checksums
   * - `doubtful`: see `doubts`
   */
  readonly verdict: 'exact' | 'unverified' | 'doubtful';
  readonly output: string;
  /** The database that the entries were applied to; undefined if the log alone was enough. */
  readonly database: string | undefined;
  readonly replayedEntries: number;
  readonly index: bigint;
  readonly revision: bigint;
  readonly compactRevision: bigint;
  readonly keys: number;
  readonly leases: number;
  readonly users: number;
  readonly roles: number;
  readonly members: number;
  readonly isAuthEnabled: boolean;
  readonly doubts: readonly Doubt[];
  /** Warnings to read before restoring, even if the result is exact. */
  readonly warnings: readonly Message[];
  /** The suggested next steps. Each ends with a command, and the last command restores the snapshot. */
  readonly nextSteps: readonly Advice[];
}

/** Returns a list with one `Doubt` about the keys, or an empty list if there are no keys. */
export const doubtAbout = (keys: readonly Uint8Array[], kind: Doubt['kind'], message: string): Doubt[] =>
  keys.length > 0 ? [{ kind, message, keys }] : [];
