import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { batchOf } from '../../../../src/cli/commands/watch/replicated.ts';
import { deleteEvent } from '../../../../src/client/watch/replica.ts';
import { Backlog, BacklogSpace } from '../../../../src/operations/backlog/backlog.ts';
import { receiveAhead } from '../../../../src/operations/backlog/receive-ahead.ts';
import { textOf } from '../../../support/advice.ts';
import { withRoom } from '../../../support/fakes/temporary-space.ts';

const limits = { blockBytes: 100, spoolBytes: 300, memoryBytes: 200, diskBytes: 5000, maxMemoryBytes: 1000 };

function spaceWith(roomBytes = 1e9) {
  const machine = withRoom(roomBytes);
  const fileBytes = () => machine.fileBytes();
  return { space: new BacklogSpace(machine.space, limits), open: machine.open, fileBytes, machine };
}

it('a backlog returns any records in order, and frees all its space when it is cleared', async () => {
  const steps = fc.array(fc.option(fc.nat(400), { freq: 3 }), { size: 'large' });
  const property = fc.property(steps, (sizes) => {
    const { space, open } = spaceWith();
    const backlog = new Backlog(space);
    const expected: string[] = [];
    for (const [at, size] of sizes.entries()) {
      if (size === null) expect(backlog.shift()?.toString()).toBe(expected.shift());
      else backlog.push(Buffer.from(expected[expected.push(''.padEnd(size, `${at},`)) - 1]!));
    }
    backlog.clear();
    expect([backlog.shift(), space.memoryBytes, space.diskBytes, open.size]).toEqual([undefined, 0, 0, 0]);
  });
  await fc.assert(property, { numRuns: 40 });
});

it('the files of a backlog do not grow while its consumer stays behind by the same amount', () => {
  const { space, fileBytes } = spaceWith();
  const backlog = new Backlog(space);
  for (let at = 0; at < 500; at++) {
    backlog.push(Buffer.alloc(96));
    if (at >= 20) backlog.shift();
  }
  expect(fileBytes()).toBeGreaterThan(1000);
  expect(fileBytes()).toBeLessThanOrEqual(2000 + limits.spoolBytes);
  backlog.clear();
});

it.each([
  ['its limit on a large disk', 1e9, 5000],
  ['a quarter of a small disk', 8000, 2000],
  ['only memory if the disk has no room', 0, 0],
])('a backlog is full when it has used %s', (_, roomBytes, diskBytes) => {
  const { space, fileBytes } = spaceWith(roomBytes);
  const backlog = new Backlog(space);
  while (!backlog.isFull && backlog.bytes < 20_000) backlog.push(Buffer.alloc(96));
  expect([fileBytes(), backlog.bytes]).toEqual([diskBytes, diskBytes + limits.maxMemoryBytes]);
  expect(new Backlog(space).isFull).toBe(false);
  backlog.clear();
});

it('a backlog without a disk is full early if the free memory is short', () => {
  const { space, machine } = spaceWith(0);
  machine.memory.freeBytes = 350;
  const backlog = new Backlog(space);
  while (!backlog.isFull) backlog.push(Buffer.alloc(96));
  expect(backlog.bytes).toBe(400);
});

it('a watch is received ahead up to the limit, warns once, and yields all updates before its error', async () => {
  const updates = Array.from({ length: 1000 }, (_, at) => ({
    ...batchOf(undefined, [deleteEvent(Uint8Array.of(1), BigInt(at))]),
    isProgressNotify: at % 7 === 0,
  }));
  let received = 0;
  function* source() {
    while (received < updates.length) yield updates[received++]!;
    throw new Error('the end');
  }
  const warnings: string[] = [];
  const ahead = receiveAhead(source(), spaceWith().space, ({ text }) => warnings.push(textOf(text)));
  const seen = [(await ahead.next()).value!];
  await nextTurn();
  expect(received).toBeGreaterThan(300);
  expect(received).toBeLessThan(600);
  await expect(async () => {
    for await (const update of ahead) seen.push(await nextTurn(update));
  }).rejects.toThrow('the end');
  expect(seen.map(({ events, isProgressNotify }) => [events[0]?.kv?.mod_revision, isProgressNotify])).toEqual(
    updates.map(({ isProgressNotify }, at) => [BigInt(at), isProgressNotify]),
  );
  expect(warnings).toEqual([expect.stringMatching(/^the backlog has reached its limit/)]);
});
