import { compareIds } from './ids.ts';

/** The ids of a set of voters, of which more than half form a quorum. */
export type MajorityConfig = ReadonlySet<bigint>;

/** Returns the index that a voter has acknowledged; undefined if unknown. */
export type AckedIndex = (voterId: bigint) => bigint | undefined;

export type VoteResult = 'pending' | 'lost' | 'won';

/**
 * The committed index for an empty set of voters. It is the highest possible index, so that an empty half of a joint
 * quorum never limits the other half.
 */
export const INFINITE_INDEX = 0xffff_ffff_ffff_ffffn;

/** The highest index that a majority has acknowledged. */
export function majorityCommitted(config: MajorityConfig, acked: AckedIndex): bigint {
  if (config.size === 0) {
    return INFINITE_INDEX;
  }
  const indexes: bigint[] = [];
  for (const id of config) {
    indexes.push(acked(id) ?? 0n);
  }
  // Select the highest index that a majority of the voters has reached or passed.
  indexes.sort(compareIds);
  const smallestOfMajority = indexes.length - (Math.floor(indexes.length / 2) + 1);
  return indexes[smallestOfMajority] ?? 0n;
}

/**
 * The result of an election. In `votes`, true is a granted vote and false is a rejection. A voter that has not answered
 * has no entry.
 */
export function majorityVote(config: MajorityConfig, votes: ReadonlyMap<bigint, boolean>): VoteResult {
  if (config.size === 0) {
    // An empty set of voters counts as a win, so that in a joint quorum only the other set decides.
    return 'won';
  }
  let granted = 0;
  let missing = 0;
  for (const id of config) {
    const vote = votes.get(id);
    if (vote === undefined) {
      missing++;
    } else if (vote) {
      granted++;
    }
  }
  const needed = Math.floor(config.size / 2) + 1;
  if (granted >= needed) {
    return 'won';
  }
  return granted + missing >= needed ? 'pending' : 'lost';
}
