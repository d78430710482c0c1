// @also mutation
import { randomBytes } from 'node:crypto';
import { appendFileSync, mkdirSync, readdirSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { nodeFiles } from '../../../../../src/base/files/node-files.ts';
import { FileError, systemClock } from '../../../../../src/base/index.ts';
import { findFiles } from '../../../../../src/operations/backup/check/find.ts';
import { checkBackups } from '../../../../../src/operations/backup/check/index.ts';
import { type Members, tarOf, zipOf, zstdOf } from '../../../../support/archives.ts';
import { runOffline } from '../../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { databaseOf, someHistory, useScratch, v2Database, withDigest } from '../../../../support/offline/scratch.ts';
import { itWith } from '../../../../support/skipped.ts';

const scratch = useScratch();
const database = Buffer.from(databaseOf(someHistory()));
const snapshot = withDigest(database);
/** A member's file has unused space at its end. */
const copied = Buffer.concat([database, Buffer.alloc(512)]);
const encrypted = Buffer.concat([Buffer.from('age-encryption.org/v1\n'), randomBytes(500)]);
const resources = tarOf({ 'static-pod-resources/etcd-pod-3/etcd-pod.yaml': 'kind: Pod' }, '-z');

const HOUR = 3_600_000;
const ago = (hours: number): Date => new Date(Date.now() - hours * HOUR);
const rfc3339 = (time: Date): string => time.toISOString().replace(/\.\d+/, '');
const unix = (time: Date): number => Math.floor(time.getTime() / 1000);

/** The local time in the form of `pattern`, such as `Y-M-D_hms`. */
function local(time: Date, pattern: string): string {
  const numbers = new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().split(/\D/);
  return pattern.replaceAll(/[YMDhms]/g, (letter) => numbers['YMDhms'.indexOf(letter)] ?? '');
}

/** For each backup tool, the files of one backup. The first file contains the snapshot. */
const LAYOUTS: Readonly<Record<string, (time: Date) => Members>> = {
  kubeadm: (time) => ({
    [`kubeadm-backup-etcd-${local(time, 'Y-M-D-h-m-s')}/etcd/member/snap/db`]: copied,
    [`kubeadm-backup-etcd-${local(time, 'Y-M-D-h-m-s')}/etcd/member/snap/0000000000000002-0000000000002711.snap`]: 'v2',
    [`kubeadm-backup-manifests-${local(time, 'Y-M-D-h-m-s')}/etcd.yaml`]: 'kind: Pod',
  }),
  kubespray: (time) => ({
    [`etcd-${local(time, 'Y-M-D_h:m:s')}/snapshot.db`]: snapshot,
    [`etcd-${local(time, 'Y-M-D_h:m:s')}/member/snap/db`]: v2Database,
    'dpkg.status.1.gz': gzipSync('Package: etcd'),
    'dpkg.arch.0': '',
  }),
  k3s: (time) => ({
    [`etcd-snapshot-ip-10-0-1-2.ec2.internal-${unix(time)}`]: snapshot,
    [`.metadata/etcd-snapshot-ip-10-0-1-2.ec2.internal-${unix(time)}`]: '{}',
    [`on-demand-node-${unix(ago(0))}.part`]: snapshot.subarray(0, 3000),
  }),
  'k3s with compression': (time) => ({
    [`etcd-snapshot-node-${unix(time)}.zip`]: zipOf(
      { [`etcd-snapshot-node-${unix(time)}`]: snapshot },
      { descriptors: true },
    ),
  }),
  k0s: (time) => ({
    [`k0s_backup_${local(time, 'Y-M-DTh_m_s_000Z')}.tar.gz`]: tarOf(
      { 'k0s.yaml': 'a: 1', 'etcd-snapshot.db': snapshot, 'pki/ca.crt': randomBytes(2000) },
      '-z',
    ),
  }),
  'Talos without encryption': (time) => ({ [`prod-${rfc3339(time)}.snap.zst`]: zstdOf(snapshot) }),
  OpenShift: (time) => ({
    [`snapshot_${local(time, 'Y-M-D_hms')}__POSSIBLY_DIRTY__.db`]: snapshot,
    [`static_kuberesources_${local(time, 'Y-M-D_hms')}__POSSIBLY_DIRTY__.tar.gz`]: resources,
  }),
  kops: (time) => ({
    [`main/${rfc3339(time)}-000001/etcd.backup.gz`]: gzipSync(snapshot),
    [`main/${rfc3339(time)}-000001/_etcd_backup.meta`]: '{}',
    'main/control/etcd-cluster-created': 'x',
  }),
  Bitnami: (time) => ({ [`db-${rfc3339(time).slice(0, 16).replace('T', '_').replace(':', '-')}`]: snapshot }),
  'a script': (time) => ({
    [`prod.${local(time, 'YMDhm')}`]: snapshot,
    [`prod.${local(time, 'YMDhm')}.sha256`]: 'abc',
    [`etcd-backup.log-${local(time, 'YMD')}`]: '',
    'etcd-backup': '#!/bin/sh',
    'state.db': 'SQLite format 3\0',
  }),
};

let count = 0;

/** A folder whose files were all copied a minute ago, or at `modified`. */
function folderOf(members: Members, modified = ago(1 / 60)): string {
  const name = `folder${++count}`;
  mkdirSync(scratch.path(name));
  for (const [path, bytes] of Object.entries(members))
    utimesSync(scratch.put(join(name, path), bytes), modified, modified);
  return scratch.path(name);
}

const utl = (...argv: string[]) => runOffline('etcdutl', ['snapshot', ...argv], { env: { TMPDIR: scratch.directory } });

interface Json {
  readonly ok: boolean;
  readonly problems: { code: string }[];
  readonly backups: { path: string; state: string }[];
}

/** The codes of the problems and the states of the backups, after checking that the exit code agrees. */
async function verify(...argv: string[]): Promise<{ problems: string[]; states: string[] }> {
  const { code, out } = await utl('verify', ...argv, '-w', 'json');
  const { ok, problems, backups }: Json = JSON.parse(out);
  expect({ code, ok }).toEqual(problems.length > 0 ? { code: 1, ok: false } : { code: 0, ok: true });
  return { problems: problems.map((problem) => problem.code), states: backups.map(({ state }) => state) };
}

describe.each(Object.entries(LAYOUTS))('a folder of %s', (_, layout) => {
  const [older, newer] = [layout(ago(30)), layout(ago(3))];
  const [path = '', bytes = ''] = Object.entries(newer)[0] ?? [];

  it('snapshot verify takes the age of backups from their file names, even if the files were modified recently', async () => {
    const folder = folderOf({ ...older, ...newer });
    expect(await verify(folder, '--max-age=4h')).toEqual({ problems: [], states: ['sound', 'sound'] });
    expect((await verify(folder, '--max-age=2h')).problems).toEqual(['stale']);
    expect(await utl('list', folder)).toMatchObject({
      code: 0,
      err: expect.stringMatching(/^Warning: .*snapshot verify/),
    });
  });

  it.each([
    ['cut', bytes.slice(0, bytes.length >> 1)],
    ['empty', ''],
    ['an error page', '<Error>AccessDenied</Error>'],
  ])(
    'snapshot verify fails for a folder with a file that is %s, and does not count that file as a recent backup',
    async (_, content) => {
      const folder = folderOf({ ...older, ...newer, [path]: content });
      expect(await verify(folder, '--max-age=4h')).toEqual({
        problems: ['damaged', 'stale'],
        states: ['damaged', 'sound'],
      });
      expect(await utl('list', folder)).toMatchObject({ code: 1, err: expect.stringContaining(path) });
    },
  );

  it("snapshot verify fails for a backup folder that has a backup job's other files but no snapshot", async () => {
    const { [path]: _snapshot, ...rest } = newer;
    const others = Object.entries(rest).filter(([name]) => !name.endsWith('.snap'));
    expect(await verify(folderOf(Object.fromEntries(others)))).toEqual({ problems: ['none'], states: [] });
  });
});

describe('snapshot verify of backups', () => {
  const named = (hours: number, extension = ''): string => `prod-${rfc3339(ago(hours))}.snap${extension}`;

  it('snapshot verify prints a line for each backup, newest first, and a verdict', async () => {
    const [cut, sound] = [named(2.5), named(50)];
    const folder = folderOf({ [sound]: snapshot, [cut]: snapshot.subarray(0, -32), README: 'text' });
    const { out, err } = await utl('verify', folder, '--max-age=24h');
    expect(out.replaceAll(folder, 'F').replaceAll(/[\d.]+ kB/g, 'SIZE')).toBe(
      `2h, SIZE, 6, damaged: its digest is missing, F/${cut}\n2d, SIZE, 6, sound, F/${sound}\nfailed: 1 of 2 backups sound, the newest 2d old, 1 other file ignored, age from the name\n`,
    );
    expect(err).toMatch(/^Error: 1 of 2 backups damaged; the newest sound backup is 50h\w+ old, more than 24h0m0s\n$/);
    for (const format of ['table', 'yaml', 'fields'])
      expect((await utl('verify', folder, '-w', format)).out).toContain('damaged');
  });

  it('snapshot verify -w json includes the age of the newest intact backup', async () => {
    const time = new Date('2025-03-04T05:06:07Z');
    const folder = folderOf({ 'monday.zip': zipOf({ [`s-${unix(time)}`]: snapshot }), notes: 'x' });
    const backup = {
      ageSeconds: expect.any(Number),
      savedAt: time.toISOString(),
      timeFrom: 'name',
      size: expect.any(Number),
      revision: 6,
      state: 'sound',
      path: join(folder, 'monday.zip'),
      entry: `s-${unix(time)}`,
    };
    expect(JSON.parse((await utl('verify', folder, '-w', 'json')).out)).toEqual({
      ok: true,
      problems: [],
      warnings: [],
      newest: backup,
      backups: [backup],
      ignored: [{ path: join(folder, 'notes'), detail: 'not a snapshot' }],
    });
  });

  it('snapshot verify requires a backup in each given path', async () => {
    const folder = folderOf({ a: snapshot, b: gzipSync(snapshot), notes: 'x' });
    const [a, b] = [join(folder, 'a'), join(folder, 'b')];
    expect(await verify(a, b)).toEqual({ problems: [], states: ['sound', 'sound'] });
    expect((await verify(a, join(folder, 'notes'))).problems).toEqual(['none']);
    expect((await verify(a, folderOf({}))).problems).toEqual(['none']);
    expect((await verify(a, join(folder, 'missing'))).problems).toEqual(['unreadable']);
  });

  it("a backup's age comes from its mtime if the file name has no timestamp, or a timestamp later than the mtime", async () => {
    for (const name of ['monday', named(1)]) {
      const path = join(folderOf({ [name]: snapshot }, ago(5)), name);
      expect((await verify(path, '--max-age=6h')).problems).toEqual([]);
      expect((await verify(path, '--max-age=4h')).problems).toEqual(['stale']);
    }
  });

  itWith("GNU's tar")(
    'a fresh copy, a fresh archive or a future date does not make an old backup count as recent',
    async () => {
      const folders = [
        folderOf({ [named(9)]: snapshot, 'latest.db': snapshot }),
        folderOf({ 'all.tar': tarOf({ 's.db': snapshot }, `--mtime=${rfc3339(ago(9))}`) }),
        folderOf({ 's.db': snapshot }, ago(-48)),
      ];
      for (const folder of folders) expect((await verify(folder, '--max-age=4h')).problems).toEqual(['stale']);
    },
  );

  it('snapshot verify fails if the newest backup is encrypted, but only warns about other encrypted files', async () => {
    expect(await verify(folderOf({ [named(1, '.zst.age')]: encrypted }))).toEqual({
      problems: ['unchecked'],
      states: ['unchecked'],
    });
    expect((await verify(folderOf({ [named(1, '.age')]: encrypted, [named(5)]: snapshot }))).problems).toEqual([
      'unchecked',
    ]);
    const older = folderOf({ [named(5, '.age')]: encrypted, [named(1)]: snapshot });
    const copy = folderOf({ 's.db': snapshot, 's.db.age': encrypted });
    utimesSync(join(copy, 's.db'), ago(1), ago(1));
    for (const folder of [older, copy])
      expect(await utl('verify', folder)).toMatchObject({
        code: 0,
        err: expect.stringMatching(/^Warning: 1 of 2 .*\.age\n$/),
      });
  });

  it('snapshot verify checks each snapshot in an archive, and detects an empty or missing snapshot', async () => {
    const flipped = Buffer.from(snapshot).fill('x', snapshot.length - 1);
    const several = folderOf({ 'all.tar': tarOf({ a: snapshot, b: flipped }) });
    expect((await verify(join(several, 'all.tar'))).states.toSorted()).toEqual(['damaged', 'sound']);
    expect((await verify(folderOf({ 'b.tgz': tarOf({ 'etcd-snapshot.db': '' }, '-z') }))).states).toEqual(['damaged']);
    const series = folderOf({ 'b1.tgz': tarOf({ s: snapshot }, '-z'), 'b2.tgz': resources });
    expect((await verify(series)).problems).toEqual(['damaged']);
  });

  it('snapshot verify detects a snapshot that lost its meta pages, whatever its name', async () => {
    const monday = Buffer.alloc(4 * 4096);
    // The header of page 2, an empty leaf.
    monday.write('02000000000000000200', 2 * 4096, 'hex');
    expect((await verify(folderOf({ monday }))).states).toEqual(['damaged']);
  });

  it("snapshot verify checks the snapshot in Kubespray's backup folder, not its v2 store", async () => {
    const folder = folderOf({ 'snapshot.db': snapshot, 'member/snap/db': v2Database });
    expect(await verify(folder)).toEqual({ problems: [], states: ['sound'] });
  });

  it('snapshot verify visits a folder only once, even through a symbolic link', async () => {
    const folder = folderOf({ 'sub/s.db': snapshot });
    symlinkSync(folder, join(folder, 'sub/up'));
    expect(await verify(folder)).toEqual({ problems: [], states: ['sound'] });
  });

  it('snapshot verify refuses --max-age=0, and refuses stdin together with other paths or --max-age', async () => {
    const folder = folderOf({ 's.db': snapshot });
    for (const argv of [
      [folder, '-'],
      ['-', '--max-age=1h'],
      [folder, '--max-age=0'],
    ])
      expect(await utl('verify', ...argv)).toMatchObject({ code: 128 });
  });

  it('snapshot list suggests snapshot verify on a terminal if the folder also has snapshots of other tools', async () => {
    const folder = folderOf({ 'etcd-1-20250101T000000Z-r6.db': snapshot, 'cut.db': snapshot.subarray(0, 3000) });
    expect(await utl('list', folder)).toMatchObject({ code: 0, err: '' });
    const { code, err } = await runOffline('etcdutl', ['snapshot', 'list', folder], { tty: true });
    expect(code).toBe(0);
    expect((await utl(...printedArguments(printedCommands(err)[0] ?? '').slice(1))).code).toBe(1);
  });
});

describe('checkBackups', () => {
  const options = () => ({
    files: nodeFiles,
    clock: systemClock,
    lockTimeoutMs: 0,
  });

  it('the backup check ignores a truncated file only while it is still growing', async () => {
    const folder = folderOf({ 'a.db': snapshot, 'b.db': snapshot.subarray(0, 3000) }, ago(0));
    const clock = {
      wallMs: (
        (now) => () =>
          now
      )(Date.now()),
    };
    const check = (wait: () => Promise<void>) => checkBackups([folder], { ...options(), clock, wait });
    expect((await check(async () => undefined)).problems).toMatchObject([{ code: 'damaged' }]);
    expect(await check(async () => appendFileSync(join(folder, 'b.db'), 'more'))).toMatchObject({
      problems: [],
      ignored: [{ detail: 'being written' }],
    });
  });

  it('the backup check does not count the database of a running member as a backup', async () => {
    const lock = (path: string) => Promise.reject(new FileError('flock', path, 'EWOULDBLOCK', 'locked'));
    const check = await checkBackups([folderOf({ 'etcd/member/snap/db': copied })], { ...options(), lock });
    expect(check.problems).toMatchObject([{ code: 'none', message: expect.stringContaining('running member') }]);
  });

  it('the backup check fails if a subfolder cannot be read', async () => {
    const folder = folderOf({ 's.db': snapshot, 'sub/s.db': snapshot });
    const list = (path: string): string[] => {
      if (path === folder) return readdirSync(path);
      throw new FileError('open', path, 'EACCES', 'permission denied');
    };
    const check = await checkBackups([folder], { ...options(), files: { ...nodeFiles, list } });
    expect(check.problems).toMatchObject([{ code: 'unreadable' }]);
  });

  it('the backup check stops at the limits for unpacked bytes and files', async () => {
    const folder = folderOf({ 's.zip': zipOf({ s: snapshot, other: Buffer.alloc(100_000) }) });
    const stateAt = async (maxBytes: number, maxFiles: number) =>
      (await checkBackups([folder], { ...options(), limit: { name: 'it', maxBytes }, maxFiles })).backups[0]?.state;
    const bytes = snapshot.length + 100_000;
    expect([await stateAt(bytes, 2), await stateAt(bytes - 1, 2), await stateAt(bytes, 1)]).toEqual([
      'sound',
      'unreadable',
      'unchecked',
    ]);
    expect(findFiles(nodeFiles, folder, 2)).toHaveLength(1);
    expect(() => findFiles(nodeFiles, folder, 1)).toThrow('more than 1 files');
  });
});
