// @also mutation
import { beforeEach, describe, expect, it } from 'vitest';
import { onRelease } from '../../../../src/base/index.ts';
import {
  type MemberRestoreOptions,
  type RestoredMember,
  restoreMember,
} from '../../../../src/offline/snapshot/index.ts';
import { warningOf } from '../../../support/advice.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { contentOf, databaseBytes, revisionKey, SAMPLE, uint64, withDigest } from './sample-snapshot.ts';

const SNAPSHOT = '/in/snap.db';
const DATA = '/out/data';
const DATABASE = `${DATA}/member/snap/db`;
const OLD = '/out/data.old-20261217T193000Z';

const record = (id: number, name: string, more: object = {}) =>
  JSON.stringify({ id, peerURLs: [`https://10.0.0.${id}:2380`], name, ...more });

/** Three voting members, a learner, and a member that never started. */
const MEMBERS = {
  '1': record(1, 'm1', { clientURLs: ['https://10.0.0.1:2379'] }),
  '2': record(2, 'm2'),
  '3': record(3, 'm3'),
  '4': record(4, 'm4', { isLearner: true }),
  '5': record(5, ''),
};

const snapshotOf = (members: Readonly<Record<string, string>>, more: object = {}) =>
  withDigest(databaseBytes({ ...SAMPLE, ...more, members }));

let files: MemoryFiles;
let given: { to: object; paths: readonly string[] }[];
beforeEach(() => {
  files = new MemoryFiles();
  files.put(SNAPSHOT, snapshotOf(MEMBERS));
  files.makeDirectories('/out');
  given = [];
});

const machine: NonNullable<MemberRestoreOptions['machine']> = {
  lock: async () => ({ held: true, ...onRelease(() => undefined) }),
  isLogInUse: () => false,
  freeBytes: () => 1e12,
};

const restore = (name: string, more: Partial<MemberRestoreOptions> = {}): Promise<RestoredMember> =>
  restoreMember({
    source: SNAPSHOT,
    dataDir: DATA,
    name,
    now: new Date('2026-12-17T19:30:00.123Z'),
    machine,
    files,
    ...more,
  });

/** Restores to a separate directory for this member, with otherwise the same options. */
const onHost = (name: string, more: Partial<MemberRestoreOptions> = {}) =>
  restore(name, { dataDir: `/out/${name}-${Math.random()}`, ...more });

describe('the revision of a restored member', () => {
  const auto = { replace: true, autoBump: true };
  /** A member that has served clients up to a revision, and compacted it. */
  function oldMember(revision: number, memberDir = `${DATA}/member`): void {
    const meta = { consistent_index: uint64(2), scheduledCompactRev: revisionKey(revision) };
    files.put(`${memberDir}/snap/db`, databaseBytes({ ...SAMPLE, meta, key: { [revisionKey(revision)]: '' } }));
    files.put(`${memberDir}/wal/1.wal`, Uint8Array.of(1));
  }

  it.each([
    [2, 1],
    [500_000_008, 1],
    [500_000_009, 2],
    [1_000_000_002, 2],
    [1_000_000_009, 2],
    [2_000_000_500, 3],
  ])(
    'a restore bumps the revision above the revision %i that the replaced member had reached',
    async (revision, steps) => {
      oldMember(revision);
      const warning = `the old member had reached revision ${revision}: restore every other host with --bump-revision=${steps}000000000, including hosts that are already restored`;
      expect(await restore('m1', auto)).toMatchObject({
        oldRevision: BigInt(revision),
        revisionNow: BigInt(steps * 1e9 + 9),
        warnings: steps === 1 ? [] : [warningOf(warning)],
      });
      expect(contentOf(files, DATABASE).meta?.scheduledCompactRev).toBe(revisionKey(steps * 1e9 + 9));
    },
  );

  it('a restore bumps the revision again if a restored etcd 3.3 has served reads, which its index does not show', async () => {
    const meta = { consistent_index: uint64(3), scheduledCompactRev: revisionKey(1_000_000_020) };
    const key = { [revisionKey(1_000_000_020)]: '' };
    files.put(DATABASE, databaseBytes({ ...SAMPLE, meta, key, members: MEMBERS }));
    files.put(`${DATA}/member/wal/1.wal`, Uint8Array.of(1));
    expect(await restore('m1', auto)).toMatchObject({ revisionNow: 2_000_000_009n });
  });

  it('a restore reports the revision of a snapshot whose last deletion is compacted, and bumps it as Go does', async () => {
    files.put(SNAPSHOT, snapshotOf(MEMBERS, { meta: { finishedCompactRev: revisionKey(12) } }));
    oldMember(12);
    expect(await restore('m1', { replace: true })).toMatchObject({ revision: 12n, revisionNow: 12n, warnings: [] });
    expect(await onHost('m1', { bumpRevision: 100n })).toMatchObject({ revision: 12n, revisionNow: 109n });
  });

  it('restored members get the same cluster ID even if their old revisions differed, the restore is repeated, or the bump is given explicitly', async () => {
    oldMember(1_000_000_500);
    oldMember(1_000_000_020, '/out/m2/member');
    const { clusterId } = await restore('m1', auto);
    expect(await restore('m1', auto)).toMatchObject({ clusterId });
    expect(await restore('m2', { ...auto, dataDir: '/out/m2' })).toMatchObject({ clusterId });
    expect(await onHost('m3', { bumpRevision: 2_000_000_000n })).toMatchObject({ clusterId });
  });

  it.each([`${OLD}/member`, `${DATA}/member.old-2`])(
    'a restore chooses a revision above the revision of the old data that an interrupted restore left in %s',
    async (path) => {
      oldMember(1_000_000_500, path);
      oldMember(5, `${DATA}/member.old-1`);
      expect(await restore('m1', { ...auto, peers: ['m2=', 'm3='] })).toMatchObject({
        revisionNow: 2_000_000_009n,
        oldRevision: undefined,
        warnings: [],
      });
    },
  );

  it('on a host without old data, a restore bumps the revision by one billion, whatever the order of the peers', async () => {
    const peers = ['x=https://a:1', 'y=https://b:1'];
    const { clusterId } = await onHost('m1', { ...auto, peers });
    expect(await onHost('m2', { ...auto, peers: peers.toReversed() })).toMatchObject({
      clusterId,
      revisionNow: 1_000_000_009n,
    });
    expect(given).toEqual([]);
  });

  it('a restore lowers the revision only on request, and warns about it', async () => {
    oldMember(20);
    expect((await restore('m1', { replace: true, bumpRevision: 10n })).warnings).toEqual([
      warningOf(
        'the revision goes back from 20 to 19: restart all clients that watch, or restore with --bump-revision=1000000000 on every host',
      ),
    ]);
    expect((await restore('m1', auto)).revisionNow).toBe(1_000_000_009n);
    oldMember(20);
    expect((await restore('m1', { replace: true, bumpRevision: 11n })).warnings).toEqual([]);
  });
});
