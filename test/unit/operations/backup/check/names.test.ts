import { expect, it } from 'vitest';
import { namesChecksumFile } from '../../../../../src/operations/backup/check/checksums.ts';
import { hasPartOfDate } from '../../../../../src/operations/backup/check/dates.ts';
import * as names from '../../../../../src/operations/backup/check/names.ts';

it.each<[string, (name: string) => boolean, yes: string, no: string]>([
  [
    'a download',
    names.isDownload,
    'a.part a.partial a.filepart a.tmp a.TEMP a.crdownload a.download a.db.6bD1f0aE a.gz.1234567a',
    'a.part.db apart a.db.20260120 a.db.6bd1f0a a.db.6bd1f0ae1 a.txt.6bd1f0ae',
  ],
  [
    'a backup',
    names.mentionsBackup,
    'etcd snap backup on-demand x.db etcd-catalog etcd-login etcd.shop',
    'dbus x etcd.yaml etcd.yml etcd.env etcd.sh etcd.log etcd-logs-1 log-etcd',
  ],
  [
    'a snapshot by its extension',
    names.hasSnapshotExtension,
    'a.db a.SNAP a.snapshot a.db.gz.age db snapshot etcd.backup.gz',
    'a.db.1 adb dba my-etcd.backup a.gz',
  ],
  [
    'a snapshot',
    names.namesSnapshot,
    'etcd-20260120.gz etcd-20260120-12_3',
    'etcd x-20260120 etcd-20260120-a1 etcd-20260120-1a',
  ],
  ['a packed file', names.namesPackedFile, 'a.gz a.tgz a.xz a.txz a.bz a.tbz2 a.lz4 a.age', 'a.gz.1 a.tar a.log.gz'],
  ['an encrypted file', names.namesEncryptedFile, 'a.enc a.AES a.encrypted', 'a.enc.db a.age'],
  ['a checksum file', namesChecksumFile, 'a.db.sha256 a.md5sum.txt SHA256SUMS checksums.txt', 'a.db summary.txt'],
  [
    'a part of a date',
    hasPartOfDate,
    '2603 a-260301 a-99999999.db a-12-25 a_12.25_b 2026-W52',
    'a-1 a-123 a-12345 a-1234567 a2603 2603a a-1-25 a-12-2 ip-10-12-11-25 10.12.11.25',
  ],
])('the names that stand for %s', (_, isMatch, yes, no) => {
  expect([...yes.split(' '), ...no.split(' ')].filter((name) => isMatch(name))).toEqual(yes.split(' '));
});

it.each([
  ['e-Mon.db', 'e-*.db'],
  ['2026/01/e.db', '*/e.db'],
  ['b/2026/e.db', 'b/*/e.db'],
  ['b2026/e.db', 'b2026/e.db'],
  ['b/2026x/e.db', 'b/2026x/e.db'],
  ['c1/e-20260120-r15/2/e.db', 'c1/e-*-r0/2/e.db'],
  ['e-20260120-h2-r15.db', 'e-*-r0.db'],
  ['c1/e-17.db', 'c1/e-0.db'],
  ['CEST/e-20260120', 'CET/e-*'],
])('the job of %s is %s', (path, job) => {
  expect(names.jobOf(path)).toBe(job);
});

it('names have the same form if they differ in numbers, months and weekdays', () => {
  expect(names.formOf('e-Monday-Sept-17.db')).toBe('e-0-0-0.db');
});
