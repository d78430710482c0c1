import { array, assert, property, constantFrom, nat, record } from 'fast-check';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { BboltError, Checker, openDatabase, updateFile } from '../../../../src/storage/bbolt/index.ts';
import {
  hashKv,
  liveKeys,
  restore,
  SnapshotError,
  snapshotStatus,
  verifySnapshot,
} from '../../../../src/offline/snapshot/index.ts';
import { EMPTY_SNAPSHOT, readLog, readSnapFile, repairLog, WalError } from '../../../../src/storage/wal/index.ts';
import { byDepth } from '../../../support/depth.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { saveSnapshot, startSource } from './source-cluster.ts';

/** Multiplies the number of damaged files. */
const FACTOR = byDepth({ full: 1, soak: 20 });
const TIMEOUT_MS = 180_000 * FACTOR;
/** Reading an intact file takes a few hundred reads. This limit catches endless loops on a damaged file. */
const MOST_READS = 20_000;

/** Counts how runs on damaged files ended. Anything other than a result or one of our own errors fails the test. */
class Outcomes {
  readonly #counts = new Map<string, number>();

  async of(run: () => unknown): Promise<void> {
    const end = await ending(run);
    this.#counts.set(end, (this.#counts.get(end) ?? 0) + 1);
  }

  toString(): string {
    return [...this.#counts].map(([end, count]) => `${count} x ${end}`).join(', ');
  }
}

async function ending(run: () => unknown): Promise<string> {
  try {
    await run();
    return 'a result';
  } catch (error) {
    if (!(error instanceof BboltError || error instanceof SnapshotError || error instanceof WalError)) throw error;
    // An integrity check lists the first ten errors.
    expect(error.message.length, error.message).toBeLessThan(1500);
    return error.name;
  }
}

const nasty = constantFrom(0x00, 0x01, 0x02, 0x04, 0x0a, 0x10, 0x7f, 0x80, 0xff);

/** Generates damage: either some changed bytes, or a truncation. */
const damages = (length: number) =>
  record({
    changes: array(record({ at: nat({ max: length - 1 }), byte: nasty }), { minLength: 1, maxLength: 6 }),
    /** Damage to the first pages exposes the most bugs, so half of the changes go there. */
    first: nat({ max: 1 }),
    cut: constantFrom(0, 0, 0, 0, 1, 100, 4096, 30_000),
  });

function damaged(whole: Uint8Array, damage: { changes: { at: number; byte: number }[]; first: number; cut: number }) {
  const bytes = Uint8Array.from(whole.subarray(0, whole.length - damage.cut));
  for (const { at, byte } of damage.changes) bytes[(damage.first ? at % 65_536 : at) % bytes.length] = byte;
  return bytes;
}

/** Files in memory, and how often they were read. */
function filesWith(path: string, bytes: Uint8Array): { files: MemoryFiles; reads: () => number } {
  const files = new MemoryFiles();
  files.put(path, bytes);
  let reads = 0;
  files.fault = (operation) => (operation === 'read' ? void reads++ : undefined);
  return { files, reads: () => reads };
}

describeEtcd('damaged files of etcd', (release) => {
  let snapshot: Uint8Array;
  let log: { readonly name: string; readonly bytes: Uint8Array };
  let snapFile: Uint8Array;

  beforeAll(async () => {
    const source = await startSource(release, ['--snapshot-count=100']);
    try {
      snapshot = await readFile(await saveSnapshot(source));
      const directory = join(source.members[0]!.dataDirectory, 'member/wal');
      const [name = ''] = (await readdir(directory)).filter((each) => each.endsWith('.wal'));
      const whole = await readFile(join(directory, name));
      log = { name, bytes: whole.subarray(0, whole.findLastIndex((byte) => byte !== 0) + 4096) };
      const snaps = join(source.members[0]!.dataDirectory, 'member/snap');
      const [snap = ''] = (await readdir(snaps)).filter((each) => each.endsWith('.snap'));
      snapFile = await readFile(join(snaps, snap));
    } finally {
      await source.stop();
    }
  }, TIMEOUT_MS);

  it(
    'every reader of a damaged snapshot returns a result or throws one of our own errors',
    async () => {
      const outcomes = new Outcomes();
      const runs = 150 * FACTOR;
      await assert(
        property(damages(snapshot.length), async (damage) => {
          const { files, reads } = filesWith('/db', damaged(snapshot, damage));
          await outcomes.of(() => snapshotStatus('/db', { files }));
          await outcomes.of(() => verifySnapshot('/db', { files }));
          await outcomes.of(() => hashKv('/db', 0n, { files }));
          await outcomes.of(async () => {
            for await (const live of liveKeys(openDatabase('/db', files), { budget: 100_000 })) live.read();
          });
          await outcomes.of(() =>
            updateFile('/db', (root) => root.bucketOrCreate('key').put('k', Buffer.from('v')), files),
          );
          expect(reads()).toBeLessThan(MOST_READS);
        }),
        { numRuns: runs },
      );
      console.log(`snapshot of etcd ${release.version} damaged ${runs} times, 5 readers each: ${outcomes.toString()}`);
    },
    TIMEOUT_MS,
  );

  it(
    'a damaged snapshot without a digest is restored completely or not at all',
    async () => {
      const outcomes = new Outcomes();
      const runs = 60 * FACTOR;
      const bare = snapshot.subarray(0, -32);
      await assert(
        property(damages(bare.length), async (damage) => {
          const { files } = filesWith('/snap.db', damaged(bare, damage));
          const peers = {
            initialCluster: 'a=http://localhost:2380',
            initialAdvertisePeerUrls: ['http://localhost:2380'],
          };
          const options = { source: '/snap.db', dataDir: '/data', name: 'a', initialClusterToken: 'x', ...peers };
          await outcomes.of(async () => {
            try {
              await restore({ ...options, skipHashCheck: true, files });
            } catch (error) {
              expect(files.list('/')).toEqual(['snap.db']);
              throw error;
            }
            const checker = new Checker(openDatabase('/data/member/snap/db', files));
            for (const steps = checker.run(); !steps.next().done;);
            expect(checker.problems.count).toBe(0);
          });
        }),
        { numRuns: runs },
      );
      console.log(`snapshot of etcd ${release.version} damaged and restored ${runs} times: ${outcomes.toString()}`);
    },
    TIMEOUT_MS,
  );

  it(
    'reading a damaged WAL or .snap file returns entries or throws one of our own errors',
    async () => {
      const outcomes = new Outcomes();
      const runs = 500 * FACTOR;
      let repaired = 0;
      await assert(
        property(damages(log.bytes.length), async (damage) => {
          const bytes = damaged(log.bytes, damage);
          const { files, reads } = filesWith(`/wal/${log.name}`, bytes);
          files.put('/snap/a.snap', damaged(snapFile, { ...damage, cut: Math.min(damage.cut, 1000) }));
          await outcomes.of(() => readLog(files, '/wal', EMPTY_SNAPSHOT));
          await outcomes.of(() => readSnapFile(files, '/snap/a.snap'));
          const before = repaired;
          await outcomes.of(() => repairLog(files, '/wal') && repaired++);
          // A log that was reported as repaired must be readable, so no error is accepted here.
          if (repaired > before) expect(readLog(files, '/wal', EMPTY_SNAPSHOT).tornTail).toBeUndefined();
          expect(reads()).toBeLessThan(MOST_READS);
        }),
        { numRuns: runs },
      );
      expect(repaired).toBeGreaterThan(0);
      console.log(`log of etcd ${release.version} damaged ${runs} times, 3 readers each: ${outcomes.toString()}`);
    },
    TIMEOUT_MS,
  );
});
