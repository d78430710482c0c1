// @also mutation
import { execFileSync } from 'node:child_process';
import { mkdtempSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { tarOf, zipOf } from '../../../../support/archives.ts';
import { runOffline } from '../../../../support/cli.ts';
import { snapshotAfter } from '../../../operations/backup/bench.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();
const snapshot = Buffer.from(withDigest(databaseOf(someHistory())));

const run = (...argv: string[]) => runOffline('etcdutl', ['snapshot', ...argv], { env: { TMPDIR: scratch.directory } });

const salvage = (name: string, packed: Buffer) =>
  runOffline('etcdutl', ['salvage', scratch.put(name, packed), `--output=${scratch.path(`${name}.db`)}`], {
    env: { TMPDIR: scratch.directory },
  });

it('salvage doubts a database from an archive whose checksum has failed', async () => {
  // A database usually ends with unused space. gzip's checksum stands before its last four bytes.
  const packed = gzipSync(Buffer.concat([snapshot.subarray(0, -32), Buffer.alloc(2 ** 18)]));
  packed[packed.length - 5]! ^= 1;
  expect(await salvage('db.gz', packed)).toMatchObject({ code: 7, out: expect.stringMatching(/doubt: .*db\.gz: /) });
});

it("salvage only warns about a damaged archive if the snapshot's own digest is right", async () => {
  const packed = tarOf({ 'etcd.db': snapshot, notes: Buffer.alloc(9000, 'x') }).subarray(0, -5000);
  expect(await salvage('cut.tar', packed)).toMatchObject({
    code: 0,
    err: expect.stringMatching(/Warning: .*cut\.tar: /),
  });
});

it('a zstd file is no database, although it has the magic number of a database at the same place', async () => {
  // A skippable frame puts the number there. The real frame has a block of 7 zeros, and a block that is stored as it is.
  const stored = snapshot.subarray(7);
  const blockHeader = Buffer.alloc(3);
  blockHeader.writeUIntLE((stored.length << 3) | 1, 0, 3);
  const packed = Buffer.concat([Buffer.from('28b52ffd00583a000000', 'hex'), blockHeader, stored]);
  const shifted = Buffer.concat([Buffer.from('502a4d180c000000', 'hex'), snapshot.subarray(8, 20), packed]);
  expect(shifted.toString('hex', 16, 20)).toBe('edda0ced');
  expect(await run('verify', scratch.put('shop.snap.zst', shifted))).toMatchObject({ code: 0 });
});

it('a copy of a database of etcd 3.6 that ends at its last page is a backup', async () => {
  scratch.put('copies/etcd.db', snapshotAfter('a=1', { version: '3.6.0' }).subarray(0, -32));
  utimesSync(scratch.path('copies/etcd.db'), 0, 0);
  expect(await run('verify', scratch.path('copies'))).toMatchObject({ code: 0 });
});

describe('an archive of backups', () => {
  it.each([
    ['tar', tarOf],
    ['zip', zipOf],
  ])('a dated folder in a %s archive is no empty backup', async (kind, pack) => {
    scratch.put(`folder-${kind}/etcd.db`, snapshot);
    const archive = pack({ 'kubeadm-backup-manifests-2024-03-01-10-00-00/': '' });
    utimesSync(scratch.put(`folder-${kind}/kubernetes.${kind}`, archive), 0, 0);
    expect(await run('verify', scratch.path(`folder-${kind}`))).toMatchObject({ code: 0, err: '' });
  });

  it('a download that an archive has caught in progress is no damaged backup', async () => {
    const archive = scratch.put(
      'busy.tar',
      tarOf({ 'etcd-1.db': snapshot, 'etcd-2.db.part': snapshot.subarray(0, 3000) }),
    );
    utimesSync(archive, 0, 0);
    expect((await run('verify', archive, '--max-age=99999d')).out).toContain('ok: 1 of 1 backups sound');
    expect(await run('get', archive, 'a')).toMatchObject({ code: 0 });
  });

  it.each([
    ['empty', 'etcd-2.db', Buffer.alloc(0)],
    ['without its meta pages', 'etcd-2.db', Buffer.from(snapshot).fill(0, 0, 2048)],
    ['cut', 'after-upgrade', snapshot.subarray(0, 3000)],
  ])(
    'verify and restore do not fall back to an older snapshot if another snapshot in the archive is %s',
    async (kind, name, content) => {
      const archive = scratch.put(`${kind}.tar`, tarOf({ 'etcd-1.db': snapshot, [name]: content }));
      // The file is backdated, because the check would wait for a recently modified file.
      utimesSync(archive, 0, 0);
      expect(await run('verify', archive)).toMatchObject({ code: 1, err: 'Error: 1 of 2 backups damaged\n' });
      const { err } = await run('restore', archive, `--data-dir=${join(scratch.directory, 'new')}`);
      expect(err).toContain('has 2 snapshots');
    },
  );

  it('a backup archive may also contain links and unrelated .db files', async () => {
    const folder = mkdtempSync(join(scratch.directory, 'node-'));
    writeFileSync(join(folder, 'etcd-1.db'), snapshot);
    writeFileSync(join(folder, 'aliases.db'), 'text');
    symlinkSync('etcd-1.db', join(folder, 'etcd-2.db'));
    const archive = scratch.put('node.tar', execFileSync('tar', ['-cf', '-', '-C', folder, '.']));
    expect((await run('verify', archive)).out).toMatch(/^sound/);
    expect((await run('verify', archive, '--max-age=1h')).out).toContain('ok: 1 of 1 backups sound');
  });
});
