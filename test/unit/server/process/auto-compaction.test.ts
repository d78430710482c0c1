import { describe, expect, it } from 'vitest';
import type { LogEvent } from '../../../../src/base/index.ts';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { startCompactor } from '../../../../src/server/process/auto-compaction.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';

class Bench {
  readonly clock = new VirtualClock();
  readonly compacted: bigint[] = [];
  readonly events: LogEvent[] = [];
  revision = 1n;
  isLeader = true;
  fails: Error | undefined;

  start(retention: Parameters<typeof startCompactor>[0]): () => void {
    return startCompactor(retention, {
      clock: this.clock,
      log: (event) => this.events.push(event),
      revision: () => this.revision,
      isLeader: () => this.isLeader,
      compact: async (revision) => {
        if (this.fails !== undefined) throw this.fails;
        this.compacted.push(revision);
      },
    });
  }

  /** Advances the clock in steps, and writes one revision per step. */
  async pass(parts: number, partMs: number): Promise<void> {
    for (let part = 0; part < parts; part += 1) {
      this.clock.advance(partMs);
      await new Promise((resolve) => setImmediate(resolve));
      this.revision += 1n;
    }
  }
}

const MINUTE_MS = 60_000;

describe('automatic compaction by time', () => {
  it('periodic compaction keeps the history of the retention period', async () => {
    const bench = new Bench();
    bench.start({ ms: 10 * MINUTE_MS });
    await bench.pass(9, MINUTE_MS);
    expect(bench.compacted).toEqual([]);
    await bench.pass(1, MINUTE_MS);
    expect(bench.compacted).toEqual([1n]);
    await bench.pass(10, MINUTE_MS);
    // As in etcd, the revision is recorded before each wait, so the compaction uses the revision of eleven minutes ago.
    expect(bench.compacted).toEqual([1n, 9n]);
  });

  it('periodic compaction runs hourly if the retention period is longer than an hour', async () => {
    const bench = new Bench();
    bench.start({ ms: 120 * MINUTE_MS });
    await bench.pass(20, 6 * MINUTE_MS);
    expect(bench.compacted).toEqual([1n]);
    await bench.pass(10, 6 * MINUTE_MS);
    expect(bench.compacted).toHaveLength(2);
  });

  it('periodic compaction does nothing without writes, on a follower, or after it is stopped', async () => {
    const still = new Bench();
    const stop = still.start({ ms: 10 * MINUTE_MS });
    await still.pass(10, MINUTE_MS);
    stop();
    await still.pass(30, MINUTE_MS);
    expect(still.compacted).toEqual([1n]);

    const follower = new Bench();
    follower.isLeader = false;
    follower.start({ ms: 10 * MINUTE_MS });
    await follower.pass(30, MINUTE_MS);
    expect(follower.compacted).toEqual([]);
  });

  it('periodic compaction retries after a failure, and treats an already compacted revision as done', async () => {
    const bench = new Bench();
    bench.start({ ms: 10 * MINUTE_MS });
    bench.fails = etcdErrors.noLeader();
    await bench.pass(11, MINUTE_MS);
    expect(bench.events.filter(({ level }) => level === 'warn')).toHaveLength(2);
    bench.fails = etcdErrors.compacted();
    await bench.pass(1, MINUTE_MS);
    expect(bench.events.at(-1)?.message).toBe('completed auto periodic compaction');
  });
});

describe('automatic compaction by revisions', () => {
  it('revision compaction keeps the configured number of revisions', async () => {
    const bench = new Bench();
    bench.start({ revisions: 100n });
    await bench.pass(1, 5 * MINUTE_MS);
    expect(bench.compacted).toEqual([]);
    bench.revision = 250n;
    await bench.pass(1, 5 * MINUTE_MS);
    expect(bench.compacted).toEqual([150n]);
    bench.revision = 250n;
    await bench.pass(1, 5 * MINUTE_MS);
    expect(bench.compacted).toEqual([150n]);
  });
});
