import { describe, expect, it } from 'vitest';
import { lessorWorld, watched } from './lessor-world.ts';

const options = { withCheckpoints: true, checkpointIntervalMs: 60_000 };

describe('checkpoints [inv 33]', () => {
  it('a lease checkpoint survives a change of leader, so the new leader continues with the remaining TTL', () => {
    const { lessor, clock, another } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 600n);
    clock.advance(60_000);
    for (const { id, remainingTtl } of lessor.takeDueCheckpoints()) lessor.checkpoint(id, remainingTtl);
    const next = another();
    next.promote(1000);
    expect(next.remainingSeconds(1n)).toBe(541n);
    // A renewal still gives the whole TTL.
    expect(next.lookup(1n)?.ttlSeconds).toBe(600n);
  });

  it('a follower receives a lease checkpoint through the log and uses it only after becoming the leader', () => {
    const { another } = lessorWorld(options);
    const follower = another();
    follower.grant(1n, 600n);
    follower.checkpoint(1n, 100n);
    expect(follower.remainingSeconds(1n)).toBeUndefined();
    follower.promote(0);
    expect(follower.remainingSeconds(1n)).toBe(100n);
  });

  it("a lease checkpoint does not change the lease's expiry time on the current leader", () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 600n);
    clock.advance(60_000);
    lessor.checkpoint(1n, 3n);
    expect(lessor.remainingSeconds(1n)).toBe(540n);
  });

  it("a lease renewal takes effect only after a log entry has cleared the lease's checkpoint", async () => {
    const { lessor, clock, another, proposed, buckets } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 600n);
    const granted = buckets.dump();
    clock.advance(60_000);
    for (const { id, remainingTtl } of lessor.takeDueCheckpoints()) lessor.checkpoint(id, remainingTtl);
    expect(await lessor.renew(1n)).toBe(600n);
    expect(proposed).toEqual([{ id: 1n, remainingTtl: 0n }]);
    expect(buckets.dump()).toEqual(granted);
    const next = another();
    next.promote(0);
    expect(next.remainingSeconds(1n)).toBe(600n);
    // There is nothing to clear the second time.
    await lessor.renew(1n);
    expect(proposed).toHaveLength(1);
  });

  it('an old lease checkpoint does not shorten a renewal when checkpoints are disabled', async () => {
    const { lessor, buckets } = lessorWorld();
    lessor.grant(1n, 600n);
    lessor.checkpoint(1n, 30n);
    const before = buckets.dump();
    lessor.promote(0);
    expect(lessor.remainingSeconds(1n)).toBe(30n);
    await lessor.renew(1n);
    expect(lessor.remainingSeconds(1n)).toBe(600n);
    // The stored data changes only through the log.
    expect(buckets.dump()).toEqual(before);
  });

  it("a renewal fails and leaves the expiry unchanged if the lease's checkpoint cannot be cleared", async () => {
    const proposeCheckpoints = (): Promise<void> => Promise.reject(new Error('lost'));
    const { lessor, clock } = lessorWorld({ proposeCheckpoints });
    lessor.promote(0);
    lessor.grant(1n, 600n);
    lessor.checkpoint(1n, 30n);
    clock.advance(1000);
    await expect(lessor.renew(1n)).rejects.toThrow('lost');
    expect(lessor.remainingSeconds(1n)).toBe(599n);
  });

  it('a renewal fails if the lease is revoked or the leader is demoted while the checkpoint is being cleared', async () => {
    for (const [end, outcome] of [
      ['revoke', 'rejected etcdserver: requested lease not found'],
      ['demote', 'rejected not a primary lessor'],
    ] as const) {
      let cleared = (): void => {};
      const proposeCheckpoints = (): Promise<void> =>
        new Promise((resolve) => {
          cleared = resolve;
        });
      const { lessor } = lessorWorld({ proposeCheckpoints });
      lessor.promote(0);
      lessor.grant(1n, 600n);
      lessor.checkpoint(1n, 30n);
      const renewal = watched(lessor.renew(1n));
      expect(await renewal.state()).toBe('pending');
      if (end === 'revoke') lessor.revoke(1n);
      else lessor.demote();
      cleared();
      expect(await renewal.state()).toBe(outcome);
    }
  });

  it('lease checkpoints are also written to the database', () => {
    const kept = lessorWorld();
    kept.lessor.grant(1n, 600n);
    kept.lessor.checkpoint(1n, 5n);
    expect(kept.buckets.dump()).toEqual({ lease: ['0000000000000001=080110d8041805'] });
  });

  it('a checkpoint for a lease that no longer exists is ignored', () => {
    const { lessor, buckets } = lessorWorld();
    lessor.checkpoint(9n, 5n);
    expect(buckets.writes).toBe(0);
    expect(lessor.exists(9n)).toBe(false);
  });
});

describe('takeDueCheckpoints', () => {
  it('a lease whose TTL is longer than the checkpoint interval is checkpointed once per interval', () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 600n);
    lessor.grant(2n, 60n);
    clock.advance(59_999);
    expect(lessor.takeDueCheckpoints()).toEqual([]);
    clock.advance(1);
    expect(lessor.takeDueCheckpoints()).toEqual([{ id: 1n, remainingTtl: 540n }]);
    expect(lessor.takeDueCheckpoints()).toEqual([]);
    lessor.checkpoint(1n, 540n);
    clock.advance(60_000);
    expect(lessor.takeDueCheckpoints()).toEqual([{ id: 1n, remainingTtl: 480n }]);
  });

  it('a lease whose TTL is at most the checkpoint interval is never checkpointed, even if it was extended', () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.grant(1n, 60n);
    lessor.promote(5000);
    clock.advance(60_000);
    expect(lessor.takeDueCheckpoints()).toEqual([]);
  });

  it('renewing a lease clears its checkpoint but does not postpone its next checkpoint', async () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 600n);
    clock.advance(60_000);
    for (const { id, remainingTtl } of lessor.takeDueCheckpoints()) lessor.checkpoint(id, remainingTtl);
    clock.advance(30_000);
    await lessor.renew(1n);
    clock.advance(30_000);
    expect(lessor.takeDueCheckpoints()).toEqual([{ id: 1n, remainingTtl: 570n }]);
  });

  it('a checkpoint rounds the remaining TTL up, so that it never shortens a lease [inv 31]', () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 600n);
    clock.advance(60_001);
    expect(lessor.takeDueCheckpoints()).toEqual([{ id: 1n, remainingTtl: 540n }]);
  });

  it('the lessor skips the checkpoint of a lease that was just renewed, and checkpoints the lease one interval later', async () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 600n);
    clock.advance(60_000);
    await lessor.renew(1n);
    expect(lessor.takeDueCheckpoints()).toEqual([]);
    clock.advance(60_000);
    expect(lessor.takeDueCheckpoints()).toEqual([{ id: 1n, remainingTtl: 540n }]);
  });

  it('a lease checkpoint that was never applied is proposed again, if the lease will outlast another checkpoint interval', () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 150n);
    const remaining = [1, 2, 3, 4].map(() => {
      clock.advance(60_000);
      return lessor.takeDueCheckpoints().map(({ remainingTtl }) => remainingTtl);
    });
    expect(remaining).toEqual([[90n], [30n], [], []]);
  });

  it('expired and deleted leases are not checkpointed', () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.promote(0);
    lessor.grant(1n, 600n);
    lessor.grant(2n, 61n);
    lessor.revoke(1n);
    clock.advance(61_000);
    expect(lessor.takeDueCheckpoints()).toEqual([]);
  });

  it('takeDueCheckpoints returns at most the requested number of checkpoints', () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.promote(0);
    for (let id = 1n; id <= 2500n; id++) lessor.grant(id, 600n);
    clock.advance(60_000);
    expect([1, 2, 3, 4].map(() => lessor.takeDueCheckpoints().length)).toEqual([1000, 1000, 500, 0]);
  });

  it('the checkpoint schedule restarts each time the lessor becomes primary', () => {
    const { lessor, clock } = lessorWorld(options);
    lessor.grant(1n, 600n);
    lessor.promote(0);
    clock.advance(30_000);
    lessor.demote();
    lessor.promote(0);
    clock.advance(59_999);
    expect(lessor.takeDueCheckpoints()).toEqual([]);
    clock.advance(1);
    expect(lessor.takeDueCheckpoints()).toEqual([{ id: 1n, remainingTtl: 540n }]);
  });

  it('takeDueCheckpoints returns nothing when checkpoints are disabled', () => {
    const { lessor, clock } = lessorWorld({ checkpointIntervalMs: 60_000 });
    lessor.promote(0);
    lessor.grant(1n, 600n);
    clock.advance(300_000);
    expect(lessor.takeDueCheckpoints()).toEqual([]);
  });
});
