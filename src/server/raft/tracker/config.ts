import { formatIds, formatJoint, type JointConfig, sortedIds } from '../quorum/index.ts';
import type { ConfState } from '../types.ts';

/**
 * The active membership. A node is either a voter (incoming or outgoing) or a
 * learner, never both. A voter that is being demoted remains an outgoing voter
 * and is in `learnersNext` until the joint configuration ends.
 */
export interface TrackerConfig {
  readonly voters: JointConfig;
  readonly learners: ReadonlySet<bigint>;
  readonly learnersNext: ReadonlySet<bigint>;
  /** Whether the leader proposes to end the joint configuration as soon as it is applied. */
  readonly autoLeave: boolean;
}

export const EMPTY_CONFIG: TrackerConfig = {
  voters: { incoming: new Set(), outgoing: new Set() },
  learners: new Set(),
  learnersNext: new Set(),
  autoLeave: false,
};

/** For example `voters=(1 2 3)&&(1 2) learners=(4) autoleave`. Empty parts are omitted. */
export function formatConfig(config: TrackerConfig): string {
  const words = [`voters=${formatJoint(config.voters)}`];
  if (config.learners.size > 0) {
    words.push(`learners=${formatIds(config.learners)}`);
  }
  if (config.learnersNext.size > 0) {
    words.push(`learners_next=${formatIds(config.learnersNext)}`);
  }
  if (config.autoLeave) {
    words.push('autoleave');
  }
  return words.join(' ');
}

export function toConfState(config: TrackerConfig): ConfState {
  return {
    voters: sortedIds(config.voters.incoming),
    votersOutgoing: sortedIds(config.voters.outgoing),
    learners: sortedIds(config.learners),
    learnersNext: sortedIds(config.learnersNext),
    autoLeave: config.autoLeave,
  };
}
