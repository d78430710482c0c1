import process from 'node:process';
import { setFlagsFromString } from 'node:v8';

/** The CPU time of the process, in microseconds, that optimising costs: one that has worked that long may go on. */
const WORTH_IT_US = 1_000_000;
const LOOK_MS = 100;

const BUSY_FLAGS = [
  // A sixth of the default. The path of a request would be compiled again into each of its callers, and be no faster.
  '--max-inlined-bytecode-size-cumulative=150',
  // The heap grows by half between two full collections, not to four times its size.
  '--heap-growing-percent=50',
  '--opt',
];

/**
 * Keeps V8 from optimising functions until the server has worked for a while. One that lives for a second or two, as in
 * tests, would spend a third of its CPU time on optimised code that it hardly runs. Functions that are called often by
 * then are optimised at once.
 */
export function postponeOptimizer(): void {
  if (process.versions['bun'] !== undefined) return; // it has another engine
  setFlagsFromString('--no-opt');
  const timer = setInterval(() => {
    const { user, system } = process.cpuUsage();
    if (user + system < WORTH_IT_US) return;
    for (const flag of BUSY_FLAGS) setFlagsFromString(flag);
    clearInterval(timer);
  }, LOOK_MS);
  timer.unref();
}
