/** Pseudo-random damage to a data directory, reproducible from a seed. */
import { type Database, openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import type { Random } from '../../../support/random.ts';
import { DB, FREE_LOG_BYTES, type History, type Tree, WAL } from './history.ts';

export const PAGE = 4096;

/** Changes the copy of a file. Returns its new content; undefined removes it. */
type Damage = (bytes: Buffer, random: Random, history: History) => Buffer | undefined;

const allPages = (bytes: Buffer): number[] => Array.from({ length: Math.floor(bytes.length / PAGE) }, (_, id) => id);
const pagesOfType = (bytes: Buffer, flags: number): number[] =>
  allPages(bytes).filter((id) => bytes.readUInt32LE(id * PAGE) === id && bytes.readUInt16LE(id * PAGE + 8) === flags);

function destroy(select: (bytes: Buffer, random: Random) => number[]): Damage {
  return (bytes, random) => {
    for (const id of select(bytes, random)) {
      const isZeroed = random.below(2) === 0;
      for (let at = id * PAGE; at < (id + 1) * PAGE; at++) bytes[at] = isZeroed ? 0 : random.below(256);
    }
    return bytes;
  };
}

function flip(bytes: Buffer, random: Random, at: number): Buffer {
  bytes[at]! ^= 1 << random.below(8);
  return bytes;
}

const newerMetaAt = (bytes: Buffer): number => (bytes.readUInt32LE(64) > bytes.readUInt32LE(PAGE + 64) ? 0 : PAGE);
const rootOf = (bytes: Buffer): number => bytes.readUInt32LE(newerMetaAt(bytes) + 32);

const databaseOf = (bytes: Buffer): Database => {
  const files = new MemoryFiles();
  files.put('/db', bytes);
  return openDatabase('/db', files);
};

const currentLeaves = (bytes: Buffer): number[] =>
  Array.from(databaseOf(bytes).bucket('key')!.leaves(), ({ id }) => id);

function keyRootOf(bytes: Buffer): number {
  const top = rootOf(bytes) * PAGE;
  for (let element = top + 16; ; element += 16) {
    const key = element + bytes.readUInt32LE(element + 4);
    const end = key + bytes.readUInt32LE(element + 8);
    if (bytes.toString('latin1', key, end) === 'key') return bytes.readUInt32LE(end);
  }
}

/** The current records that were written since the log began. Keys are in base64. */
const recordsInLog = ({ model, firstRevision }: History) =>
  Object.entries(model.keys)
    .map(([key, record]) => {
      const [revision = '', , , , value = ''] = record.split(' ');
      return { key, revision: BigInt(revision), value: Buffer.from(value, 'base64') };
    })
    .filter(({ revision }) => revision > firstRevision);

export const firstInLog = (history: History) =>
  recordsInLog(history).reduce((a, b) => (b.revision < a.revision ? b : a));

/** Changes one byte in each copy of a value. */
export function changeValue(bytes: Buffer, value: Buffer, offset: number): Buffer {
  for (let at = bytes.indexOf(value); at >= 0; at = bytes.indexOf(value, at + 1)) bytes[at + offset] = 0x58;
  return bytes;
}

export const DATABASE_DAMAGES = {
  none: (bytes) => bytes,
  'one meta page': destroy((_, random) => [random.below(2)]),
  'both meta pages': destroy(() => [0, 1]),
  'root page': destroy((bytes) => [rootOf(bytes)]),
  'branch pages': destroy((bytes) => pagesOfType(bytes, 1)),
  'leaf page': destroy((bytes, random) => [random.pick(pagesOfType(bytes, 2))]),
  'overflow page': destroy((bytes, random) => [
    random.pick(pagesOfType(bytes, 2).filter((id) => bytes.readUInt32LE(id * PAGE + 12) > 0)) + 1,
  ]),
  'random pages': destroy((bytes, random) => allPages(bytes).filter(() => random.below(15) === 0)),
  'bit anywhere': (bytes, random) => flip(bytes, random, random.below(bytes.length)),
  'bit in a page header': (bytes, random) =>
    flip(bytes, random, random.pick(pagesOfType(bytes, 1 + random.below(2))) * PAGE + random.below(64)),
  'bit in the root page': (bytes, random) => flip(bytes, random, rootOf(bytes) * PAGE + random.below(1500)),
  cut: (bytes, random) => bytes.subarray(0, Math.floor(bytes.length * (0.5 + random.next() / 2))),
  stale: (bytes, _, { staleDatabase, kind }) => (kind === 'plain' ? staleDatabase : bytes),
  // A copy reads the start of the file first, and the rest after further commits.
  'torn copy'(bytes, random, { copies }) {
    const earlier = random.pick(copies);
    const length = PAGE * (2 + random.below(random.pick([1, 10, bytes.length / PAGE - 2])));
    return Buffer.concat([earlier.subarray(0, length), bytes.subarray(Math.min(length, earlier.length))]);
  },
  'reused root of the keys'(bytes, random) {
    const root = keyRootOf(bytes);
    const leaf = random.pick(currentLeaves(bytes).filter((id) => bytes.readUInt32LE(id * PAGE + 12) === 0));
    bytes.copy(bytes, root * PAGE + 8, leaf * PAGE + 8, (leaf + 1) * PAGE);
    return bytes;
  },
  // Skip the first record. No older record proves that it comes from the log, so salvage can only report it. A separate
  // test covers that.
  'changed values'(bytes, random, history) {
    const inLog = recordsInLog(history);
    const first = firstInLog(history);
    for (let count = 0; count < 3; count++) {
      const { key, value } = random.pick(inLog);
      const offset = random.below(value.length);
      if (value.length >= 8 && key !== first.key) changeValue(bytes, value, offset);
    }
    return bytes;
  },
  missing: () => undefined,
} satisfies Record<string, Damage>;

export const destroyFreelist = destroy((bytes) => pagesOfType(bytes, 0x10));

const used = (log: Buffer): number => log.length - FREE_LOG_BYTES;

/** The offset of the last record that starts before `limit`. */
export function recordBefore(log: Buffer, limit: number): number {
  let at = 0;
  for (let next = 0; next < limit; next += 8 + Math.ceil(log.readUInt32LE(next) / 8) * 8) at = next;
  return at;
}

export const LOG_DAMAGES = {
  none: (bytes) => bytes,
  missing: () => undefined,
  torn(bytes, random) {
    // Zeros from the start of a record on are the normal end of a log, so this keeps the record's length.
    return bytes.fill(0, recordBefore(bytes, used(bytes) - 100 - random.below(20_000)) + 8);
  },
  cut: (bytes, random) => bytes.subarray(0, random.below(used(bytes))),
  bit: (bytes, random) => flip(bytes, random, random.below(used(bytes))),
  'early sector': (bytes, random) => bytes.fill(0, 1024, 1024 + 512 * (1 + random.below(20))),
} satisfies Record<string, Damage>;

export function damaged(history: History, random: Random, database: Damage, log: Damage): Tree {
  const tree = new Map(history.tree);
  for (const [path, damage] of [
    [DB, database],
    [WAL, log],
  ] as const) {
    const bytes = damage(Buffer.from(tree.get(path)!), random, history);
    if (bytes) tree.set(path, bytes);
    else tree.delete(path);
  }
  return tree;
}

/** Leaves a valid root page without buckets, as in a copy during which etcd reused that page. */
export const emptyRoot: Damage = (bytes) => {
  const countAt = 10;
  bytes.writeUInt16LE(0, rootOf(bytes) * PAGE + countAt);
  return bytes;
};

export function destroyNewerMeta(bytes: Buffer): void {
  const at = newerMetaAt(bytes);
  bytes.fill(0, at, at + PAGE);
}
