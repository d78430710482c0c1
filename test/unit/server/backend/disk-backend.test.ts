import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readDatabase } from '../../../../src/server/backend/image.ts';
import { DiskBackend, type DiskBackendOptions, type LogPosition } from '../../../../src/server/backend/index.ts';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { utf8 } from '../../../support/bytes.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

const PATH = '/snap/db';

let clock: VirtualClock;
let files: MemoryFiles;
let locks: string[];
let failures: string[];
let backend: DiskBackend;

const positionOf = (records: Iterable<readonly [Uint8Array, Uint8Array]>): LogPosition => {
  for (const [key, value] of records) {
    if (Buffer.from(key).toString() === 'at') return { index: BigInt(Buffer.from(value).toString()), term: 1n };
  }
  return { index: 0n, term: 0n };
};

function open(on = files): DiskBackend {
  const options: DiskBackendOptions = {
    files: on,
    clock,
    lock: (path) => {
      locks.push(`lock ${path.replace(/[0-9a-f]{10}$/, '*')}`);
      return () => locks.push(`unlock ${path.replace(/[0-9a-f]{10}$/, '*')}`);
    },
    positionRecords: ({ index }) => [[utf8('at'), utf8(String(index))]],
    failed: (error) => failures.push(String(error)),
  };
  return new DiskBackend(PATH, (buckets) => positionOf(buckets.records('meta')), options);
}

/** Advances the clock and waits for the work that this triggers. */
async function pass(ms: number): Promise<void> {
  clock.advance(ms);
  await new Promise((resolve) => setImmediate(resolve));
}

/** Blocks each of the backend's syncs until the test releases it, in order. */
function holdSyncs(): (() => void)[] {
  const held: (() => void)[] = [];
  const open = files.open.bind(files);
  files.open = (path, mode) => {
    const file = open(path, mode);
    const sync = file.fdatasyncAsync.bind(file);
    file.fdatasyncAsync = async () => {
      await new Promise<void>((resolve) => held.push(resolve));
      return sync();
    };
    return file;
  };
  return held;
}

const putAt = (index: number, key: string, value = '1'): void => {
  backend.put('key', utf8(key), utf8(value));
  backend.applied({ index: BigInt(index), term: 1n });
};

/** Returns the file's content: the log position and the keys of a bucket. */
function found(on = files): string {
  const reader = readDatabase(on.open(PATH, 'read'));
  const keys = [...reader.records('key')].map(([key, value]) =>
    [key, value].map((part) => Buffer.from(part).toString()).join('='),
  );
  return `${positionOf(reader.records('meta')).index}: ${keys.join(' ')}`;
}

beforeEach(() => {
  clock = new VirtualClock();
  files = new MemoryFiles();
  files.makeDirectories('/snap');
  files.syncDirectory('/');
  [locks, failures] = [[], []];
  DiskBackend.create(files, PATH);
  backend = open();
});

afterEach(() => backend.abandon());

describe('[inv 44] a database on disk', () => {
  it('the backend commits changes together with their log position after a delay', async () => {
    backend.put('key', utf8('a'), utf8('1'));
    backend.applied({ index: 7n, term: 1n });
    await pass(99);
    expect(found()).toBe('0: ');
    await pass(1);
    expect(found()).toBe('7: a=1');
    expect(backend.position).toEqual({ index: 7n, term: 1n });
  });

  it('the backend commits the applied log index even if the entries changed no data', async () => {
    backend.applied({ index: 9n, term: 1n });
    await pass(100);
    expect(found()).toBe('9: ');
  });

  it('when many changes are pending, the backend commits after the current log entry instead of waiting for its timer', async () => {
    for (let i = 0; i < 10_000; i++) backend.put('key', utf8(String(i).padStart(5, '0')), utf8('x'));
    expect(found()).toBe('0: ');
    backend.applied({ index: 3n, term: 1n });
    await pass(0);
    expect(found()).toContain('3: 00000=x');
  });

  it('the backend stores the last of several changes to a key', async () => {
    backend.put('key', utf8('a'), utf8('1'));
    backend.put('key', utf8('b'), utf8('1'));
    backend.delete('key', utf8('a'));
    backend.put('key', utf8('b'), utf8('2'));
    backend.delete('key', utf8('never there'));
    backend.applied({ index: 1n, term: 1n });
    await backend.commit();
    expect(found()).toBe('1: b=2');
  });

  it('after a power failure at any point, the database contains no partly applied log entry', async () => {
    const states = ['0: ', ...[1, 2, 3, 4].map((n) => `${n}: a=${n} b=${n}`)];
    const from = files.calls.length;
    const total = 60;
    for (let at = 0; at < total; at += 3) {
      const trial = new MemoryFiles();
      trial.makeDirectories('/snap');
      trial.syncDirectory('/');
      DiskBackend.create(trial, PATH);
      const tried = open(trial);
      const start = trial.calls.length;
      trial.fault = (operation, _path, call) => (call >= start + at && operation !== 'close' ? 'EIO' : undefined);
      for (const n of [1, 2, 3, 4]) {
        for (const key of ['a', 'b']) tried.put('key', utf8(key), utf8(String(n)));
        tried.applied({ index: BigInt(n), term: 1n });
        await tried.commit().catch(() => undefined);
      }
      await tried.abandon();
      let random = at * 7919 + 1;
      const crashed = trial.crash(() => (random = (random * 48_271) % 2_147_483_647) % 2 === 0);
      expect(states).toContain(found(crashed));
    }
    expect(files.calls.length).toBe(from);
  });

  it('the backend reports a failed write once and then stores nothing more', async () => {
    files.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
    backend.put('key', utf8('a'), utf8('1'));
    backend.applied({ index: 1n, term: 1n });
    await pass(1000);
    files.fault = () => undefined;
    backend.applied({ index: 2n, term: 1n });
    await pass(1000);
    expect(failures).toHaveLength(1);
    expect(failures[0]).toContain('no space left');
    expect(found()).toBe('0: ');
  });

  it('the database file is locked while the backend is open', async () => {
    await backend.close();
    expect(locks).toEqual([`lock ${PATH}`, `unlock ${PATH}`]);
  });

  it('defragmentation shrinks the database, keeps it locked and keeps concurrent writes', async () => {
    for (let i = 0; i < 200; i++) backend.put('key', utf8(`k${i}`), Buffer.alloc(5000));
    backend.applied({ index: 1n, term: 1n });
    await backend.commit();
    for (let i = 0; i < 200; i++) backend.delete('key', utf8(`k${i}`));
    backend.applied({ index: 2n, term: 1n });
    const before = backend.sizes();
    const rewritten = backend.defragment();
    backend.put('key', utf8('during'), utf8('x'));
    backend.applied({ index: 3n, term: 1n });
    const committed = backend.commit();
    await rewritten;
    await committed;
    expect(backend.sizes().sizeBytes).toBeLessThan(before.sizeBytes / 10);
    expect(found()).toBe('3: during=x');
    expect(locks).toEqual([`lock ${PATH}`, 'lock /snap/db.tmp.*', `unlock ${PATH}`]);
    expect(files.list('/snap')).toEqual(['db']);
  });

  it('a defragmentation that runs out of disk space leaves the database intact and writable', async () => {
    backend.put('key', utf8('a'), utf8('1'));
    backend.applied({ index: 1n, term: 1n });
    files.fault = (operation, path) => (operation === 'write' && path.includes('db.tmp') ? 'ENOSPC' : undefined);
    await expect(backend.defragment()).rejects.toThrow('no space left');
    files.fault = () => undefined;
    backend.put('key', utf8('b'), utf8('1'));
    backend.applied({ index: 2n, term: 1n });
    await pass(100);
    expect(found()).toBe('2: a=1 b=1');
    expect(files.list('/snap')).toEqual(['db']);
  });

  it('changes that arrive during an fsync are written by the next commit', async () => {
    await backend.close();
    const held = holdSyncs();
    backend = open();
    putAt(1, 'a');
    const first = backend.commit();
    putAt(2, 'a', '2');
    const second = backend.commit();
    // The first sync is for the pages and the second for the meta page. The file's state does not change before that.
    held.shift()?.();
    await pass(1000);
    held.shift()?.();
    await first;
    expect(found()).toBe('1: a=1');
    for (let sync = 0; sync < 2; sync++) {
      await pass(0);
      held.shift()?.();
    }
    await second;
    expect(found()).toBe('2: a=2');
    expect(failures).toEqual([]);
  });

  it('the backend commits less often while commits are slow', async () => {
    await backend.close();
    const held = holdSyncs();
    backend = open();
    putAt(1, 'a');
    const slow = backend.commit();
    for (let sync = 0; sync < 2; sync++) {
      await pass(100);
      held.shift()?.();
    }
    await slow;
    putAt(2, 'b');
    await pass(799);
    expect(held).toHaveLength(0);
    await pass(1);
    expect(held).toHaveLength(1);
    for (let sync = 0; sync < 2; sync++) {
      held.shift()?.();
      await pass(0);
    }
    expect(found()).toBe('2: a=1 b=1');
  });

  it('backend.abandon() waits for a running fsync before it closes the file, and writes nothing more', async () => {
    await backend.close();
    const held = holdSyncs();
    backend = open();
    putAt(1, 'a');
    const commit = backend.commit();
    const refused = expect(commit).rejects.toThrow('the database was closed');
    locks = [];
    const abandoned = backend.abandon();
    expect(locks).toEqual([]);
    held.shift()?.();
    await refused;
    await abandoned;
    expect(locks).toEqual([`unlock ${PATH}`]);
    expect(found()).toBe('0: ');
    await expect(backend.commit()).rejects.toThrow('the database was closed');
    expect(failures).toEqual([]);
  });

  it('the backend reports a failed commit to its caller', async () => {
    files.fault = (operation) => (operation === 'sync' ? 'EIO' : undefined);
    putAt(1, 'a');
    await expect(backend.commit()).rejects.toThrow('input/output error');
    expect(failures).toHaveLength(1);
    expect(locks).toEqual([`lock ${PATH}`, `unlock ${PATH}`]);
  });
});

it('after any writes, commits, defragmentations and crashes, the database has the state of its last commit', async () => {
  const step = fc.constantFrom(
    'write',
    'write',
    'commit',
    'write during a commit',
    'defragment',
    'kill',
    'power failure',
  );
  const stateAt = (index: number): string => (index === 0 ? '0: ' : `${index}: a=${index}`);
  const property = fc.property(fc.array(step, { maxLength: 20 }), async (steps) => {
    await backend.abandon();
    files = new MemoryFiles();
    files.makeDirectories('/snap');
    files.syncDirectory('/');
    DiskBackend.create(files, PATH);
    backend = open();
    let [applied, committed] = [0, 0];
    const write = (): void => putAt(++applied, 'a', String(applied));
    for (const what of steps) {
      if (what === 'write') write();
      else if (what === 'kill' || what === 'power failure') {
        await backend.abandon();
        files = what === 'kill' ? files.remount() : files.crash();
        backend = open();
        applied = committed;
      } else {
        committed = applied;
        const done = what === 'defragment' ? backend.defragment() : backend.commit();
        if (what === 'write during a commit') write();
        await done;
      }
      expect(found(files.crash())).toBe(stateAt(committed));
    }
  });
  await fc.assert(property, { numRuns: 25 });
});
