/** §6 Cluster membership changes (chapter 4 of the dissertation). */
import { describe, expect, it } from 'vitest';
import {
  type ConfChangeSingle,
  type ConfChangeTransition,
  type ConfChangeType,
  type ConfChangeV2,
  encodeConfChange,
  MemoryStorage,
  NO_BYTES,
  RaftNode,
} from '../../../../../src/server/raft/index.ts';
import { Cluster, codeOf, confState, entriesOf, Instance, ofType, texts } from '../harness.ts';

function change(text: string, transition: ConfChangeTransition = 'ConfChangeTransitionAuto'): ConfChangeV2 {
  const types: Record<string, ConfChangeType> = {
    v: 'ConfChangeAddNode',
    l: 'ConfChangeAddLearnerNode',
    r: 'ConfChangeRemoveNode',
  };
  const changes = text.split(' ').flatMap((word): ConfChangeSingle[] => {
    const type = types[word.slice(0, 1)];
    return type === undefined ? [] : [{ type, nodeId: BigInt(word.slice(1)) }];
  });
  return { transition, changes, context: NO_BYTES };
}

/** Three voters and two nodes that are not members yet. The first voter is the leader. */
function threeAndTwo(options: object = {}): Cluster {
  const voters = [1, 2, 3];
  const cluster = new Cluster([1, 2, 3, 4, 5].map(() => ({ voters, ...options })));
  cluster.elect(1);
  return cluster;
}

function votersOf(instance: Instance): bigint[] {
  return toSorted(instance.node.status().config.voters.incoming);
}

function toSorted(ids: Iterable<bigint>): bigint[] {
  return [...ids].sort((a, b) => Number(a - b));
}

describe('a change of one member', () => {
  it('a membership change takes effect on each node when that node applies it', () => {
    const cluster = threeAndTwo();
    const leader = cluster.at(1);
    leader.node.proposeConfChange(change('v4'));
    leader.drain();
    expect(votersOf(leader)).toEqual([1n, 2n, 3n]);
    leader.node.reportUnreachable(2n);
    leader.node.reportUnreachable(3n);
    cluster.tick();
    for (const id of [1, 2, 3, 4]) {
      expect(votersOf(cluster.at(id))).toEqual([1n, 2n, 3n, 4n]);
    }
    expect(cluster.at(1).confState.voters).toEqual([1n, 2n, 3n, 4n]);
  });

  it('a membership change needs a majority of the old members, and later entries need a majority of the new members', () => {
    const cluster = threeAndTwo();
    cluster.isolate(4);
    cluster.at(1).node.proposeConfChange(change('v4'));
    cluster.settle();
    expect(votersOf(cluster.at(1))).toEqual([1n, 2n, 3n, 4n]);
    // Three of four are needed now: 1 and 2 are not enough.
    cluster.isolate(3, 4);
    cluster.at(1).node.propose(new TextEncoder().encode('x'));
    cluster.settle();
    expect(texts(cluster.at(1).applied)).toEqual([]);
    cluster.heal();
    cluster.tick();
    expect(texts(cluster.at(1).applied)).toEqual(['x']);
  });

  it('[inv 11] a membership change is not accepted until the previous change is applied', () => {
    const one = new Instance();
    one.elect(2);
    one.receive('MsgAppResp', { from: 2n, term: 1n, index: 1n });
    one.node.proposeConfChange(change('v4'));
    one.node.proposeConfChange(change('v5'));
    const sent = ofType(one.drain(), 'MsgApp').filter(({ to }) => to === 2n);
    expect(sent.flatMap(({ entries }) => entries.map(({ type }) => type))).toEqual([
      'EntryConfChangeV2',
      'EntryNormal',
    ]);
    one.receive('MsgAppResp', { from: 2n, term: 1n, index: 3n });
    expect(votersOf(one)).toEqual([1n, 2n, 3n, 4n]);
    one.node.proposeConfChange(change('v5'));
    expect(one.drain().flatMap(({ entries }) => entries.map(({ type }) => type))).toContain('EntryConfChangeV2');
  });

  it('[inv 11] a new leader accepts no membership change until it has applied all earlier entries', () => {
    const one = new Instance({ log: [1, 1] });
    one.elect(2);
    one.node.proposeConfChange(change('v4'));
    one.drain();
    expect(one.lines.at(-1)).toContain('possible unapplied conf change at index 2 (applied to 0)');
  });

  /** Restarts a node with one ordinary entry followed by these changes, and returns the commit index that it persists. */
  function commitAfterRestart(changes: readonly string[], commit: bigint): bigint | undefined {
    const storage = new MemoryStorage();
    storage.applySnapshot({ index: 0n, term: 0n, confState: confState([1, 2, 3]), data: NO_BYTES });
    storage.append(entriesOf(1, [1]));
    storage.append(changes.map((text, i) => ({ ...encodeConfChange(change(text)), index: BigInt(2 + i), term: 1n })));
    storage.setHardState({ term: 1n, vote: 0n, commit });
    const settings = { electionTicks: 10, heartbeatTicks: 1, maxInflightMessages: 5, randomInt: () => 0 };
    return new RaftNode({ ...settings, id: 1n, storage }).ready().hardState?.commit;
  }

  it('[inv 11] a node that has lost its commit index in a crash commits all membership changes except the last', () => {
    expect(commitAfterRestart(['v4'], 1n)).toBeUndefined();
    expect(commitAfterRestart(['v4', 'v5'], 1n)).toBe(2n);
    expect(commitAfterRestart(['v4', 'v5', 'r2'], 1n)).toBe(3n);
  });

  it('a node does not commit a part of the initial members if it crashed before it committed anything', () => {
    expect(commitAfterRestart(['v1', 'v2'], 0n)).toBeUndefined();
  });

  it('a leader refuses an invalid membership change, and a node throws if such a change is committed anyway', () => {
    const one = new Instance({ voters: [1] });
    one.elect();
    one.node.proposeConfChange(change('r1'));
    one.drain();
    expect(one.lines.at(-1)).toContain('removed all voters');
    expect(one.role).toBe('leader');
    const unchecked = new Instance({ voters: [1], disableConfChangeValidation: true });
    unchecked.elect();
    unchecked.node.proposeConfChange(change('r1'));
    expect(() => unchecked.drain()).toThrow('a committed membership change is impossible: removed all voters');
  });

  it('the application can cancel a committed membership change', () => {
    const one = new Instance({ voters: [1] });
    one.elect();
    expect(one.node.applyConfChange({ ...change('v0') }).voters).toEqual([1n]);
  });

  it('the limit of one membership change at a time also applies within a single proposal', () => {
    const one = new Instance({ voters: [1] });
    one.elect();
    const both = [change('v2'), change('v3')].map((each) => ({ term: 0n, index: 0n, ...encodeConfChange(each) }));
    one.receive('MsgProp', { from: 1n, entries: both });
    expect(votersOf(one)).toEqual([1n, 2n]);
  });
});

describe('a new member (§4.2.1)', () => {
  it('a learner catches up without counting for the quorum', () => {
    const cluster = threeAndTwo();
    cluster.at(1).node.proposeConfChange(change('l4'));
    cluster.tick(2);
    const status = cluster.at(1).node.status();
    expect([...status.config.learners]).toEqual([4n]);
    expect(status.progress.get(4n)).toMatchObject({ isLearner: true, match: status.commit });
    // An isolated learner does not campaign, and the leader and the learner together cannot commit.
    cluster.isolate(4);
    cluster.tick(30);
    expect(cluster.at(4).role).toBe('follower');
    cluster.isolate(2, 3);
    cluster.at(1).node.propose(new TextEncoder().encode('x'));
    cluster.tick(5);
    expect(texts(cluster.at(1).applied)).toEqual([]);
    cluster.heal();
    cluster.tick(2);
    cluster.leader?.node.proposeConfChange(change('v4'));
    cluster.tick(2);
    expect(votersOf(cluster.at(4))).toEqual([1n, 2n, 3n, 4n]);
  });

  it('a learner answers vote requests, because it may not know yet that it was promoted', () => {
    const learner = new Instance({ id: 3, voters: [1, 2], learners: [3] });
    expect(learner.receive('MsgVote', { from: 1n, term: 1n })).toMatchObject([{ type: 'MsgVoteResp', reject: false }]);
  });
});

describe('a removed member', () => {
  it('a removed member no longer counts for the quorum', () => {
    const cluster = threeAndTwo();
    cluster.isolate(3);
    const leader = cluster.at(1);
    leader.node.proposeConfChange(change('r2'));
    cluster.settle();
    expect(votersOf(leader)).toEqual([1n, 3n]);
    leader.node.propose(new TextEncoder().encode('x'));
    cluster.settle();
    expect(texts(leader.applied)).toEqual([]);
    cluster.heal();
    cluster.tick();
    expect(texts(leader.applied)).toEqual(['x']);
  });

  it('a removed leader steps down with stepDownOnRemoval, and otherwise leads until it is replaced (§4.2.2)', () => {
    for (const stepDownOnRemoval of [true, false]) {
      const cluster = threeAndTwo({ stepDownOnRemoval });
      const leader = cluster.at(1);
      leader.node.proposeConfChange(change('r1'));
      cluster.settle();
      expect(leader.role).toBe(stepDownOnRemoval ? 'follower' : 'leader');
      expect(codeOf(() => leader.propose('x'))).toBe('proposalDropped');
      cluster.elect(2);
      expect(votersOf(cluster.at(3))).toEqual([2n, 3n]);
      expect(cluster.at(2).role).toBe('leader');
      // The removed node does not campaign again.
      leader.node.campaign();
      expect(leader.role).not.toBe('candidate');
    }
  });
});

describe('a joint configuration (§4.3)', () => {
  it('a change of several members enters and leaves a joint configuration automatically', () => {
    const cluster = threeAndTwo();
    cluster.at(1).node.proposeConfChange(change('v4 v5 r2 r3'));
    cluster.tick(3);
    for (const id of [1, 4, 5]) {
      const { voters, autoLeave } = cluster.at(id).node.status().config;
      expect([toSorted(voters.incoming), voters.outgoing.size, autoLeave]).toEqual([[1n, 4n, 5n], 0, false]);
    }
  });

  it('a joint configuration needs both majorities to commit and to elect a leader', () => {
    const cluster = threeAndTwo();
    const leader = cluster.at(1);
    leader.node.proposeConfChange(change('v4 v5 r2 r3', 'ConfChangeTransitionJointExplicit'));
    cluster.tick(2);
    expect(leader.node.status().config.voters.outgoing.size).toBe(3);
    // The new majority alone: 1, 4 and 5.
    cluster.isolate(2, 3);
    leader.node.propose(new TextEncoder().encode('x'));
    cluster.settle();
    expect(texts(leader.applied)).toEqual([]);
    cluster.elect(4);
    expect(cluster.at(4).role).toBe('candidate');
    // The old majority alone: 1, 2 and 3.
    cluster.isolate(4, 5);
    cluster.elect(2);
    expect(cluster.at(2).role).toBe('candidate');
    // One node of each configuration is missing. Nodes 1, 2 and 4 form a majority in both.
    cluster.isolate(3, 5);
    cluster.elect(1);
    expect(cluster.at(1).role).toBe('leader');
    expect(texts(cluster.at(1).applied)).toEqual(['x']);
    cluster.at(1).node.proposeConfChange(change(''));
    cluster.heal();
    cluster.tick(3);
    expect(votersOf(cluster.at(5))).toEqual([1n, 4n, 5n]);
  });
});
