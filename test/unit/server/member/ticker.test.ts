// @also mutation
import { beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { MemberClock } from '../../../../src/embed/member-clock.ts';
import { Ticker } from '../../../../src/server/member/consensus/ticker.ts';

let clock: VirtualClock;
let ticks: number[];
let onTick: () => void;
let ticker: Ticker;

beforeEach(() => {
  clock = new VirtualClock();
  ticks = [];
  onTick = () => undefined;
  ticker = new Ticker(clock, 100, () => {
    ticks.push(clock.nowMs());
    onTick();
  });
});

describe('a ticker', () => {
  it('a ticker fires at fixed intervals, counted from its creation', () => {
    clock.advance(30);
    ticker.start();
    clock.advance(320);
    expect(ticks).toEqual([100, 200, 300]);
    expect(ticker.pauses).toBe(0);
  });

  it('a ticker shows a pause both before and after the overdue tick', () => {
    const paused = new MemberClock(clock);
    const other = new Ticker(paused, 100, () => undefined);
    other.start();
    paused.pause();
    clock.advance(300);
    paused.resume();
    expect([other.isOverdue, other.pauses]).toEqual([true, 0]);
    clock.advance(1_000);
    expect([other.isOverdue, other.pauses]).toEqual([false, 1]);
  });

  it('a ticker does not count a jump of a virtual clock as a pause', () => {
    ticker.start();
    clock.skip(60_000);
    expect(ticker.isOverdue).toBe(false);
    clock.advance(100);
    expect([ticker.pauses, ticks.length]).toEqual([0, 1]);
  });

  it.each([
    { takes: 40, next: 200 },
    { takes: 100, next: 200 },
    // Missed ticks are not repeated.
    { takes: 350, next: 450 },
  ])('after a tick that takes $takes ms, the ticker shortens the wait for the next tick', ({ takes, next }) => {
    ticker.start();
    onTick = () => {
      onTick = () => undefined;
      clock.advance(takes);
    };
    clock.advance(100);
    clock.advance(next - clock.nowMs());
    expect(ticks).toEqual([100, next]);
  });

  it('a stopped ticker does not fire, even if it was stopped from within a tick', () => {
    ticker.start();
    clock.advance(99);
    ticker.stop();
    clock.advance(1_000);
    expect(ticks).toEqual([]);

    const other = new Ticker(clock, 100, () => {
      ticks.push(clock.nowMs());
      other.stop();
    });
    other.start();
    clock.advance(1_000);
    expect(ticks).toHaveLength(1);
  });
});
