import { describe, expect, it } from 'vitest';
import { secondsSince, systemClock } from '../../../../src/base/index.ts';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';

describe('a virtual clock', () => {
  it('a virtual clock does not move until it is advanced', () => {
    const clock = new VirtualClock(1_000);
    expect([clock.nowMs(), clock.wallMs()]).toEqual([0, 1_000]);
    clock.advance(250);
    expect([clock.nowMs(), clock.wallMs()]).toEqual([250, 1_250]);
  });

  it('secondsSince returns the elapsed time in seconds', () => {
    const clock = new VirtualClock();
    clock.advance(40);
    const sinceMs = clock.nowMs();
    expect(secondsSince(clock, sinceMs)).toBe(0);
    clock.advance(1_250);
    expect(secondsSince(clock, sinceMs)).toBe(1.25);
  });

  it('a virtual clock fires each timer at its due time, and simultaneous timers in the order of their creation', () => {
    const clock = new VirtualClock();
    const fired: string[] = [];
    const note = (name: string) => (): void => void fired.push(`${name}@${clock.nowMs()}`);
    clock.after(20, note('b'));
    clock.after(10, note('a'));
    clock.after(20, note('c'));
    clock.after(31, note('late'));
    clock.advance(30);
    expect(fired).toEqual(['a@10', 'b@20', 'c@20']);
    clock.advance(1);
    expect(fired.at(-1)).toBe('late@31');
  });

  it('a virtual clock fires timers that are set while it advances, but not cancelled timers', () => {
    const clock = new VirtualClock();
    const fired: number[] = [];
    const again = (): void => {
      fired.push(clock.nowMs());
      clock.after(10, again);
    };
    clock.after(10, again);
    const cancel = clock.after(15, () => fired.push(-1));
    cancel();
    clock.advance(35);
    expect(fired).toEqual([10, 20, 30]);
  });

  it('a virtual clock can skip idle runs of a periodic timer without shifting its schedule, and still fires all other timers', () => {
    const clock = new VirtualClock();
    const fired: number[] = [];
    const skipped: number[] = [];
    const next: { ms?: number } = {};
    const repetition = { everyMs: 10, nextMs: () => next.ms, skipped: (ms: number) => void skipped.push(ms) };
    const again = (): void => {
      fired.push(clock.nowMs());
      clock.after(10, again, repetition);
    };
    clock.after(10, again, repetition);
    clock.after(500, () => fired.push(-1));
    clock.advance(13);
    // A periodic timer that has not run since the last event may still have work to do.
    expect([clock.idleUntilMs(9), clock.idleUntilMs(10)]).toEqual([20, 500]);
    next.ms = 300;
    expect(clock.idleUntilMs(10)).toBe(300);
    clock.skip(200);
    expect([clock.nowMs(), clock.nextDueMs(), skipped]).toEqual([213, 220, [200]]);
    clock.advance(10);
    expect(fired).toEqual([10, 220]);
  });

  it('a virtual clock fires a timer marked canWait only at the end of an advance', () => {
    const clock = new VirtualClock();
    const fired: string[] = [];
    clock.after(10, () => fired.push(`waits ${clock.nowMs()}`), { everyMs: 10, canWait: true });
    clock.after(20, () => fired.push(`due ${clock.nowMs()}`));
    expect([clock.nextDueMs(), clock.idleUntilMs(0)]).toEqual([20, 20]);
    clock.advance(30, true);
    clock.advance(5);
    expect([fired, clock.nowMs()]).toEqual([['due 20', 'waits 30'], 35]);
  });
});

describe('the system clock', () => {
  it("the system clock calls a timer's callback once, unless the timer is cancelled", async () => {
    const fired: string[] = [];
    const cancel = systemClock.after(0, () => fired.push('cancelled'));
    cancel();
    await new Promise<void>((resolve) => {
      const keepAlive = setInterval(() => {}, 1_000);
      systemClock.after(1, () => {
        fired.push('kept');
        clearInterval(keepAlive);
        resolve();
      });
    });
    expect(fired).toEqual(['kept']);
    expect(systemClock.wallMs()).toBeGreaterThan(1.6e12);
  });
});
