// @also mutation
import { createHash, randomBytes } from 'node:crypto';
import { closeSync, existsSync, openSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { Members } from '../../../../support/archives.ts';
import { runOffline } from '../../../../support/cli.ts';
import { ClusterModel } from '../../../operations/backup/cluster-model.ts';
import { ago, clusterOf, named, stamp, useBackupChecks } from './backup-checks.ts';
import { useUpMemory } from '../../../../support/fakes/temporary-space.ts';

const { scratch, folderOf, run, verdict } = useBackupChecks();
const encrypted = (bytes = 5000): Buffer => Buffer.concat([Buffer.from('age-encryption.org/v1\n'), randomBytes(bytes)]);
const md5Of = (bytes: Buffer): string => createHash('md5').update(bytes).digest('hex');

describe('copies', () => {
  const nightly = (snapshot: () => Buffer): string =>
    folderOf(Object.fromEntries([73, 49, 25, 1].map((hours) => [named(hours), snapshot()])));

  it('snapshot verify does not count a recent copy of an old etcd 3.5 snapshot as a recent backup, even if the copy is compressed', async () => {
    const snapshot = clusterOf().snapshot();
    expect(await verdict(nightly(() => snapshot))).toEqual(['stale', 'copy?']);
    const packed = folderOf({ [named(50)]: snapshot, [named(1, '.db.gz')]: gzipSync(snapshot) });
    expect(await verdict(packed)).toEqual(['stale']);
    expect(JSON.parse((await run([packed, '-w', 'json'])).out).backups[1].copyOf).toBe(join(packed, named(50)));
  });

  it('snapshot verify accepts snapshots of an idle cluster, but warns on etcd 3.3, where they cannot be told from copies', async () => {
    const [old, recent] = [clusterOf('3.3'), clusterOf('3.5')];
    expect(await verdict(nightly(() => old.snapshot()))).toEqual(['copy?']);
    expect(await verdict(nightly(() => recent.snapshot()))).toEqual([]);
  });

  it('snapshot verify warns if successive snapshots of a Kubernetes cluster have the same revision', async () => {
    const cluster = clusterOf().write('/registry/leases/kube-system/kube-scheduler', '1');
    expect(await verdict(nightly(() => cluster.snapshot()))).toEqual(['unchanged?']);
    expect(await verdict(nightly(() => cluster.write('a', '2').snapshot()))).toEqual([]);
    // Two snapshots in quick succession may well have the same revision.
    expect(await verdict(folderOf({ [named(1.01)]: cluster.snapshot(), [named(1)]: cluster.snapshot() }))).toEqual([]);
  });
});

describe('the newest backup and the backups before it', () => {
  const seriesOf = (...snapshots: Buffer[]): string =>
    folderOf(Object.fromEntries(snapshots.map((bytes, at) => [named(10 - at, '.db.gz'), gzipSync(bytes)])));

  it('snapshot verify fails if the latest backups are empty but an earlier backup had keys', async () => {
    const wiped = new ClusterModel('3.5');
    expect(await verdict(seriesOf(clusterOf().snapshot(), wiped.snapshot(), wiped.snapshot()))).toEqual([
      'empty',
      'history?',
    ]);
    const cluster = clusterOf();
    expect(await verdict(seriesOf(cluster.snapshot(), cluster.write('a').snapshot()))).toEqual(['empty']);
  });

  it('snapshot verify fails if the most recently modified backup is empty, but only warns if the mtimes are too close to show the order', async () => {
    const cluster = clusterOf();
    const folder = folderOf({ 'a.db': cluster.snapshot(), 'b.db': cluster.write('a').snapshot() }, ago(1));
    for (const [laterMs, codes] of [
      [100, ['age?', 'empty?']],
      [3_000_000, ['empty']],
    ] as const) {
      const time = new Date(ago(1).getTime() + laterMs);
      utimesSync(join(folder, 'b.db'), time, time);
      expect(await verdict(folder)).toEqual(codes);
    }
  });

  it('snapshot verify only warns about an empty backup if the cluster was always empty, or had only keys with a lease', async () => {
    const cluster = new ClusterModel('3.5');
    expect(await verdict(seriesOf(cluster.snapshot(), cluster.snapshot()))).toEqual(['no-keys?']);
    expect(await verdict(seriesOf(cluster.write('a', '1', 1n).snapshot(), cluster.write('a').snapshot()))).toEqual([
      'no-keys?',
    ]);
  });

  it('snapshot verify warns if the only backup has no keys, whether it is named or found in a folder', async () => {
    const empty = clusterOf().write('a').snapshot();
    expect(await verdict(seriesOf(empty))).toEqual(['no-keys?']);
    expect(await verdict(seriesOf(clusterOf().write('b', '1').write('a').snapshot()))).toEqual([]);
    expect(await runOffline('etcdutl', ['snapshot', 'verify', scratch.put('empty.db', empty)])).toMatchObject({
      code: 0,
      err: expect.stringMatching(/^Warning: the snapshot has no keys/),
    });
  });

  it('snapshot verify warns about a backup that comes from another cluster or contradicts the earlier backups', async () => {
    const cluster = clusterOf();
    const before = cluster.snapshot();
    expect(await verdict(seriesOf(before, cluster.restore().snapshot(), cluster.snapshot()))).toEqual(['history?']);
    const forked = new ClusterModel('3.5').write('z', '1').write('y', '2');
    expect(await verdict(seriesOf(before, forked.snapshot()))).toEqual(['history?']);
    expect(await verdict(seriesOf(before, clusterOf('3.5', 'b').snapshot()))).toEqual(['cluster?']);
  });

  it('snapshot verify accepts backups of two clusters in one folder, but warns if one cluster has no recent backup', async () => {
    const [main, events] = [clusterOf(), clusterOf('3.5', 'b')];
    const members = {
      [`main/${named(49)}`]: main.snapshot(),
      [`events/${named(48)}`]: events.snapshot(),
      [`main/${named(1)}`]: main.snapshot(),
    };
    expect(await verdict(folderOf({ ...members, [`events/${named(2)}`]: events.snapshot() }))).toEqual([]);
    expect(await verdict(folderOf(members))).toEqual(['cluster?']);
  });
});

describe('several paths', () => {
  it('snapshot verify reports a path with only old backups, even if another path has a recent backup', async () => {
    const cluster = clusterOf();
    const [stale, fresh] = [
      folderOf({ [named(50)]: cluster.snapshot() }),
      folderOf({ [named(1)]: cluster.snapshot() }),
    ];
    expect(await run([fresh, stale])).toMatchObject({ code: 1, err: expect.stringContaining(`${stale}: the newest`) });
    expect(await verdict(join(fresh, named(1)), join(stale, named(50)))).toEqual(['stale']);
    expect(await verdict(fresh, stale, '--max-age=2d12h')).toEqual([]);
    expect(await verdict(fresh, stale, '--max-age=1.5d')).toEqual(['stale']);
  });

  it('dated paths from a shell glob are checked as one series of backups', async () => {
    const cluster = clusterOf();
    const members = { [named(50, '.db.gz')]: gzipSync(cluster.snapshot()), [named(1)]: cluster.snapshot() };
    const folder = folderOf(members);
    expect(await verdict(...Object.keys(members).map((name) => join(folder, name)))).toEqual([]);
  });
});

describe('data directories in a folder', () => {
  it.each(['default.etcd', `drill-${stamp(1)}`])(
    'a restored data directory in %s does not count as a recent backup',
    async (name) => {
      const cluster = clusterOf();
      const members = { [named(200)]: cluster.snapshot(), [`${name}/member/snap/db`]: cluster.restore().database() };
      expect(await verdict(folderOf(members))).toEqual(['stale']);
    },
  );

  it('a restored member that was started does not count as a recent backup, even if its log has caught up', async () => {
    const cluster = clusterOf();
    const old = { [named(200)]: cluster.snapshot() };
    for (const restored of [cluster, clusterOf('3.5', 'b').write('test', '1')])
      expect(await verdict(folderOf({ ...old, [`${stamp(1)}/member/snap/db`]: restored.database() }))).toEqual([
        'stale',
      ]);
  });

  it('a copied data directory counts as a backup only if its path contains a date or the user names that directory explicitly', async () => {
    const cluster = clusterOf();
    const members = {
      [named(200)]: cluster.snapshot(),
      [`${stamp(1)}/member/snap/db`]: cluster.write('b', '').database(),
    };
    expect(await verdict(folderOf(members))).toEqual([]);
    const folder = folderOf({ 'etcd/member/snap/db': cluster.database() });
    expect(await verdict(folder)).toEqual(['stale']);
    expect(await verdict(join(folder, 'etcd'))).toEqual([]);
  });
});

describe('the source of an age', () => {
  it('snapshot verify shows on a terminal where the age of each backup came from', async () => {
    const cluster = clusterOf();
    const { out } = await run([folderOf({ [named(3)]: cluster.snapshot(), 'b.db': cluster.snapshot() })], {
      tty: true,
    });
    expect(out).toMatch(/^AGE +AGE FROM .*\n\d+m +mtime .*\s+\/.*b\.db\n3h +name .*\s+\/.*\n.*age from the mtime\n$/);
  });

  it.each([
    ['a date with two readings', ['etcd-05-06-2020.db'], ['stale', 'age?']],
    ['a part of a date', ['etcd-2603/snapshot.db'], ['age?']],
    ['files without dates that were written together', ['etcd-Mon.db', 'etcd-Tue.db'], ['age?']],
    ['a save that has not finished', ['latest.db', 'latest.db.part'], ['age?']],
  ])('snapshot verify warns about %s', async (_, names, codes) => {
    const cluster = clusterOf();
    expect(await verdict(folderOf(Object.fromEntries(names.map((name) => [name, cluster.snapshot()]))))).toEqual(codes);
  });
});

describe('companions', () => {
  const snapshot = clusterOf().snapshot();
  const name = named(1);
  const FORMS: Readonly<Record<string, (hash: (algorithm: string) => string) => Members>> = {
    sha256sum: (hash) => ({ [`${name}.sha256`]: `${hash('sha256')}  ${name}\n` }),
    'md5sum of a temporary name': (hash) => ({ [`${name}.md5`]: `${hash('md5')} */tmp/snapshot.db\n` }),
    'a hash alone in UTF-16': (hash) => ({
      [`${name}.sha1`]: Buffer.from(`\ufeff${hash('sha1').toUpperCase()}\r\n`, 'utf16le'),
    }),
    openssl: (hash) => ({ [`${name}.sha512.txt`]: `SHA2-512(${name})= ${hash('sha512')}\n` }),
    'a list from another folder': (hash) => ({
      SHA256SUMS: `${'0'.repeat(64)}  /b/deleted.db\n${hash('sha256')}  /b/${name}\n`,
    }),
  };
  const hashOf = (bytes: Buffer) => (algorithm: string) => createHash(algorithm).update(bytes).digest('hex');

  it.each(Object.entries(FORMS))('a snapshot is verified against its checksum file: %s', async (_, form) => {
    for (const stored of [{ [name]: snapshot }, { [`${name}.gz`]: gzipSync(snapshot) }]) {
      expect(await verdict(folderOf({ ...stored, ...form(hashOf(snapshot)) }))).toEqual([]);
      expect(await verdict(folderOf({ ...stored, ...form(hashOf(Buffer.alloc(1))) }))).toEqual(['damaged']);
    }
  });

  it('snapshot verify accepts a checksum of the compressed file', async () => {
    const packed = gzipSync(snapshot);
    expect(await verdict(folderOf({ [`${name}.gz`]: packed, [`${name}.gz.md5`]: md5Of(packed) }))).toEqual([]);
  });

  it('a checksum file among the arguments is no backup, and is an error only without a backup', async () => {
    const path = join(folderOf({ [name]: snapshot, [`${name}.md5`]: md5Of(snapshot) }), name);
    expect(await verdict(path, `${path}.md5`)).toEqual([]);
    expect(await verdict(`${path}.md5`)).toEqual(['none']);
  });

  it('snapshot verify uses the checksum file next to a snapshot, and warns if that file is empty', async () => {
    expect(await verdict(join(folderOf({ [name]: snapshot, [`${name}.md5`]: '0'.repeat(32) }), name))).toEqual([
      'damaged',
    ]);
    expect(await verdict(folderOf({ [name]: snapshot, [`${name}.md5`]: '' }))).toEqual(['checksum?']);
  });

  it('logs, signatures and other files of a backup job are not reported as damaged backups', async () => {
    const names = [`${name}.log`, `${name}.b2`, `${name}.sig`, `etcd-members-${stamp(1)}`, `etcd-members-${stamp(25)}`];
    const members = { [name]: snapshot, ...Object.fromEntries(names.map((each) => [each, 'text'])) };
    expect(await verdict(folderOf(members))).toEqual([]);
    expect(await verdict(folderOf({ ...members, [`etcd-pki-${stamp(0.99)}.tgz.age`]: encrypted() }))).toEqual([
      'unchecked?',
    ]);
  });

  it('a backup that is still open for writing is not damaged, but gives a warning if its writer hangs', async ({
    skip,
  }) => {
    if (!existsSync('/proc/self/fd')) skip('only Linux shows which files are open');
    for (const [hours, codes] of [
      [0.1, []],
      [0.5, ['writing?']],
    ] as const) {
      const folder = folderOf({ [name]: snapshot, [named(0.6)]: snapshot.subarray(0, 3000) }, ago(hours));
      const writer = openSync(join(folder, named(0.6)), 'a');
      expect(await verdict(folder).finally(() => closeSync(writer))).toEqual(codes);
      const reader = openSync(join(folder, named(0.6)), 'r');
      expect(await verdict(folder).finally(() => closeSync(reader))).toEqual(['damaged']);
    }
  });

  it('snapshot verify needs no TMPDIR for a small backup, and names TMPDIR if the memory is full too', async () => {
    const folder = folderOf({ [`${name}.gz`]: gzipSync(snapshot) });
    const env = { TMPDIR: scratch.put('no directory', '') };
    expect(await run([folder], { env })).toMatchObject({ code: 0 });
    useUpMemory();
    const { code, err } = await run([folder], { env });
    expect(code).toBe(1);
    expect(err).toMatch(/cannot write a temporary file in .*no directory: .*TMPDIR/);
  });
});

describe('encrypted backups', () => {
  const accepted = (members: Members): Promise<string[]> => verdict(folderOf(members), '--accept-encrypted');

  it('snapshot verify fails for encrypted backups and suggests --accept-encrypted, with which they pass', async () => {
    const folder = folderOf({ [named(1, '.db.age')]: encrypted() });
    const { code, err } = await run([folder]);
    expect(code).toBe(1);
    expect(await run([folder, /add (--\S+)/.exec(err)?.[1] ?? ''])).toMatchObject({
      code: 0,
      out: expect.stringMatching(/ok: 0 of 1 backups sound.*encrypted content not checked\n$/),
      err: '',
    });
    expect(await accepted({ [named(1, '.db.enc')]: Buffer.alloc(999, 0xfe) })).toEqual([]);
  });

  it('with --accept-encrypted, an encrypted backup fails if it differs from its checksum', async () => {
    const [name, bytes] = [named(1, '.db.age'), encrypted()];
    expect(await accepted({ [name]: bytes, [`${name}.md5`]: md5Of(bytes) })).toEqual([]);
    const folder = folderOf({ [name]: bytes, [`${name}.md5`]: md5Of(encrypted()) });
    for (const path of [folder, join(folder, name)])
      expect(await verdict(path, '--accept-encrypted')).toEqual(['damaged']);
  });

  it('--accept-encrypted does not accept a backup that cannot be checked for another reason', async () => {
    const archive = Buffer.concat([Buffer.from('377abcaf271c', 'hex'), randomBytes(5000)]);
    expect(await accepted({ [named(1, '.db.7z')]: archive })).toEqual(['unchecked', 'unchecked?']);
  });

  it('an encrypted file with another name fails the check only if it is much newer than the sound backup', async () => {
    const withOther = (hours: number) =>
      verdict(folderOf({ [named(5)]: clusterOf().snapshot(), [`backup-${stamp(hours)}.age`]: encrypted() }));
    expect(await withOther(4.99)).toEqual(['unchecked?']);
    expect(await withOther(1)).toEqual(['unchecked', 'unchecked?']);
  });

  it('with --accept-encrypted, old, copied or empty backups still fail, and shrinking backups give a warning', async () => {
    const old = { [named(50, '.db.age')]: encrypted(9000) };
    const newest = named(1, '.db.age');
    expect(await accepted({ ...old, [`pki-${stamp(1)}.tgz.age`]: encrypted() })).toEqual(['stale']);
    expect(await accepted({ ...old, [newest]: Object.values(old)[0] ?? '' })).toEqual(['stale', 'copy?']);
    expect(await accepted({ ...old, [newest]: encrypted(180) })).toEqual(['damaged', 'stale']);
    expect(await accepted({ ...old, [newest]: encrypted(490) })).toEqual(['size?']);
  });
});
