import { once } from 'node:events';
import { createServer } from 'node:http';
import { describe, expect, it } from 'vitest';
import { frameMessage } from '../../../../src/server/peer/codec/message-stream.ts';
import { EMPTY_CONF_STATE, message, type Message } from '../../../../src/server/raft/index.ts';
import { atEnd } from '../../../support/cleanups.ts';
import { portOf } from '../../../support/servers/ports.ts';
import { until } from '../../../support/until.ts';
import { CLUSTER, noService, Side } from './side.ts';

const connect = (a: Side, aId: bigint, b: Side, bId: bigint): void => {
  a.link.addPeer(bId, [b.url]);
  b.link.addPeer(aId, [a.url]);
};
const beat = (from: bigint, to: bigint, term: bigint): Message => message('MsgHeartbeat', { from, to, term });

describe('two members over HTTP', () => {
  it('two members exchange raft messages in order, by HTTP POST at first and over streams once those are connected', async () => {
    const [a, b] = [await Side.start(1n), await Side.start(2n)];
    connect(a, 1n, b, 2n);
    a.link.send([beat(1n, 2n, 1n)]);
    await until(() => b.received.length === 1);
    await until(() => a.link.activeSince(2n) !== undefined && b.link.activeSince(1n) !== undefined);
    for (let term = 2n; term <= 50n; term += 1n) a.link.send([beat(1n, 2n, term)]);
    await until(() => b.received.length === 50);
    expect(b.received.slice(1).map(({ term }) => term)).toEqual(Array.from({ length: 49 }, (_, at) => BigInt(at) + 2n));
  });

  it('two members exchange appends with their entries', async () => {
    const [a, b] = [await Side.start(1n), await Side.start(2n)];
    connect(a, 1n, b, 2n);
    await until(() => a.link.activeSince(2n) !== undefined);
    const entry = (index: bigint) => ({
      type: 'EntryNormal' as const,
      term: 1n,
      index,
      data: Uint8Array.of(Number(index)),
    });
    const append = (index: bigint): Message =>
      message('MsgApp', {
        from: 1n,
        to: 2n,
        term: 1n,
        logTerm: 1n,
        index,
        entries: [entry(index + 1n)],
        commit: index,
      });
    for (let index = 1n; index <= 20n; index += 1n) a.link.send([append(index)]);
    await until(() => b.received.length === 20);
    expect(b.received.map(({ entries }) => entries[0]?.data[0])).toEqual(Array.from({ length: 20 }, (_, at) => at + 2));
  });

  it('a snapshot of any size arrives complete, and the sender learns when it is stored', async () => {
    const [a, b] = [await Side.start(1n), await Side.start(2n)];
    connect(a, 1n, b, 2n);
    const confState = { voters: [1n, 2n], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
    const m = message('MsgSnap', {
      from: 1n,
      to: 2n,
      term: 3n,
      snapshot: { index: 9n, term: 3n, confState, data: new Uint8Array(0) },
    });
    const piece = Buffer.alloc(65_536, 'x');
    const pieces = 100;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < pieces; at += 1) yield piece;
    }
    await a.link.sendSnapshot(m, { sizeBytes: BigInt(piece.length * pieces), version: '3.7.0', chunks: chunks() });
    expect(b.images.map((image) => image.length)).toEqual([piece.length * pieces]);
    expect(b.received[0]).toMatchObject({ type: 'MsgSnap', snapshot: { index: 9n, confState } });
    expect(a.logged.some((line) => line.startsWith('sent database snapshot'))).toBe(true);
  });

  it("a snapshot's sender waits even if storing it takes longer than the idle timeout", async () => {
    const [a, b] = [await Side.start(1n, noService, CLUSTER, '3.7.0', 1000), await Side.start(2n)];
    b.storingMs = 1200;
    a.link.addPeer(2n, [b.url]);
    const confState = { voters: [1n, 2n], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
    const snapshot = { index: 9n, term: 3n, confState, data: new Uint8Array(0) };
    const m = message('MsgSnap', { from: 1n, to: 2n, term: 3n, snapshot });
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield Buffer.from('image');
    }
    await a.link.sendSnapshot(m, { sizeBytes: 5n, version: '3.7.0', chunks: chunks() });
    expect(b.images).toEqual(['image']);
  });

  it('a message to an unreachable peer is reported as lost', async () => {
    const a = await Side.start(1n);
    a.link.addPeer(2n, ['http://127.0.0.1:1']);
    a.link.send([beat(1n, 2n, 1n)]);
    await until(() => a.lost.length === 1);
    expect(a.link.activeSince(2n)).toBeUndefined();
    expect(a.logged.filter((line) => line.startsWith('peer cannot be reached'))).toHaveLength(1);
  });

  it('two members reconnect after one of them was away', async () => {
    const [a, b] = [await Side.start(1n), await Side.start(2n)];
    connect(a, 1n, b, 2n);
    await until(() => a.link.activeSince(2n) !== undefined);
    b.link.removePeer(1n);
    a.link.removePeer(2n);
    const c = await Side.start(3n);
    connect(a, 1n, c, 3n);
    a.link.send([beat(1n, 3n, 5n)]);
    await expect.poll(() => c.received).toMatchObject([{ from: 1n, to: 3n, term: 5n }]);
  });

  it('a member learns from a peer that it was removed', async () => {
    const [a, b] = [await Side.start(1n), await Side.start(2n)];
    b.strangers.add(1n);
    a.link.addPeer(2n, [b.url]);
    await until(() => a.wasRemoved);
    a.wasRemoved = false;
    a.link.send([beat(1n, 2n, 1n)]);
    await until(() => a.wasRemoved);
    expect(b.received).toEqual([]);
  });

  it('a member ignores messages from another cluster', async () => {
    const [a, b] = [await Side.start(1n), await Side.start(2n, noService, 0xbadn)];
    connect(a, 1n, b, 2n);
    a.link.send([beat(1n, 2n, 1n)]);
    await until(() => b.logged.some((line) => line.includes('cluster ID mismatch')));
    await until(() => a.logged.some((line) => line.includes('cluster ID mismatch')));
    expect(b.received).toEqual([]);
  });
});

describe('a member at the address of another member', () => {
  const isLogged = ({ logged }: Side): boolean =>
    logged.includes('rejected Raft message to mismatch member {"local-member-id":"3","mismatch-member-id":"2"}');

  it('a member drops and logs a message for another member, and the sender does not take itself for removed', async () => {
    const [sender, other] = [await Side.start(1n), await Side.start(3n)];
    sender.link.addPeer(2n, [other.url]);
    sender.link.send([beat(1n, 2n, 1n)]);
    await until(() => sender.lost.length + other.received.length > 0);
    expect([other.received, isLogged(other), sender.wasRemoved]).toEqual([[], true, false]);
    expect(sender.link.activeSince(2n)).toBeUndefined();
  });

  it('a member refuses a snapshot for another member', async () => {
    const [sender, other] = [await Side.start(1n), await Side.start(3n)];
    sender.link.addPeer(2n, [other.url]);
    const snapshot = { index: 9n, term: 3n, confState: EMPTY_CONF_STATE, data: new Uint8Array(0) };
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < 100; at += 1) yield new Uint8Array(100_000);
    }
    const image = { sizeBytes: 10_000_000n, version: '3.7.0', chunks: chunks() };
    const sent = sender.link.sendSnapshot(message('MsgSnap', { from: 1n, to: 2n, term: 3n, snapshot }), image);
    await expect(sent).rejects.toBeInstanceOf(Error);
    expect([other.images, isLogged(other), sender.wasRemoved]).toEqual([[], true, false]);
  });

  it('a member drops a message for another member that arrives on a stream', async () => {
    const member = await Side.start(3n);
    const peer = createServer(({ url }, response) => {
      if (url !== '/raft/stream/message/3') response.writeHead(404).end();
      else for (const to of [2n, 3n]) response.write(Buffer.concat(frameMessage(beat(1n, to, 1n))));
    });
    await once(peer.listen(0, '127.0.0.1'), 'listening');
    atEnd(() => peer.close().closeAllConnections());
    member.link.addPeer(1n, [`http://127.0.0.1:${portOf(peer)}`]);
    await until(() => member.received.length > 0);
    expect([member.received.map(({ to }) => to), isLogged(member)]).toEqual([[3n], true]);
  });
});
