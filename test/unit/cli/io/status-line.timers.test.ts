import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { statusLine } from '../../../../src/cli/io/status-line.ts';
import { fakeIo, fakeRun } from '../../../support/fakes/fake-io.ts';

const draws = (written: string): string[] =>
  written
    .split('\r')
    .slice(1)
    .map((text) => text.replace('\u001b[K', ''));

describe('statusLine', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  it('the status line is erased before data goes into a pipe, and is not drawn again', () => {
    const io = fakeIo({ tty: true });
    const onPipedData = vi.fn();
    const line = statusLine(fakeRun({ ...io, stdout: { ...io.stdout, onPipedData } }));
    line.show('before');
    onPipedData.mock.lastCall![0]();
    line.show('after');
    vi.advanceTimersByTime(1000);
    expect(draws(io.err())).toEqual(['before', '']);
  });

  it('the status line draws its first text at once, and then at most ten times a second', () => {
    const io = fakeIo({ tty: true });
    const line = statusLine(fakeRun(io));
    for (let n = 1; n <= 1000; n += 1) {
      line.show(`at ${n}`);
      vi.advanceTimersByTime(1);
    }
    expect(draws(io.err())[0]).toBe('at 1');
    expect(draws(io.err()).length).toBeLessThanOrEqual(11);
  });

  it('the status line always ends up showing the most recent text', () => {
    const io = fakeIo({ tty: true });
    const line = statusLine(fakeRun(io));
    line.show('first');
    line.show('second');
    line.show('last');
    expect(draws(io.err())).toEqual(['first']);
    vi.advanceTimersByTime(100);
    expect(draws(io.err())).toEqual(['first', 'last']);
    vi.advanceTimersByTime(10_000);
    expect(draws(io.err())).toEqual(['first', 'last']);
  });

  it('the status line is cleared for other output, and then restored', () => {
    const io = fakeIo({ tty: true });
    const line = statusLine(fakeRun(io));
    line.show('working');
    line.clear();
    expect(draws(io.err())).toEqual(['working', '']);
    line.show('still working');
    expect(draws(io.err()).at(-1)).toBe('still working');
  });

  it('clearing the status line drops a pending redraw', () => {
    const io = fakeIo({ tty: true });
    const line = statusLine(fakeRun(io));
    line.show('first');
    line.show('second');
    line.clear();
    vi.advanceTimersByTime(1000);
    expect(draws(io.err())).toEqual(['first', '']);
  });

  it("the status line never writes into the terminal's last column", () => {
    const io = fakeIo({ tty: true, columns: 10 });
    statusLine(fakeRun(io)).show('0123456789abc');
    expect(draws(io.err())).toEqual(['012345678']);
  });

  it('the status line prints nothing without a terminal', () => {
    const io = fakeIo();
    const line = statusLine(fakeRun(io));
    line.show('x');
    line.clear();
    expect(io.err()).toBe('');
  });
});
