import { beforeEach, expect, it, vi } from 'vitest';

type HandOver = typeof import('../../../src/standalone/small/hand-over.ts');

let state: HandOver;
beforeEach(async () => {
  vi.resetModules();
  state = await import('../../../src/standalone/small/hand-over.ts');
});

it('lets the complete program begin while nothing has happened', () => {
  expect([state.canHandOver(), state.hasSent()]).toEqual([true, false]);
});

it('repeats requests only if they change nothing', () => {
  state.noteSent({});
  expect([state.canHandOver(), state.hasSent()]).toEqual([false, true]);
  expect(() => state.handOver('a reason')).toThrow('not available in the small runtime: a reason');
  state.noteOnlyReads();
  expect(state.canHandOver()).toBe(true);
});

it('repeats requests that the server has not read', () => {
  const [read, unread] = [{}, {}];
  state.noteSent(read);
  state.noteSent(unread);
  state.noteUnread(unread);
  expect(state.canHandOver()).toBe(false);
  state.noteUnread(read);
  expect(state.canHandOver()).toBe(true);
});

it('repeats nothing that was printed', () => {
  state.noteOnlyReads();
  state.notePrinted();
  expect(state.canHandOver()).toBe(false);
});
