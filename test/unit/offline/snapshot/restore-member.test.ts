// @also mutation
import { beforeEach, describe, expect, it } from 'vitest';
import { onRelease } from '../../../../src/base/index.ts';
import {
  type MemberRestoreOptions,
  type RestoredMember,
  restoreMember,
} from '../../../../src/offline/snapshot/index.ts';
import { withText } from '../../../support/advice.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { MEMBERS, record, snapshotOf } from './sample-members.ts';
import { contentOf, databaseBytes, SAMPLE } from './sample-snapshot.ts';

const SNAPSHOT = '/in/snap.db';
const DATA = '/out/data';
const DATABASE = `${DATA}/member/snap/db`;

let files: MemoryFiles;
beforeEach(() => {
  files = new MemoryFiles();
  files.put(SNAPSHOT, snapshotOf(MEMBERS));
  files.makeDirectories('/out');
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

const namesOf = ({ members }: RestoredMember): string[] => members.map(({ name }) => name);

describe('a member restored by its name', () => {
  it("a member restored with --as belongs to a new cluster of the snapshot's voting members", async () => {
    const restored = await restore('m2', { bumpRevision: 100n, markCompacted: true });
    expect(restored).toMatchObject({ name: 'm2', learners: ['m4'], revision: 9n, revisionNow: 109n, movedAside: {} });
    expect(namesOf(restored)).toEqual(['m1', 'm2', 'm3']);
    const { members = {} } = contentOf(files, DATABASE);
    const stored = Object.values(members).map((text) => String(JSON.parse(text).peerURLs[0]));
    expect(stored.toSorted()).toEqual(['https://10.0.0.1:2380', 'https://10.0.0.2:2380', 'https://10.0.0.3:2380']);
  });

  it.each([
    ['\x08\x01\x10\x01', /has a NOSPACE alarm.*: etcdctl alarm resolve$/],
    ['\x08\x01\x10\x02', /has a CORRUPT alarm.*: etcdctl alarm disarm$/],
  ])('restore --as warns if the snapshot has an alarm (case %#)', async (alarm, warning) => {
    expect((await onHost('m1')).warnings).toEqual([]);
    files.put(SNAPSHOT, snapshotOf(MEMBERS, { alarm: { [alarm]: '' } }));
    expect(withText((await onHost('m1')).warnings)).toEqual([expect.stringMatching(warning)]);
  });

  it('members restored with --as get the same cluster ID only if they use the same snapshot and options', async () => {
    const { clusterId } = await onHost('m1');
    expect((await onHost('m2')).clusterId).toBe(clusterId);
    async function* pipe() {
      yield files.bytes(SNAPSHOT);
    }
    expect((await onHost('m3', { source: pipe() })).clusterId).toBe(clusterId);
    const peers = ['m3=https://10.0.0.9:2380'];
    expect((await onHost('m1', { peers })).clusterId).not.toBe(clusterId);
    expect((await onHost('m1', { bumpRevision: 5n, markCompacted: true })).clusterId).not.toBe(clusterId);
    files.put(SNAPSHOT, snapshotOf(MEMBERS, { lease: {} }));
    expect((await onHost('m1')).clusterId).not.toBe(clusterId);
  });

  it("restore --as gives the same cluster ID for a stopped member's database as for its snapshot", async () => {
    const { clusterId } = await onHost('m1');
    files.put(SNAPSHOT, databaseBytes({ ...SAMPLE, members: MEMBERS }));
    expect((await onHost('m2', { skipHashCheck: true })).clusterId).toBe(clusterId);
  });

  it('restore --as can change, add and omit members with --peer', async () => {
    const peers = ['m2=https://a:1', 'm2=https://b:1', 'm3=', 'm4=https://c:1', 'new=https://d:1'];
    const restored = await restore('new', { peers });
    expect(restored.members.map(({ name, peerUrls }) => [name, ...peerUrls])).toEqual([
      ['m1', 'https://10.0.0.1:2380'],
      ['m2', 'https://a:1', 'https://b:1'],
      ['m4', 'https://c:1'],
      ['new', 'https://d:1'],
    ]);
    expect(restored.learners).toEqual([]);
  });

  it.each<[string, readonly string[], string]>([
    ['m9', [], 'the snapshot has no member "m9"; it has m1, m2, m3'],
    ['m3', ['m3='], 'the snapshot has no member "m3"; it has m1, m2'],
    ['m4', [], 'm4 is a learner, and only voting members are restored'],
    ['m1', ['m9='], '--peer cannot leave out "m9": the snapshot has no such member'],
    [
      'm1',
      ['m2=https://10.0.0.1:2380', 'm2=https://a:1'],
      'the new cluster has the peer URL "https://10.0.0.1:2380" twice',
    ],
    ['m1', ['m2'], '--peer must have the form NAME=URL or NAME=, not: m2'],
    ['m1', ['m2=x'], 'URL scheme must be http, https, unix, or unixs: x'],
  ])('restore --as=%s with the peers %j is refused before anything is copied', async (name, peers, message) => {
    await expect(restore(name, { peers })).rejects.toMatchObject({ message });
    expect(files.calls.filter((call) => /^(write|mkdir \/out\/)/.test(call))).toEqual([]);
  });

  it('restore --as restores a member only once if an old restore left a duplicate record of it', async () => {
    files.put(SNAPSHOT, snapshotOf({ ...MEMBERS, '6': record(1, 'm1', { id: 6 }) }));
    expect(namesOf(await restore('m1'))).toEqual(['m1', 'm2', 'm3']);
  });

  it.each([
    ['3.3.0', [], true],
    ['3.5.0', [], true],
    ['3.6.0', [], false],
    ['3.3.0', ['m2=', 'm3=https://a:1'], false],
  ])(
    'restore --as says whether the snapshot may list removed members (etcd %s, peer changes %j, expected: %s)',
    async (clusterVersion, peers, may) => {
      files.put(SNAPSHOT, snapshotOf(MEMBERS, { cluster: { clusterVersion } }));
      expect((await restore('m1', { peers })).mayHaveFormer).toBe(may);
    },
  );

  it('restore --as fails if two members have the same name, or if the snapshot has no members', async () => {
    files.put(SNAPSHOT, snapshotOf({ ...MEMBERS, '6': record(6, 'm1') }));
    await expect(restore('m2')).rejects.toThrow('the snapshot has several members named "m1"');
    files.put(SNAPSHOT, snapshotOf({}));
    await expect(restore('m1')).rejects.toThrow('no member "m1"; it has no named members');
    expect(namesOf(await restore('m1', { peers: ['m1=https://a:1'] }))).toEqual(['m1']);
  });
});
