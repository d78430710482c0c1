// @also mutation
import { describe, expect, it } from 'vitest';
import { FileError, onRelease } from '../../../../src/base/index.ts';
import { restoreMember } from '../../../../src/offline/snapshot/index.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { DATA, DATABASE, RestoreBench, SNAPSHOT } from './restore-bench.ts';
import { MEMBERS, snapshotOf } from './sample-members.ts';

const machine = {
  lock: async () => ({ held: true, ...onRelease(() => undefined) }),
  isLogInUse: () => false,
  freeBytes: () => 1e12,
};

const restoreAs = (files: MemoryFiles, more: Partial<Parameters<typeof restoreMember>[0]> = {}) =>
  restoreMember({ source: SNAPSHOT, dataDir: DATA, name: 'm1', machine, files, ...more });

/** Runs a restore that can change nothing after the first call that matches `last`, as if it had been killed. */
async function kill({ files }: RestoreBench, last: RegExp, restore: () => Promise<unknown>): Promise<void> {
  let isKilled = false;
  files.fault = (operation, path) => {
    if (isKilled) return 'EIO';
    isKilled = last.test(`${operation} ${path}`);
    return undefined;
  };
  await expect(restore()).rejects.toThrow('input/output error');
  files.fault = () => undefined;
}

const leftovers = (bench: RestoreBench): string[] =>
  bench.made().filter((path) => /\.restoring|\.part$|db\.tmp/.test(path));

describe.each([undefined, '/logs/wal'])('with the --wal-dir %s', (walDir) => {
  const where = walDir === undefined ? {} : { walDir };

  it.each([
    ['the flags of etcdutl', (bench: RestoreBench) => bench.restore({ ...where, machine })],
    ['--as', (bench: RestoreBench) => restoreAs(bench.files, where)],
  ])('a restore with %s removes the files of a killed restore, and succeeds', async (_, restore) => {
    const bench = new RestoreBench(snapshotOf(MEMBERS));
    await kill(bench, /^sync .*member\.restoring\/snap\/db$/, () => restore(bench));
    expect(leftovers(bench)).toContain(`${DATA}/member.restoring/snap/db`);
    await restore(bench);
    expect(leftovers(bench)).toEqual([]);
    expect(bench.made()).toContain(DATABASE);
  });

  it.each([
    ['while it copied the old database', /^open .*db\.part$/, ['20260103T000000Z']],
    [
      'before it put the new database in place',
      /^rename \S*member\.restoring\/snap\/db /,
      ['20260102T000000Z', '20260103T000000Z'],
    ],
  ])('restore --replace removes the copies of a restore that was killed %s', async (_, last, kept) => {
    const bench = new RestoreBench(snapshotOf(MEMBERS));
    const replace = (day: number) =>
      restoreAs(bench.files, { ...where, replace: true, now: new Date(Date.UTC(2026, 0, day)) });
    await replace(1);
    const old = bench.files.bytes(DATABASE);
    await kill(bench, last, () => replace(2));
    expect(leftovers(bench).filter((path) => !path.includes('.restoring'))).not.toEqual([]);
    await replace(3);
    expect(leftovers(bench)).toEqual([]);
    expect([...new Set(bench.made().flatMap((path) => /\.old-(\w+)/.exec(path)?.[1] ?? []))]).toEqual(kept);
    expect(bench.files.bytes(`${DATA}.old-${kept[0]}/member/snap/db`)).toEqual(old);
  });
});

it('a restore keeps the files of a restore that still holds the lock of the data directory', async () => {
  const bench = new RestoreBench();
  bench.files.put(`${DATA}/member.restoring/snap/db`, Uint8Array.of(7));
  const lock = (path: string) => Promise.reject(new FileError('lock', path, 'EWOULDBLOCK', 'busy'));
  await expect(bench.restore({ machine: { lock } })).rejects.toThrow('another restore is running');
  expect(bench.files.bytes(`${DATA}/member.restoring/snap/db`)).toEqual(Uint8Array.of(7));
});

it('a restore refuses a data directory that has other files beside those of a killed restore', async () => {
  const bench = new RestoreBench();
  for (const name of ['member.restoring/snap/db', 'notes']) bench.files.put(`${DATA}/${name}`, Uint8Array.of(7));
  await expect(bench.restore({ machine })).rejects.toThrow('not empty');
});

it('restore --replace keeps the log that a killed restore has saved if the member has lost its database since', async () => {
  const bench = new RestoreBench(snapshotOf(MEMBERS));
  const saved = ['snap/db.part', 'wal/1.wal'].map((name) => `${DATA}.old-20260101T000000Z/member/${name}`);
  for (const path of saved) bench.files.put(path, Uint8Array.of(7));
  await restoreAs(bench.files, { replace: true });
  expect(bench.made()).toContain(saved[1]);
});

it.each([[['snap/db']], [['snap/db', 'snap/db.part']], [[]]])(
  'restore --replace keeps the member that an earlier restore has moved aside, with its log and the files %j',
  async (names) => {
    const bench = new RestoreBench(snapshotOf(MEMBERS));
    await restoreAs(bench.files);
    const saved = [...names, 'wal/1.wal'].map((name) => `${DATA}.old-20260101T000000Z/member/${name}`);
    for (const path of saved) bench.files.put(path, Uint8Array.of(7));
    await restoreAs(bench.files, { replace: true });
    expect(bench.made()).toEqual(expect.arrayContaining(saved));
  },
);
