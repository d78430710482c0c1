import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { scanProgress, withLongWork } from '../../../../src/cli/io/long-work.ts';
import { fakeIo, fakeRun } from '../../../support/fakes/fake-io.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Lets time pass, and returns what is left on the line. */
function lineAfter(io: ReturnType<typeof fakeIo>, ms: number): string {
  vi.advanceTimersByTime(ms);
  return io.err().split('\r').at(-1)!.replace('\u001b[K', '');
}

it('long work shows its activity whenever no bar moves, but not during a prompt or after its end', async () => {
  const io = fakeIo({ tty: true });
  await withLongWork(fakeRun(io), 'planning', async (progress) => {
    expect(lineAfter(io, 400)).toBe('');
    expect(lineAfter(io, 600)).toBe('planning (1 s)');
    progress.bar('leases').update(1, 4);
    expect(lineAfter(io, 500)).toMatch(/^leases .* 25% of 4$/);
    expect(lineAfter(io, 500)).toBe('planning (2 s)');
    await progress.hiddenDuring(async () => expect(lineAfter(io, 5000)).toBe(''));
    expect(lineAfter(io, 1000)).toBe('planning (8 s)');
  });
  expect(lineAfter(io, 5000)).toBe('');
});

it.each([
  ['a pipe', { tty: false }],
  ["a terminal without a shell, for one of Go's command lines", { tty: true }],
])('long work writes nothing to %s', async (_what, options) => {
  const io = fakeIo(options);
  await withLongWork(
    { ...fakeRun({ ...io, isShellJob: () => false }), isGoLine: true },
    'planning',
    async (progress) => {
      progress.bar('leases').update(1, 4);
      vi.advanceTimersByTime(5000);
    },
  );
  expect(io.err()).toBe('');
});

it('only a long scan shows a bar, which is erased before the keys are printed', () => {
  const io = fakeIo({ tty: true });
  const onProgress = scanProgress(fakeRun(io));
  onProgress(1, 4);
  expect(lineAfter(io, 1000)).toBe('');
  onProgress(2, 4);
  expect(lineAfter(io, 0)).toContain('50%');
  onProgress(4, 4);
  expect(lineAfter(io, 1000)).toBe('');
});
