/** Decides what may be done with a stopped member, from the comparison with a cluster and from that cluster's member list. */
import type { Containment } from './containment.ts';
import type { Standing } from './standing.ts';

export interface RiskEvidence extends Standing {
  readonly answer: Containment['answer'] | 'no-data' | 'unknown';
  readonly missing?: Containment['missing'];
  /** Set if the member's files were read, and the cluster has a quorum but could not be compared with them. */
  readonly obstacle?: 'login' | 'cluster';
  /** Whether the other members have served, and have a quorum. */
  readonly canServe: boolean;
}

/**
 * - `none`: nothing speaks against the step
 * - `not-compared`: neither does anything here, but a compaction or damage hides the member's last writes
 * - `doubt`: the step is safe if the other members have kept their own data, which only the operator knows
 * - `choice`: each side may have writes of its own
 */
export type FileRisk = 'none' | 'not-compared' | 'doubt' | 'choice';

const hasAnotherHistory = ({ answer, isForgotten, hasRemovedListed, canServe }: RiskEvidence): boolean =>
  answer === 'lacks' || ((isForgotten || hasRemovedListed) && canServe);

function isInDoubt({ missing, obstacle, departure, isUnusedRestore }: RiskEvidence): boolean {
  if (missing === 'all-keys') return true;
  if (missing === 'last-entries') return departure === 'maybe-dropped';
  // The last host of a restore is started late, and has no writes of its own.
  if (isUnusedRestore) return false;
  return obstacle !== undefined || (missing === 'some-keys' && departure !== 'removed');
}

/** An old member that joins a cluster with another history can lose its own writes, or erase that cluster's writes. */
export function decideStart(evidence: RiskEvidence): FileRisk {
  const { isForgotten, hasFormed, hasRunAlone } = evidence;
  if (hasAnotherHistory(evidence)) return 'choice';
  // After `--force-new-cluster`, it tells the other members that they were removed, and they exit.
  if (hasRunAlone && hasFormed) return 'choice';
  // Without a quorum, the member that has answered may merely have stopped before this member's first start.
  return (isForgotten && hasFormed) || isInDoubt(evidence) ? 'doubt' : 'none';
}

/** The member's data is moved away, and the member joins again. */
export function decideSettingAside(evidence: RiskEvidence): FileRisk {
  const { answer, isKnown, isAddedAgain, hasRunAlone, canServe } = evidence;
  // The cluster may need the new entry for its quorum, and cannot be compared until that member has joined.
  const hasDoubt = isInDoubt(evidence) || (isAddedAgain && !canServe);
  if (answer === 'no-data' || (answer === 'contains' && !hasDoubt)) return 'none';
  if (answer === 'lacks' || !isKnown) return 'choice';
  if (hasDoubt) return hasRunAlone ? 'choice' : 'doubt';
  return answer === 'unknown' ? 'choice' : 'not-compared';
}

/** Undefined if the cluster is known to have another history. */
export function whyNotCompared(evidence: RiskEvidence, error?: string): string | undefined {
  const { missing, hasRunAlone } = evidence;
  if (hasAnotherHistory(evidence)) return undefined;
  if (hasRunAlone) return 'it has run as a cluster of its own';
  if (missing === 'last-entries') return 'the cluster lacks its last entries, which may have been acknowledged';
  return error ?? `a compaction ${missing ? 'hides why its keys are gone there' : 'or damage hides its last writes'}`;
}
