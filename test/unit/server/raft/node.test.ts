import { describe, expect, it } from 'vitest';
import { RaftInvariantError } from '../../../../src/server/raft/errors.ts';
import { MemoryStorage, message, NO_BYTES, RaftNode } from '../../../../src/server/raft/index.ts';
import { codeOf, Cluster, confState, Instance, type InstanceOptions, ofType, texts } from './harness.ts';

const utf8 = new TextEncoder();

describe('the contract of ready and advance', () => {
  const synchronous = (options: InstanceOptions = {}) => new Instance({ ...options, asyncStorageWrites: false });

  it('a new raft node has no pending work (no Ready)', () => {
    expect(new Instance().node.hasReady()).toBe(false);
  });

  it('a raft node never repeats the same work in a second Ready', () => {
    const { node } = synchronous();
    node.campaign();
    expect(node.hasReady()).toBe(true);
    const ready = node.ready();
    expect(ready).toMatchObject({
      softState: { role: 'candidate', lead: 0n },
      hardState: { term: 1n, vote: 1n },
      mustSync: true,
    });
    expect(ofType(ready.messages, 'MsgVote')).toHaveLength(2);
    node.advance();
    expect(node.hasReady()).toBe(false);
  });

  it('with synchronous writes, advance must be called before the next Ready', () => {
    const one = synchronous({ voters: [1] });
    one.node.campaign();
    one.node.ready();
    expect(() => one.node.ready()).toThrow('two Readys without a call to advance');
  });

  it('with asynchronous writes, advance must not be called', () => {
    const { node } = new Instance();
    expect(() => node.advance()).toThrow(RaftInvariantError);
  });

  it('[inv 7] a candidate counts its own vote only after it is persisted', () => {
    const one = new Instance({ voters: [1] });
    one.node.campaign();
    const unwritten = one.node.ready();
    expect(ofType(unwritten.messages, 'MsgStorageAppend')).toMatchObject([{ term: 1n, vote: 1n }]);
    one.drain();
    expect(one.role).toBe('candidate');
    one.handle(unwritten);
    expect(one.role).toBe('leader');
  });

  it('[inv 7] a single member commits an entry only after it is persisted', () => {
    const one = new Instance({ voters: [1] });
    one.node.campaign();
    one.drain();
    one.node.propose(utf8.encode('x'));
    const unwritten = one.node.ready();
    expect(texts(unwritten.entries)).toEqual(['x']);
    one.drain();
    expect(one.commit).toBe(1n);
    one.handle(unwritten);
    expect(one.commit).toBe(2n);
    expect(texts(one.node.ready().committedEntries)).toEqual(['x']);
  });

  it('a Ready that changes only the commit index needs no fsync', () => {
    const one = synchronous({ log: [1, 1] });
    one.node.step(message('MsgHeartbeat', { from: 2n, term: 1n, commit: 2n }));
    expect(one.node.ready()).toMatchObject({ hardState: { term: 1n, commit: 2n }, mustSync: false });
  });
});

describe('a new cluster', () => {
  it('the log of a new cluster starts with the entries that add its members', () => {
    const storage = new MemoryStorage();
    const config = { electionTicks: 10, heartbeatTicks: 1, maxInflightMessages: 5, randomInt: () => 0 };
    const node = new RaftNode({ ...config, id: 1n, storage });
    node.bootstrap([{ id: 1n, context: utf8.encode('one') }, { id: 2n }]);
    const ready = node.ready();
    expect(ready).toMatchObject({ hardState: { term: 1n, vote: 0n, commit: 2n }, mustSync: true });
    expect(ready.committedEntries).toEqual(ready.entries);
    expect(ready.entries.map(({ type, index }) => `${type} ${index}`)).toEqual([
      'EntryConfChange 1',
      'EntryConfChange 2',
    ]);
    expect([...node.status().config.voters.incoming]).toEqual([1n, 2n]);
  });

  it('bootstrap is rejected for a non-empty log and for an empty list of members', () => {
    const one = new Instance({ log: [1] });
    expect(codeOf(() => one.node.bootstrap([{ id: 1n }]))).toBe('notEmpty');
    expect(codeOf(() => new Instance().node.bootstrap([]))).toBe('invalidConfChange');
  });

  it('a bootstrapped cluster elects a leader and commits entries', () => {
    const storages = [new MemoryStorage(), new MemoryStorage()];
    const nodes = storages.map(
      (storage, i) =>
        new RaftNode({
          id: BigInt(i + 1),
          storage,
          electionTicks: 10,
          heartbeatTicks: 1,
          maxInflightMessages: 5,
          randomInt: () => 0,
        }),
    );
    nodes.forEach((node) => node.bootstrap([{ id: 1n }, { id: 2n }]));
    const work = (): void => {
      for (const [i, node] of nodes.entries()) {
        while (node.hasReady()) {
          const ready = node.ready();
          storages[i]?.append(ready.entries);
          ready.messages.forEach((m) => nodes[Number(m.to) - 1]?.step(m));
          node.advance();
        }
      }
    };
    work();
    nodes[0]?.campaign();
    for (let i = 0; i < 10; i++) {
      work();
    }
    expect(nodes.map((node) => node.basicStatus())).toMatchObject([
      { role: 'leader', term: 2n, commit: 3n, applied: 3n },
      { role: 'follower', term: 2n, commit: 3n, lead: 1n },
    ]);
  });
});

describe('a restart', () => {
  it('a restarted node continues from its persisted state', () => {
    const one = new Instance({ log: [1, 1, 2], term: 3, vote: 2, commit: 2 });
    expect(one.node.basicStatus()).toMatchObject({
      term: 3n,
      vote: 2n,
      commit: 2n,
      applied: 0n,
      role: 'follower',
      lead: 0n,
    });
    one.drain();
    expect(one.applied.map(({ index }) => index)).toEqual([1n, 2n]);
  });

  it('a restarted node does not return entries that were already applied', () => {
    const one = new Instance({ log: [1, 1, 2], commit: 3, applied: 2n });
    one.drain();
    expect(one.applied.map(({ index }) => index)).toEqual([3n]);
  });

  it('a node refuses to start if its commit index is beyond the end of its log', () => {
    expect(() => new Instance({ log: [1], term: 1, commit: 2 })).toThrow('state.commit 2 is out of range [0, 1]');
  });

  it('a node refuses to start with an inconsistent membership', () => {
    const storage = new MemoryStorage();
    const broken = { ...confState([1, 2]), learnersNext: [2n] };
    storage.applySnapshot({ index: 1n, term: 1n, data: NO_BYTES, confState: broken });
    const config = { electionTicks: 10, heartbeatTicks: 1, maxInflightMessages: 5, randomInt: () => 0 };
    expect(() => new RaftNode({ ...config, id: 1n, storage })).toThrow(RaftInvariantError);
  });
});

describe('the status', () => {
  it("only the leader's status includes the members' progress", () => {
    const cluster = Cluster.ofSize(3);
    cluster.elect(1);
    expect([...cluster.at(1).node.status().progress.keys()]).toEqual([1n, 2n, 3n]);
    expect(cluster.at(2).node.status().progress.size).toBe(0);
  });

  it('a returned status is not affected by later changes', () => {
    const cluster = Cluster.ofSize(3);
    const leader = cluster.elect(1);
    const before = leader.node.status();
    leader.node.propose(utf8.encode('x'));
    cluster.settle();
    expect(before.progress.get(2n)?.match).toBe(1n);
    expect(leader.node.status().progress.get(2n)?.match).toBe(2n);
    expect(before.commit).toBe(1n);
  });
});

it('a re-elected leader does not answer a read that it queued in an earlier term', () => {
  const leader = new Instance({ log: [1] });
  leader.elect(2);
  leader.receive('MsgAppResp', { from: 2n, term: 2n, index: 2n });
  leader.node.readIndex(Uint8Array.of(1));
  leader.drain();
  leader.receive('MsgHeartbeat', { from: 3n, term: 5n });
  leader.elect(2);
  leader.receive('MsgAppResp', { from: 2n, term: 6n, index: 3n });
  leader.node.readIndex(Uint8Array.of(2));
  const { context } = ofType(leader.drain(), 'MsgHeartbeat').at(-1)!;
  leader.receive('MsgHeartbeatResp', { from: 2n, term: 6n, context });
  expect(leader.readStates.map(({ index }) => index)).toEqual([3n]);
});
