import { array, assert, property, constantFrom, nat, record } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BboltError, openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { SnapshotError } from '../../../../src/offline/snapshot/errors.ts';
import { hashKv } from '../../../../src/offline/snapshot/read/hash-kv.ts';
import { liveKeys } from '../../../../src/offline/snapshot/read/live-keys.ts';
import { snapshotStatus } from '../../../../src/offline/snapshot/read/status.ts';
import { verifySnapshot } from '../../../../src/offline/snapshot/verify/verify.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { History } from '../../../support/offline/history.ts';

const PATH = '/db';

/** A history with compacted records, deleted keys, large values and a lease, in a file of 1 KiB pages. */
function sample(): Uint8Array {
  const history = new History();
  for (let i = 0; i < 120; i++) history.commit([[`key${i % 30}`, 'v'.repeat((i * 13) % 700), i % 9 === 0 ? 77n : 0n]]);
  for (let i = 0; i < 30; i += 4) history.commit([[`key${i}`, undefined]]);
  history.compact(60n);
  return history
    .write(PATH, { lease: { 'lease id': Buffer.from([8, 77]) }, members: { ab: Buffer.from('{}') } })
    .bytes(PATH);
}

/** Runs a reader on arbitrary bytes. Only the snapshot and bbolt modules' own errors are allowed. */
async function outcome(run: () => Promise<unknown>): Promise<string> {
  try {
    await run();
    return 'a result';
  } catch (error) {
    if (error instanceof SnapshotError || error instanceof BboltError) return error.message;
    throw error;
  }
}

async function readAll(files: MemoryFiles): Promise<void> {
  const database = openDatabase(PATH, files);
  for await (const live of liveKeys(database, { budget: 2000 })) live.read();
}

async function exercise(bytes: Uint8Array): Promise<void> {
  const files = new MemoryFiles();
  files.put(PATH, bytes);
  let reads = 0;
  files.fault = (operation) => (operation === 'read' ? void reads++ : undefined);
  const status = await outcome(() => snapshotStatus(PATH, { files }));
  const verified = await outcome(() => verifySnapshot(PATH, { files }));
  await outcome(() => hashKv(PATH, 0n, { files }));
  await outcome(() => hashKv(PATH, 100n, { files }));
  await outcome(() => readAll(files));
  // If the file can be opened, verify returns its problems instead of throwing, and it finds every problem that status
  // finds.
  if (verified !== 'a result') expect(status).toBe(verified);
  else if (status !== 'a result') expect((await verifySnapshot(PATH, { files })).isSound).toBe(false);
  expect(reads).toBeLessThan(3000);
}

const nasty = constantFrom(0x00, 0x01, 0x02, 0x08, 0x0a, 0x5f, 0x74, 0x7f, 0x80, 0xff);

describe('damaged snapshots', () => {
  it('reading a snapshot with randomly changed bytes either succeeds or throws one of our own errors', async () => {
    const whole = sample();
    const changes = array(record({ at: nat({ max: whole.length - 1 }), byte: nasty }), { minLength: 1, maxLength: 8 });
    await assert(
      property(changes, async (list) => {
        const bytes = whole.slice();
        for (const { at, byte } of list) bytes[at] = byte;
        await exercise(bytes);
      }),
      { numRuns: 300 },
    );
  });

  it('reading a snapshot with damaged key records either succeeds or throws one of our own errors', async () => {
    const whole = sample();
    const records: number[] = [];
    // A record's value begins with its key, after a 17-byte revision.
    for (let at = whole.indexOf(0x0a); at >= 0; at = whole.indexOf(0x0a, at + 1)) records.push(at);
    const changes = array(record({ which: nat({ max: records.length - 1 }), offset: nat({ max: 40 }), byte: nasty }), {
      minLength: 1,
      maxLength: 4,
    });
    await assert(
      property(changes, async (list) => {
        const bytes = whole.slice();
        for (const { which, offset, byte } of list) bytes[(records[which] ?? 0) - 17 + offset] = byte;
        await exercise(bytes);
      }),
      { numRuns: 300 },
    );
  });
});
