import { beforeEach, describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../src/base/virtual-clock.ts';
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
    expect(ticker.sinceLastMs).toBe(50);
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
