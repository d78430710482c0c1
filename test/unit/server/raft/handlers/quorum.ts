import { compareIds } from '../../../../../src/server/raft/quorum/ids.ts';
import {
  type AckedIndex,
  allVoters,
  jointCommitted,
  type JointConfig,
  jointVote,
  type MajorityConfig,
  sortedIds,
} from '../../../../../src/server/raft/quorum/index.ts';
import { INFINITE_INDEX, majorityCommitted, majorityVote } from '../../../../../src/server/raft/quorum/majority.ts';
import type { Directive } from '../transcript/grammar.ts';

const ANONYMOUS: MajorityConfig = new Set();

/**
 * Handles `committed cfg=(..) cfgj=(..) idx=(..)` and `vote cfg=(..) cfgj=(..) votes=(..)`. Values are assigned to the
 * voters in the order in which they are named, and `_` means unknown. Every result is checked against invariants that
 * hold for any input. A violation adds a line to the output.
 */
export function handleQuorum(directive: Directive): string | undefined {
  if (directive.command !== 'committed' && directive.command !== 'vote') {
    return undefined;
  }
  const values = (key: string) => directive.args.filter((arg) => arg.key === key).flatMap((arg) => arg.values);
  const ids = values('cfg').map(BigInt);
  const isJoint = directive.args.some((arg) => arg.key === 'cfgj');
  const jointIds = values('cfgj')
    .filter((id) => id !== 'zero')
    .map(BigInt);
  const config: JointConfig = { incoming: new Set(ids), outgoing: new Set(jointIds) };
  const voters = [...new Set([...ids, ...jointIds])];
  const given = values(directive.command === 'vote' ? 'votes' : 'idx');
  if (allVoters(config).size !== given.length) {
    const map = sortedIds(voters).map((id) => `${id}:{}`);
    return `error: mismatched input (explicit or _) for voters map[${map.join(' ')}]: [${given.join(' ')}]`;
  }
  const known = new Map(voters.map((id, i) => [id, given[i] ?? '_'] as const).filter(([, value]) => value !== '_'));
  if (directive.command === 'vote') {
    const votes = new Map([...known].map(([id, value]) => [id, value === 'y']));
    return isJoint ? describeJointVote(config, votes) : `${VOTE_TEXT[majorityVote(config.incoming, votes)]}\n`;
  }
  const indexes = new Map([...known].map(([id, value]) => [id, BigInt(value)]));
  return isJoint ? describeJointCommit(config, indexes) : describeMajorityCommit(config.incoming, indexes);
}

const VOTE_TEXT = { pending: 'VotePending', lost: 'VoteLost', won: 'VoteWon' } as const;

function describeJointVote(config: JointConfig, votes: ReadonlyMap<bigint, boolean>): string {
  const result = jointVote(config, votes);
  const swapped = jointVote({ incoming: config.outgoing, outgoing: config.incoming }, votes);
  const broken = swapped === result ? '' : `${VOTE_TEXT[swapped]} <-- via symmetry\n`;
  return `${broken}${VOTE_TEXT[result]}\n`;
}

function describeJointCommit(config: JointConfig, indexes: ReadonlyMap<bigint, bigint>): string {
  const acked: AckedIndex = (id) => indexes.get(id);
  const index = jointCommitted(config, acked);
  const swapped = jointCommitted({ incoming: config.outgoing, outgoing: config.incoming }, acked);
  const broken = swapped === index ? '' : `${formatIndex(swapped)} <-- via symmetry\n`;
  return `${describeJoint(config, acked)}${broken}${formatIndex(index)}\n`;
}

function describeMajorityCommit(config: MajorityConfig, indexes: ReadonlyMap<bigint, bigint>): string {
  const acked: AckedIndex = (id) => indexes.get(id);
  const index = majorityCommitted(config, acked);
  let broken = '';
  const check = (other: bigint, law: string): void => {
    broken += other === index ? '' : `${formatIndex(other)} <-- ${law}\n`;
  };
  check(committedByCounting(config, indexes), 'via alternative computation');
  check(jointCommitted({ incoming: config, outgoing: ANONYMOUS }, acked), 'via zero-joint quorum');
  check(jointCommitted({ incoming: config, outgoing: config }, acked), 'via self-joint quorum');
  for (const [id, own] of indexes) {
    // A voter below the result does not determine it, so lowering that voter further must not change the result.
    if (index > own) {
      for (const lowered of [own - 1n, 0n]) {
        const overlaid = majorityCommitted(config, (other) => (other === id ? lowered : acked(other)));
        check(overlaid, `overlaying ${id}->${lowered}`);
      }
    }
  }
  return `${describeMajority(config, acked)}${broken}${formatIndex(index)}\n`;
}

/** Implements the definition literally: the highest index that more than half of the voters have reached. */
export function committedByCounting(config: MajorityConfig, indexes: ReadonlyMap<bigint, bigint>): bigint {
  if (config.size === 0) {
    return INFINITE_INDEX;
  }
  const reached = (index: bigint) => [...config].filter((id) => (indexes.get(id) ?? 0n) >= index).length;
  const candidates = [...config].map((id) => indexes.get(id) ?? 0n).filter((index) => reached(index) * 2 > config.size);
  return candidates.reduce((a, b) => (a > b ? a : b), 0n);
}

function formatIndex(index: bigint): string {
  return index === INFINITE_INDEX ? '∞' : String(index);
}

interface Row {
  readonly id: bigint;
  readonly index: bigint | undefined;
  bar: number;
}

/** A text chart of the acknowledged indexes, one line per voter. */
function describeMajority(config: MajorityConfig, acked: AckedIndex): string {
  if (config.size === 0) {
    return '<empty majority quorum>';
  }
  const rows: Row[] = [...config].map((id) => ({ id, index: acked(id), bar: 0 }));
  rows.sort((a, b) => compareIds(a.index ?? 0n, b.index ?? 0n) || compareIds(a.id, b.id));
  for (const [rank, row] of rows.entries()) {
    const below = rows[rank - 1];
    if (below !== undefined) {
      row.bar = (below.index ?? 0n) < (row.index ?? 0n) ? rank : below.bar;
    }
  }
  rows.sort((a, b) => compareIds(a.id, b.id));
  const lines = rows.map(({ id, index, bar }) => {
    const chart = (index === undefined ? '?' : `${'x'.repeat(bar)}>`).padEnd(rows.length + 1);
    return `${chart} ${String(index ?? 0n).padStart(5)}    (id=${id.toString(16)})\n`;
  });
  return `${' '.repeat(rows.length)}    idx\n${lines.join('')}`;
}

function describeJoint(config: JointConfig, acked: AckedIndex): string {
  return describeMajority(allVoters(config), acked);
}
