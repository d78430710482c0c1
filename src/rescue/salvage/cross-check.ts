import type { Remains } from '../database/remains.ts';
import type { RevisionRange } from '../ranges.ts';
import type { Row } from '../records.ts';
import type { Steps } from '../workspace.ts';
import type { Job, MemberState, Replayed } from './replay.ts';

/** A state that could become the result. */
export interface Candidate extends Replayed {
  /** The database that the replay started from. */
  readonly database: Remains | undefined;
  /** The revisions that may be incomplete. */
  readonly holes: readonly RevisionRange[];
}

export interface Comparison {
  /** The number of records that both have. */
  readonly equal: number;
  /** The rows of the database that the state has with other content, or lacks. */
  readonly different: readonly Row[];
  /** Whether there are more differences than damaged bytes explain. */
  readonly isOtherHistory: boolean;
}

/** Compares a replayed state with the records that the member itself wrote for the revisions after `after`. */
export function* crossCheck(
  { work }: Job,
  state: MemberState,
  database: Remains | undefined,
  after = 0n,
): Steps<Comparison> {
  const { records } = work;
  const { compactRevision } = state.buckets;
  const different: Row[] = [];
  let equal = 0;
  let shiftedAtEnd = 0;
  let at = 0;
  work.begin('comparing records', database?.history.length ?? 0);
  for (const row of database?.history ?? []) {
    if (work.step()) yield;
    const main = records.main(row);
    if (main <= after || main > state.revision) continue;
    let own = state.history[at];
    while (own !== undefined && records.compare(own, row) < 0) own = state.history[++at];
    if (own !== undefined && records.compare(own, row) > 0) own = undefined;
    if (own === undefined && main <= compactRevision) continue;
    if (own !== undefined && Buffer.from(records.bytes(own)).equals(records.bytes(row))) equal++;
    else different.push(row);
    // Damage changes single records. An entry with another outcome shifts the revisions of all later ones.
    shiftedAtEnd = own !== undefined && records.keyId(own) === records.keyId(row) ? 0 : shiftedAtEnd + 1;
  }
  return { equal, different, isOtherHistory: shiftedAtEnd > 1 || different.length > equal };
}
