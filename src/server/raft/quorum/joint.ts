import { formatIds } from './ids.ts';
import { type AckedIndex, type MajorityConfig, type VoteResult, majorityCommitted, majorityVote } from './majority.ts';

/** Two sets of voters whose majorities must both agree. `outgoing` is empty except during a joint membership change. */
export interface JointConfig {
  readonly incoming: MajorityConfig;
  readonly outgoing: MajorityConfig;
}

export function allVoters(config: JointConfig): MajorityConfig {
  return config.outgoing.size === 0 ? config.incoming : new Set([...config.incoming, ...config.outgoing]);
}

export function isJoint(config: JointConfig): boolean {
  return config.outgoing.size > 0;
}

/** The highest index that both majorities have acknowledged. */
export function jointCommitted(config: JointConfig, acked: AckedIndex): bigint {
  const incoming = majorityCommitted(config.incoming, acked);
  if (config.outgoing.size === 0) {
    return incoming;
  }
  const outgoing = majorityCommitted(config.outgoing, acked);
  return incoming < outgoing ? incoming : outgoing;
}

/**
 * The result of an election in a joint configuration. It is won if it is won in both sets of voters, and lost if it is
 * lost in either set.
 */
export function jointVote(config: JointConfig, votes: ReadonlyMap<bigint, boolean>): VoteResult {
  const incoming = majorityVote(config.incoming, votes);
  const outgoing = majorityVote(config.outgoing, votes);
  if (incoming === outgoing) {
    return incoming;
  }
  return incoming === 'lost' || outgoing === 'lost' ? 'lost' : 'pending';
}

export function formatJoint(config: JointConfig): string {
  const incoming = formatIds(config.incoming);
  return isJoint(config) ? `${incoming}&&${formatIds(config.outgoing)}` : incoming;
}
