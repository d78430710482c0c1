// @also mutation
import { beforeEach, describe, expect, it } from 'vitest';
import { DATA, DATABASE, RestoreBench, SNAPSHOT } from './restore-bench.ts';
import { contentOf, databaseBytes, withDigest } from './sample-snapshot.ts';

let bench: RestoreBench;
beforeEach(() => {
  bench = new RestoreBench();
});

describe('a snapshot that cannot be restored', () => {
  const database = databaseBytes();
  const whole = withDigest(database);
  const flipped = Uint8Array.from(whole);
  flipped[5000] = (flipped[5000] ?? 0) ^ 1;

  it.each([
    ['without a digest', database, 'digest-missing', /^snapshot missing hash but --skip-hash-check=false$/],
    ['cut short', whole.subarray(0, 9000), 'digest-missing', /^snapshot missing hash/],
    [
      'cut short by pages',
      whole.subarray(0, 8192 + 32),
      'digest-wrong',
      /^expected sha256 \[[0-9 ]+\], got \[[0-9 ]+\]$/,
    ],
    ['with a bit changed', flipped, 'digest-wrong', /^expected sha256 \[/],
    ['of no bytes', new Uint8Array(0), 'invalid', /^invalid database: the snapshot is empty$/],
    ['of no database', withDigest(new Uint8Array(8192).fill(9)), 'invalid', /^\/in\/snap.db: invalid database/],
    [
      'of another program',
      withDigest(databaseBytes({ data: {} })),
      'invalid',
      /not a snapshot of etcd: it has no bucket "key"$/,
    ],
    [
      'of keys that are no revisions',
      withDigest(databaseBytes({ key: { x: '' }, meta: {} })),
      'invalid',
      /bucket "key" holds a key that is not a revision$/,
    ],
  ])('a restore refuses a bad snapshot (%s) and leaves nothing behind', async (_, bytes, fault, message) => {
    bench.files.put(SNAPSHOT, bytes);
    const failure = bench.restore();
    await expect(failure).rejects.toThrow(message);
    await expect(failure).rejects.toMatchObject({ name: 'SnapshotError', fault });
    expect(bench.made()).toEqual([]);
  });

  it('a restore that skips the hash check refuses a snapshot with a broken page', async () => {
    const torn = withDigest(database);
    // Give the first page after the meta pages a wrong page id.
    torn[2 * 4096] = 0x77;
    bench.files.put(SNAPSHOT, torn);
    const failure = bench.restore({ skipHashCheck: true });
    await expect(failure).rejects.toThrow(/^snapshot file integrity check failed\. \d+ errors found\.\npage 2: /);
    expect(bench.made()).toEqual([]);
  });

  it('a restore names the snapshot file if that file is missing', async () => {
    await expect(bench.restore({ source: '/in/missing' })).rejects.toThrow('open /in/missing: no such file');
    expect(bench.made()).toEqual([]);
  });

  it.each([
    ['without a digest', database],
    ['with a wrong one', Buffer.concat([database, Buffer.alloc(32)])],
  ])('a snapshot with a bad digest (%s) is restored if the hash check is skipped', async (_, bytes) => {
    bench.files.put(SNAPSHOT, bytes);
    await bench.restore({ skipHashCheck: true });
    expect(Object.keys(contentOf(bench.files, DATABASE).key ?? {})).toHaveLength(4);
  });
});

describe('a data directory that is there', () => {
  it.each([
    ['has a file', () => bench.files.put(`${DATA}/x`, new Uint8Array(1))],
    ['has a member', () => bench.files.makeDirectories(`${DATA}/member`)],
    ['is a file', () => bench.files.put(DATA, new Uint8Array(1))],
  ])('a restore does not change an existing data directory that %s', async (_, prepare) => {
    prepare();
    const before = bench.made();
    await expect(bench.restore()).rejects.toMatchObject({
      fault: 'exists',
      message: 'data-dir "/out/data" not empty or could not be read',
    });
    expect(bench.made()).toEqual(before);
  });
});

describe('an invalid configuration', () => {
  it.each([
    [{ initialAdvertisePeerUrls: ['abc'] }, 'URL scheme must be http, https, unix, or unixs: abc'],
    [{ initialCluster: 'b=x' }, 'URL scheme must be http, https, unix, or unixs: x'],
    [{ name: 'nope' }, `couldn't find local name "nope" in the initial cluster configuration`],
    [{ initialCluster: '' }, `couldn't find local name "b" in the initial cluster configuration`],
  ])('a restore rejects invalid options before it reads anything: %j', async (more, message) => {
    await expect(bench.restore(more)).rejects.toMatchObject({ message });
    expect(bench.files.calls.filter((call) => call.startsWith('open'))).toEqual([]);
    expect(bench.events).toEqual([]);
  });
});

describe('a failure', () => {
  it.each(['rename', 'sync'])('a restore whose last %s call fails leaves nothing behind', async (failing) => {
    bench.files.fault = (operation, path) =>
      operation === failing && path.startsWith(DATA) && bench.files.stat('/logs/new/wal') ? 'EIO' : undefined;
    await expect(bench.restore({ walDir: '/logs/new/wal/' })).rejects.toThrow('input/output error');
    expect(bench.made()).toEqual([]);
  });

  it('a restore reports its original error even if the cleanup fails too', async () => {
    let isFull = false;
    bench.files.fault = (operation, path) => {
      if (isFull && operation === 'remove') return 'EACCES';
      isFull ||= operation === 'write' && path.endsWith('.wal');
      return isFull ? 'ENOSPC' : undefined;
    };
    await expect(bench.restore()).rejects.toThrow('no space left on device');
    expect(bench.events.at(-1)).toMatchObject({
      level: 'warn',
      message: 'failed to remove the partially restored files',
    });
  });
});

describe('a signal', () => {
  it('aborting a restore stops the copy and leaves nothing behind', async () => {
    bench.files.put(SNAPSHOT, withDigest(databaseBytes(undefined, 1_100_000)));
    const controller = new AbortController();
    const reason = new Error('interrupted');
    const onProgress = ({ doneBytes }: { doneBytes: number }) => {
      if (doneBytes > 0) controller.abort(reason);
    };
    await expect(bench.restore({ onProgress, signal: controller.signal })).rejects.toBe(reason);
    expect(bench.made()).toEqual([]);
  });
});

describe('short reads and writes', () => {
  it('a restore continues after short writes', async () => {
    bench.files.fault = (operation, _path, call) => (operation === 'write' && call % 2 === 0 ? 'short' : undefined);
    await bench.restore();
    expect(Object.keys(contentOf(bench.files, DATABASE).key ?? {})).toHaveLength(4);
  });
});

describe('files that other processes create during a restore', () => {
  it('a restore does not touch a member directory that a server creates while it runs', async () => {
    const { files } = bench;
    const server = `${DATA}/member/snap/db`;
    files.fault = (operation, path) => {
      if (operation === 'rename' && path.includes('member.restoring')) {
        files.put(server, Uint8Array.of(7));
      }
      return undefined;
    };
    await expect(bench.restore()).rejects.toThrow('etcd was started on "/out/data" meanwhile');
    expect(files.bytes(server)).toEqual(Uint8Array.of(7));
    expect(files.list(DATA)).toEqual(['member']);
  });

  it('a restore does not touch the temporary files of a concurrent restore', async () => {
    const other = `${DATA}/member.restoring/snap/db`;
    await expect(bench.restore({ log: () => bench.files.put(other, Uint8Array.of(7)) })).rejects.toThrow(
      'another restore is running',
    );
    expect(bench.files.bytes(other)).toEqual(Uint8Array.of(7));
  });

  it('a restore does not touch an existing directory that has the name of its temporary WAL directory', async () => {
    bench.files.put('/wal.restoring/notes', new Uint8Array(1));
    await expect(bench.restore({ walDir: '/wal' })).rejects.toThrow('"/wal.restoring" exists');
    expect(bench.files.list('/wal.restoring')).toEqual(['notes']);
  });
});
