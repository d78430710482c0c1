// @also mutation
import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { type DriverEvents, RaftDriver } from '../../../../src/server/member/consensus/driver.ts';
import { LogStorage, type LogStore } from '../../../../src/server/member/consensus/log-store.ts';
import { encodeConfChange, type Message, message, RaftNode } from '../../../../src/server/raft/index.ts';
import { randomFrom, settle } from './support.ts';

/** A log whose writes finish at once, so that the test controls the order of all events. */
function instantLog(): LogStore {
  const storage = new LogStorage();
  return {
    storage,
    async append({ entries, hardState }) {
      storage.append(entries);
      if (hardState) storage.setHardState(hardState);
    },
    saveSnapshot: async () => true,
    close: () => undefined,
  };
}

/** Member 1 of three, driven manually. Its actions are recorded in order. */
function world(isFollowerOf: bigint | undefined) {
  const log = instantLog();
  const done: string[] = [];
  const dropped: string[] = [];
  const commits: bigint[] = [];
  const node = new RaftNode({
    id: 1n,
    storage: log.storage,
    electionTicks: 10,
    heartbeatTicks: 1,
    randomInt: randomFrom(1),
    maxInflightMessages: 512,
    asyncStorageWrites: true,
  });
  node.bootstrap([{ id: 1n }, { id: 2n }, { id: 3n }]);
  const events: DriverEvents = {
    leadershipChanged: () => undefined,
    committed: (index) => void commits.push(index),
    apply: (entries) => {
      for (const entry of entries) {
        done.push(`apply ${entry.index}`);
        if (entry.type === 'EntryConfChange') {
          driver.applyConfChange({ id: 0n, type: 'ConfChangeAddNode', nodeId: 4n, context: new Uint8Array(0) });
        }
      }
    },
    install: () => undefined,
    readable: () => undefined,
    send: (messages) => {
      for (const m of messages) done.push(`send ${m.type}`);
    },
    sendSnapshot: () => undefined,
    stalled: () => undefined,
    failed: (error) => done.push(`failed: ${String(error)}`),
  };
  const clock = new VirtualClock();
  const driver: RaftDriver = new RaftDriver(node, log, clock, 10, events);
  driver.start();
  const receive = (type: Message['type'], fields: Parameters<typeof message>[1]): void =>
    driver.receive(message(type, { from: isFollowerOf ?? 2n, to: 1n, term: 2n, ...fields }));
  const propose = (data: Uint8Array, isWanted = true): void =>
    driver.propose({ data, isWanted: () => isWanted, dropped: (error) => void dropped.push(error.message) });
  return { log, driver, node, clock, done, dropped, commits, receive, propose };
}

describe('a driver', () => {
  it('[inv 11] a follower sends no message before it has applied the committed membership changes', async () => {
    const { done, commits, receive } = world(2n);
    await settle(2);
    done.length = 0;
    const { type, data } = encodeConfChange({
      id: 0n,
      type: 'ConfChangeAddNode',
      nodeId: 4n,
      context: new Uint8Array(0),
    });
    receive('MsgApp', {
      logTerm: 1n,
      index: 3n,
      entries: [
        { term: 2n, index: 4n, type, data },
        { term: 2n, index: 5n, type: 'EntryNormal', data },
      ],
      commit: 3n,
    });
    await settle(2);
    done.length = 0;
    receive('MsgHeartbeat', { commit: 5n });
    await settle(2);
    expect(done).toEqual(['apply 4', 'apply 5', 'send MsgHeartbeatResp']);
    expect(commits.at(-1)).toBe(5n);
  });

  it('a member queues proposals until there is a leader, and discards proposals whose requests have ended', async () => {
    const { receive, propose, node, done } = world(2n);
    await settle(2);
    propose(Uint8Array.of(1));
    propose(Uint8Array.of(2), false);
    await settle(2);
    done.length = 0;
    receive('MsgHeartbeat', {});
    await settle(2);
    expect(done).toContain('send MsgProp');
    expect(node.basicStatus().lead).toBe(2n);
  });

  /** Makes the member the leader. */
  async function lead({ driver, receive }: ReturnType<typeof world>): Promise<void> {
    await settle(2);
    for (let i = 0; i < 20; i++) driver.tick();
    await settle(2);
    for (const from of [2n, 3n]) receive('MsgVoteResp', { from, term: 2n });
    await settle(2);
    receive('MsgAppResp', { from: 2n, term: 2n, index: 4n });
    await settle(2);
  }

  const entries = [{ type: 'EntryNormal' as const, term: 0n, index: 0n, data: Uint8Array.of(7) }];

  it('during a leadership transfer, local and forwarded proposals are kept for the next leader', async () => {
    const it = world(undefined);
    await lead(it);
    it.driver.transferLeader(3n);
    it.propose(Uint8Array.of(1));
    it.receive('MsgProp', { from: 2n, term: 0n, entries });
    await settle(2);
    expect(it.done).not.toContain('send MsgProp');
    it.receive('MsgHeartbeat', { from: 3n, term: 3n });
    await settle(2);
    expect(it.done.filter((what) => what === 'send MsgProp')).toHaveLength(2);
    expect(it.dropped).toEqual([]);
  });

  it('a member without a leader queues a forwarded proposal, but only for a limited time', async () => {
    const { receive, done, driver, clock } = world(2n);
    await settle(2);
    receive('MsgProp', { from: 3n, term: 0n, entries });
    clock.advance(4_999);
    driver.tick();
    receive('MsgHeartbeat', {});
    await settle(2);
    expect(done).toContain('send MsgProp');

    const late = world(2n);
    await settle(2);
    late.receive('MsgProp', { from: 3n, term: 0n, entries });
    late.clock.advance(5_000);
    late.receive('MsgHeartbeat', {});
    await settle(2);
    expect(late.done).not.toContain('send MsgProp');
  });

  describe('while an append is not committed', () => {
    async function waiting() {
      const it = world(undefined);
      await lead(it);
      const append = vi.spyOn(it.log, 'append');
      for (let turn = 0; turn < 3; turn++) {
        it.propose(Uint8Array.of(turn));
        it.receive('MsgProp', { term: 0n, entries });
        await settle(2);
      }
      const written = () => append.mock.calls.map(([each]) => each.entries.length).filter((count) => count > 0);
      expect(written()).toEqual([]);
      return { ...it, written };
    }

    it('while an append is uncommitted, local and forwarded proposals are collected into one write', async () => {
      const { receive, written } = await waiting();
      receive('MsgAppResp', { from: 3n, index: 4n });
      await settle(2);
      expect(written()).toEqual([6]);
    });

    it('proposals that wait for an earlier append to commit are sent at the next raft tick at the latest', async () => {
      const { driver, written } = await waiting();
      driver.tick();
      await settle(2);
      expect(written()).toEqual([6]);
    });

    it('the leader drops no forwarded proposal while an append is uncommitted, however many arrive', async () => {
      const { driver, receive, written } = await waiting();
      for (let count = 0; count < 2500; count++) receive('MsgProp', { term: 0n, entries });
      driver.tick();
      await settle(2);
      expect(written()).toEqual([2506]);
    });

    it('waiting proposals are forwarded to a new leader', async () => {
      const { receive, done, dropped } = await waiting();
      receive('MsgHeartbeat', { from: 3n, term: 3n });
      await settle(2);
      expect([done.filter((what) => what === 'send MsgProp').length, dropped]).toEqual([4, []]);
    });
  });

  it('a proposal that raft drops is rejected with an error', async () => {
    const it = world(undefined);
    await lead(it);
    // A tick opens the window for the next append.
    it.driver.tick();
    it.node.applyConfChange({ id: 0n, type: 'ConfChangeRemoveNode', nodeId: 1n, context: new Uint8Array(0) });
    it.propose(Uint8Array.of(1));
    await settle(2);
    expect(it.dropped).toEqual(['raft proposal dropped']);
  });

  it('proposals are held back, not passed to raft, just after the leader was lost', async () => {
    const { receive, propose, done, dropped, driver } = world(2n);
    await settle(2);
    receive('MsgHeartbeat', {});
    await settle(2);
    // The node starts an election in the same event loop turn in which the proposal arrives.
    for (let i = 0; i < 20; i++) driver.tick();
    propose(Uint8Array.of(1));
    await settle(2);
    expect([dropped, done.includes('send MsgProp')]).toEqual([[], false]);
    receive('MsgHeartbeat', { from: 3n, term: 9n });
    await settle(2);
    expect(done).toContain('send MsgProp');
  });

  it('a member drops invalid raft messages and keeps running', async () => {
    const { receive, done } = world(2n);
    await settle(2);
    receive('MsgHup', {});
    receive('MsgAppResp', { from: 9n });
    await settle(2);
    expect(done.filter((what) => what.startsWith('failed'))).toEqual([]);
  });

  it("a member's raft loop stops when the raft node violates an invariant", async () => {
    const { receive, done, driver } = world(2n);
    await settle(2);
    receive('MsgHeartbeat', { commit: 1000n });
    await settle(2);
    expect(done.at(-1)).toMatch(/^failed: .*1000/);
    driver.tick();
    await settle(2);
    expect(done.at(-1)).toMatch(/^failed/);
  });
});
