/** The path of a test file says when it runs, and which process it gets. */

export type Tier = 'quick' | 'gate' | 'nightly';

/**
 * The name decides, as in `put.gate.test.ts`. A file whose name has no tier is quick in test/unit, and nightly elsewhere.
 * @param file the path in the repository
 */
export function tierOf(file: string): Tier {
  if (file.endsWith('.quick.test.ts')) return 'quick';
  if (file.endsWith('.gate.test.ts')) return 'gate';
  if (file.endsWith('.nightly.test.ts')) return 'nightly';
  return file.startsWith('test/unit/') ? 'quick' : 'nightly';
}

/**
 * Which worker a unit test gets. The mark stands before the tier, if the name has both.
 *
 * - `*.isolated.test.ts` replaces or measures what belongs to the whole process, and so has a process of its own.
 * - `*.timers.test.ts` fakes timers. It shares a worker only with other such files, and must open no real connection,
 *   because a socket that is still closing would start the fake timers of the next file.
 */
export function workerOf(file: string): 'isolated' | 'timers' | 'shared' {
  if (/\.isolated(\.\w+)?\.test\.ts$/.test(file)) return 'isolated';
  return /\.timers(\.\w+)?\.test\.ts$/.test(file) ? 'timers' : 'shared';
}
