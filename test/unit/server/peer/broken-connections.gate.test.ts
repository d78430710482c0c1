/** vitest fails the run at an unhandled rejection or exception, either of which would end a member. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { PeerError } from '../../../../src/server/peer/errors.ts';
import { EMPTY_CONF_STATE, message } from '../../../../src/server/raft/index.ts';
import { FAULTS, FaultyLink } from '../../../support/servers/faulty-link.ts';
import { eventually } from '../../../support/until.ts';
import { service } from './answers.ts';
import { CLUSTER, Side } from './side.ts';

const heartbeat = (from: bigint, to: bigint) => message('MsgHeartbeat', { from, to, term: 1n });

const SMALL_BYTES = 8192;
/** With this size, the sender has to wait for its socket. */
const LARGE_BYTES = 32 * SMALL_BYTES;

function sendSnapshot({ link }: Side, size: number): Promise<void> {
  const snapshot = { index: 9n, term: 3n, confState: EMPTY_CONF_STATE, data: new Uint8Array(0) };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let sent = 0; sent < size; sent += SMALL_BYTES) yield new Uint8Array(SMALL_BYTES);
  }
  const m = message('MsgSnap', { from: 1n, to: 2n, term: 3n, snapshot });
  return link.sendSnapshot(m, { sizeBytes: BigInt(size), version: '3.7.0', chunks: chunks() });
}

const REQUESTS: readonly ((side: Side) => Promise<unknown>)[] = [
  (side) => sendSnapshot(side, SMALL_BYTES),
  (side) => sendSnapshot(side, LARGE_BYTES),
  ({ link }) => link.ask(2n).leaseRenew(7n),
  ({ link }) => link.ask(2n).leaseTimeToLive({ ID: 7n, keys: true }),
  ({ link }) => link.ask(2n).promote(5n),
  ({ link }) => link.ask(2n).hashKv({ revision: 6n }),
  ({ link }) => link.ask(2n).versions(),
  ({ link }) => link.ask(2n).cluster(),
  ({ link }) => link.ask(2n).downgradeEnabled(),
];

async function expectAllToFail(side: Side): Promise<void> {
  side.link.send([heartbeat(1n, 2n)]);
  const results = await Promise.allSettled(REQUESTS.map((request) => request(side)));
  expect(results).toEqual(REQUESTS.map(() => ({ status: 'rejected', reason: expect.any(PeerError) })));
  await expect.poll(() => side.lost).toContain(2n);
}

describe('a broken connection between members', () => {
  it('every kind of request to a peer fails if its connection is refused', async () => {
    const side = await Side.start(1n);
    side.link.addPeer(2n, ['http://127.0.0.1:1']);
    await expectAllToFail(side);
  });

  it.each(FAULTS)('every kind of request fails if its connection is $kind $stage, and works later', async (fault) => {
    const timeoutMs = fault.kind === 'stalled' ? 100 : 600_000;
    const a = await Side.start(1n, service, CLUSTER, '3.7.0', timeoutMs);
    const b = await Side.start(2n, service, CLUSTER, '3.7.0', timeoutMs);
    const link = await FaultyLink.to(Number(new URL(b.url).port));
    onTestFinished(() => link.close());
    link.break(/./, fault);
    a.link.addPeer(2n, [link.url]);
    // Without a URL, `b` can reach `a` only on the streams that `a` opens through the link.
    b.link.addPeer(1n, []);
    await expectAllToFail(a);
    await expect.poll(() => b.receiving).toBe(0);

    link.heal();
    for (const request of REQUESTS) await eventually(() => request(a));
    await eventually(
      () => {
        b.link.send([heartbeat(2n, 1n)]);
        return a.received.length > 0;
      },
      { intervalMs: 20 },
    );
    expect(new Set(b.images.map(({ length }) => length))).toEqual(new Set([SMALL_BYTES, LARGE_BYTES]));
  });
});
