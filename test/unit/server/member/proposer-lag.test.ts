import { describe, expect, it } from 'vitest';
import { Metrics } from '../../../../src/server/metrics/index.ts';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { Leadership } from '../../../../src/server/member/consensus/leadership.ts';
import { Proposer } from '../../../../src/server/member/requests/proposer.ts';
import { RequestIds } from '../../../../src/server/member/requests/request-ids.ts';

/** Returns a proposer with the given committed and applied indexes, and the proposals that it passes to raft. */
function proposerAt(committed: bigint, applied: bigint, hasLeader = true) {
  const clock = new VirtualClock();
  const proposed: Uint8Array[] = [];
  const proposer = new Proposer({
    metrics: new Metrics(),
    self: 1n,
    clock,
    ids: new RequestIds(1n, clock.wallMs()),
    leadership: new Leadership(clock, 1n),
    driver: {
      propose: ({ data, taken }) => {
        if (data instanceof Uint8Array) proposed.push(data);
        if (hasLeader) taken?.();
      },
    },
    maxRequestBytes: 1000,
    timeoutMs: 100,
    electionMs: 1000,
    progress: () => ({ committed, applied }),
    members: () => [],
    activeSince: () => undefined,
  });
  return { proposer, proposed, clock };
}

describe('[inv 49] a member', () => {
  it('a member whose applied index is 5000 behind its commit index still accepts requests', async () => {
    const { proposer, proposed, clock } = proposerAt(6000n, 1000n);
    const result = proposer.propose({ compaction: { revision: 1n, physical: false } });
    expect(proposed).toHaveLength(1);
    clock.advance(1000);
    await expect(result).rejects.toThrow('request timed out');
  });

  it('a request that times out without a leader fails with the same error as in etcd', async () => {
    const { proposer, clock } = proposerAt(1n, 1n, false);
    const result = proposer.propose({ compaction: { revision: 1n, physical: false } });
    clock.advance(1000);
    await expect(result).rejects.toMatchObject({ code: 4, message: 'context deadline exceeded' });
  });

  it('a member more than 5000 entries behind its commit index rejects requests before they reach the log', async () => {
    const { proposer, proposed } = proposerAt(6001n, 1000n);
    await expect(proposer.propose({ compaction: { revision: 1n, physical: false } })).rejects.toMatchObject({
      message: 'etcdserver: too many requests',
    });
    expect(proposed).toEqual([]);
  });
});
