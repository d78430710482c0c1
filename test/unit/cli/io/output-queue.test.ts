import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ATOMIC_WRITE_BYTES } from '../../../../src/cli/io/io.ts';
import { OutputQueue } from '../../../../src/cli/io/output-queue.ts';
import { printTo } from '../../../../src/cli/printers/sink.ts';
import { Backlog, BacklogSpace } from '../../../../src/operations/backlog/backlog.ts';
import { MadeUpMachine } from '../../../support/fakes/temporary-space.ts';

/** A queue whose reader is always behind. */
function slowQueue(space = new BacklogSpace()) {
  const writes: string[] = [];
  const failures: unknown[] = [];
  const write = async (bytes: Uint8Array) => (writes.push(Buffer.from(bytes).toString()), bytes.length);
  const sink = { atomicBytes: ATOMIC_WRITE_BYTES, tryWrite: () => 0, write };
  return { queue: new OutputQueue(sink, new Backlog(space), (error) => failures.push(error)), writes, failures };
}

it('every record that fits an atomic write goes out in such a write, whatever its neighbours are', async () => {
  const size = fc.oneof({ arbitrary: fc.nat(4090), weight: 9 }, { arbitrary: fc.nat(70_000), weight: 1 });
  const property = fc.property(fc.array(fc.tuple(size, fc.boolean()), { size: 'large' }), async (sizes) => {
    const { queue, writes } = slowQueue();
    const records = sizes.map(([bytes]) => `<${'v'.repeat(bytes)}>`);
    printTo({ write: (chunk) => queue.write(Buffer.from(chunk)) })((sink) => {
      for (const [bytes, isText] of sizes) {
        sink.text('<');
        if (isText) sink.text('v'.repeat(bytes));
        else sink.bytes(Buffer.alloc(bytes, 'v'));
        sink.text('>');
        sink.endRecord();
      }
    });
    await queue.drained();
    const isSmall = ({ length }: string) => length <= ATOMIC_WRITE_BYTES;
    const whole = writes.filter(isSmall).flatMap((text) => text.match(/<v*>/g) ?? []);
    expect([writes.join('') === records.join(''), whole.length]).toEqual([true, records.filter(isSmall).length]);
  });
  await fc.assert(property, { numRuns: 30 });
});

it('small records that wait are joined', async () => {
  const { queue, writes } = slowQueue();
  for (let count = 0; count < 9; count++) queue.write(Buffer.alloc(1000));
  await queue.drained();
  expect(writes.map(({ length }) => length)).toEqual([1000, 4000, 4000]);
});

it('a queue that cannot read its temporary file reports that, and ends', async () => {
  const machine = new MadeUpMachine();
  const limits = { blockBytes: 10, spoolBytes: 100, memoryBytes: 0, diskBytes: 100, maxMemoryBytes: 100 };
  const { queue, failures } = slowQueue(new BacklogSpace(machine.space, limits));
  machine.disk.fault = (operation) => (operation === 'read' ? 'EIO' : undefined);
  for (let count = 0; count < 3; count++) queue.write(Buffer.alloc(10));
  await queue.drained();
  expect([failures.map(String), machine.open.size]).toEqual([[expect.stringContaining('cannot read a temporary')], 0]);
});
