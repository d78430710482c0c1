// @also mutation
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { AppendWindow } from '../../../../src/server/member/consensus/append-window.ts';
import { message } from '../../../../src/server/raft/index.ts';

const entry = { term: 1n, type: 'EntryNormal', data: new Uint8Array(1) } as const;

function world() {
  const clock = new VirtualClock();
  const limits: number[] = [];
  const window = new AppendWindow(clock, (messages) => void limits.push(messages));
  let index = 0n;
  const commit = (durationMs: number): void => {
    window.sent(message('MsgApp', { index, entries: [{ ...entry, index: index + 1n }] }));
    index += 1n;
    clock.advance(durationMs);
    window.committed(index);
  };
  const commits = (durationMs: number, count: number): void => {
    for (let i = 0; i < count; i++) commit(durationMs);
  };
  return { limits, window, clock, commit, commits };
}

describe('the number of appends under way', () => {
  it('the leader starts with one append message in flight at a time, and keeps that limit while commits are fast', () => {
    const { limits, commits } = world();
    commits(1, 100);
    expect(new Set(limits)).toEqual(new Set([1]));
  });

  it("the leader raises its limit of appends in flight to etcd's 512 if all commits are slow, as on a distant network", () => {
    const { limits, commits } = world();
    commits(20, 40);
    expect(limits).toEqual([1, 512]);
  });

  it('the leader keeps only one append in flight if at least some commits are fast, as on a busy machine', () => {
    const { limits, commit, commits } = world();
    commits(20, 20);
    commit(1);
    commits(20, 11);
    expect(limits).toEqual([1, 1]);
  });

  it('the limit of appends in flight returns to one when the network becomes fast again', () => {
    const { limits, commits } = world();
    commits(20, 32);
    commits(1, 32);
    expect(limits).toEqual([1, 512, 1]);
  });

  it('proposals do not wait for an append of an earlier leadership, which may never be committed', () => {
    const { window } = world();
    window.sent(message('MsgApp', { index: 0n, entries: [{ ...entry, index: 1n }] }));
    expect(window.isFull(0n)).toBe(true);
    window.reset();
    expect(window.isFull(0n)).toBe(false);
  });
});

it.each([
  { commitMs: 1, isFull: true },
  { commitMs: 20, isFull: false },
])('proposals wait for the previous commit only if commits are fast: $commitMs ms', ({ commitMs, isFull }) => {
  const { window, commits } = world();
  commits(commitMs, 32);
  window.sent(message('MsgApp', { index: 32n, entries: [{ ...entry, index: 33n }] }));
  expect([window.isFull(32n), window.isFull(33n)]).toEqual([isFull, false]);
});
