/**
 * Measures leases without a server: memory per lease, grants, takeover by a new leader, and expiry. Prints one line of
 * JSON for each. Run: node --expose-gc --import tsx test/bench/lease.ts [leases]
 */
import { NO_JOURNAL, NO_RECORDS } from '../../src/server/backend/index.ts';
import { VirtualClock } from '../../src/base/virtual-clock.ts';
import { Lessor } from '../../src/server/lease/index.ts';
import { say } from './each.ts';

const most = Number(process.argv[2] ?? 1_000_000);

/** Returns the CPU time that this process spends on the work, in microseconds. */
function timed(work: () => void): number {
  const start = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(start);
  return user + system;
}

async function memory(): Promise<number> {
  for (let turn = 0; turn < 4; turn += 1) {
    globalThis.gc?.();
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  return process.memoryUsage().heapUsed;
}

async function measure(count: number): Promise<void> {
  const clock = new VirtualClock();
  const before = await memory();
  const lessor = Lessor.open(NO_RECORDS, { journal: NO_JOURNAL, clock, minTtlSeconds: 2n });
  lessor.promote(0);
  const granted = timed(() => grantAll(lessor, count));
  say('grant of a lease', count, 'us', granted, count);
  say('memory of a lease', count, 'bytes', (await memory()) - before, count);
  const takenOver = timed(() => takeOver(lessor));
  say('a new leader takes over a lease', count, 'us', takenOver, count);
  const expired = timed(() => expireAll(lessor, clock, count));
  say('expiry of a lease', count, 'us', expired, count);
  lessor.close();
}

function expireAll(lessor: Lessor, clock: VirtualClock, count: number): void {
  let left = count;
  while (left > 0) {
    clock.advance(500);
    for (const id of lessor.takeExpired(1_000)) {
      lessor.revoke(id);
      left -= 1;
    }
  }
}

function grantAll(lessor: Lessor, count: number): void {
  for (let id = 1n; id <= BigInt(count); id += 1n) lessor.grant(id, 60n + (id % 60n));
}

function takeOver(lessor: Lessor): void {
  lessor.demote();
  lessor.promote(1_000);
}

// The first run warms up the JIT compiler.
for (const count of [1000, most / 100, most / 10, most]) await measure(count);
