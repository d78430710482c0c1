import { afterEach, describe, expect, it } from 'vitest';
import { checkCompatible, bootstrapMember } from '../../../../src/server/member/bootstrap/bootstrap.ts';
import { MemberStartError } from '../../../../src/server/member/index.ts';
import { purgeFiles } from '../../../../src/server/member/storage/purge.ts';
import { dataDirPaths } from '../../../../src/storage/schema/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { ANYONE, Lab, peerUrl, put, type SomeOptions } from './support.ts';

let lab: Lab;
afterEach(() => lab?.stop());

const outcome = async (call: Promise<unknown>): Promise<string> =>
  lab.wait(
    call.then(
      () => 'done',
      (error: unknown) => (error as Error).message.replace('etcdserver: ', ''),
    ),
  );

const VALIDATE = 0;
const ENABLE = 1;
const CANCEL = 2;

describe('a downgrade', () => {
  it('a downgrade can only target the previous minor version, only one can run at a time, and it can be canceled', async () => {
    lab = await Lab.start(3);
    await lab.pass(5000);
    const { leader } = lab;
    const ask = (action: 0 | 1 | 2, version: string): Promise<string> =>
      outcome(leader.maintenance.downgrade({ action, version }, ANYONE));
    expect(await ask(VALIDATE, 'x')).toBe('wrong downgrade target version format');
    expect(await ask(VALIDATE, '3.5.0')).toBe('invalid downgrade target version');
    expect(await ask(VALIDATE, '3.7.0')).toBe('invalid downgrade target version');
    expect(await ask(VALIDATE, '3.6.0')).toBe('done');
    expect(await ask(CANCEL, '')).toBe('done');
    expect(await ask(ENABLE, '3.6')).toBe('done');
    expect(await ask(ENABLE, '3.6')).toMatch(/in progress|invalid downgrade target/);
    await lab.pass(5000);
    for (const member of lab.members) {
      const status = await lab.wait(member.maintenance.status(ANYONE));
      expect(status).toMatchObject({
        storageVersion: '3.6.0',
        downgradeInfo: { enabled: true, targetVersion: '3.6.0' },
      });
    }
    expect(await ask(CANCEL, '')).toBe('done');
    await lab.pass(10_000);
    const status = await lab.wait(leader.maintenance.status(ANYONE));
    expect(status).toMatchObject({ storageVersion: '3.7.0', downgradeInfo: { enabled: false, targetVersion: '' } });
  });
});

describe('hashes', () => {
  it('all members have the same hash, and the hash changes after a write', async () => {
    lab = await Lab.start(3);
    await lab.wait(lab.leader.kv.put(put('a', '1'), ANYONE));
    await lab.pass(300);
    const hashes = async (): Promise<Set<string>> => {
      const answers = lab.members.map(async (member) => {
        const { hash } = await lab.wait(member.maintenance.hash(ANYONE));
        const kv = await lab.wait(member.maintenance.hashKv({ revision: 0n }, ANYONE));
        return `${hash} ${kv.hash} ${kv.hash_revision} ${kv.compact_revision}`;
      });
      return new Set(await Promise.all(answers));
    };
    const before = await hashes();
    expect(before.size).toBe(1);
    await lab.wait(lab.leader.kv.put(put('a', '2'), ANYONE));
    await lab.pass(300);
    const after = await hashes();
    expect(after.size).toBe(1);
    expect(after).not.toEqual(before);
  });

  it('the periodic corruption check raises an alarm for the member whose hash differs', async () => {
    lab = await Lab.start(3, { corruptCheckMs: 5000 });
    await lab.wait(lab.leader.kv.put(put('a', '1'), ANYONE));
    await lab.pass(6000);
    const get = { action: 0, memberID: 0n, alarm: 0 } as const;
    expect((await lab.wait(lab.leader.maintenance.alarm(get, ANYONE))).alarms).toEqual([]);
    const [bad] = lab.followers;
    lab.network.tamper = (id, service) =>
      id === bad!.id
        ? { ...service, hashKv: async (request) => ({ ...(await service.hashKv(request)), hash: 1 }) }
        : service;
    await lab.pass(6000);
    expect((await lab.wait(lab.leader.maintenance.alarm(get, ANYONE))).alarms).toEqual([
      { memberID: bad!.id, alarm: 2 },
    ]);
  });
});

describe('a status', () => {
  it("Status reports the leader, the member's log position and the database size", async () => {
    lab = await Lab.start(3, { quotaBytes: 1_000_000 });
    await lab.wait(lab.leader.kv.put(put('a', 'x'.repeat(10_000)), ANYONE));
    await lab.pass(5000);
    for (const member of lab.members) {
      const status = await lab.wait(member.maintenance.status(ANYONE));
      expect(status).toMatchObject({ leader: lab.leader.id, isLearner: false, dbSizeQuota: 1_000_000n, errors: [] });
      expect(status.header).toMatchObject({ member_id: member.id, cluster_id: member.clusterId, revision: 2n });
      expect(status.raftAppliedIndex).toBe(status.raftIndex);
      expect(status.raftTerm).toBe(status.header?.raft_term);
      expect(status.dbSize).toBeGreaterThanOrEqual(status.dbSizeInUse);
      expect(status.dbSizeInUse).toBeGreaterThan(10_000n);
    }
  });
});

describe('a start', () => {
  const options = (change: SomeOptions): Parameters<typeof bootstrapMember>[0] => ({
    ...new Lab().options(0),
    ...change,
  });
  it.each<[string, SomeOptions, string]>([
    ['a name that the cluster does not have', { name: 'x' }, `couldn't find local name "x"`],
    ['URLs that the others were not told', { peerUrls: ['http://x:1'] }, '--initial-advertise-peer-urls=http://x:1'],
    [
      'two members of one URL',
      {
        initialCluster: new Map([
          ['m0', [peerUrl(0)]],
          ['m1', [peerUrl(0)]],
        ]),
      },
      'member exists with identical ID',
    ],
    ['a cluster to join that no one answers for', { initialClusterState: 'existing' }, 'cannot fetch cluster info'],
  ])('a member refuses to start with %s', async (_what, change, message) => {
    lab = new Lab();
    await expect(bootstrapMember(options(change))).rejects.toThrow(message);
    await expect(bootstrapMember(options(change))).rejects.toThrow(MemberStartError);
  });

  it('a mismatch of the advertised peer URLs has its own error code, because etcd logs it differently', async () => {
    lab = new Lab();
    const refused = bootstrapMember(options({ peerUrls: ['http://x:1'] }));
    await expect(refused).rejects.toMatchObject({ code: 'peerUrls' });
  });

  it('a member that was already bootstrapped and has lost its data refuses to start', async () => {
    lab = await Lab.start(3);
    const initialCluster = new Map([0, 1, 2].map((i) => [`m${i}`, [peerUrl(i)]]));
    await expect(bootstrapMember({ ...lab.options(1), initialCluster })).rejects.toThrow(
      'has already been bootstrapped',
    );
  });

  it("a member cannot join a cluster if its --initial-cluster does not match the cluster's member list", async () => {
    lab = await Lab.start(1);
    const joining = { ...lab.options(1), initialClusterState: 'existing' as const };
    const both = new Map([0, 1].map((i) => [`m${i}`, [peerUrl(i)]]));
    await expect(bootstrapMember({ ...joining, initialCluster: both })).rejects.toThrow('member count is unequal');
    await lab.wait(lab.leader.cluster.add({ peerURLs: [peerUrl(7)], isLearner: false }, ANYONE));
    await expect(bootstrapMember({ ...joining, initialCluster: both })).rejects.toThrow('no match found');
  });

  it.each([
    ['3.7.0', 'may'],
    ['3.5.0', 'may'],
    ['', 'may'],
    ['3.8.0', 'incompatible'],
    ['2.3.0', 'incompatible'],
  ])('the compatibility check for joining a cluster at version %s gives: %s', async (cluster, result) => {
    lab = new Lab();
    const member = { id: 2n, name: 'm', peerUrls: [], clientUrls: [], isLearner: false };
    const bootstrap = { memberId: 1n, clusterId: 9n, initialMembers: [], existing: [member] };
    const versions = (): Promise<object> => Promise.resolve({ server: '3.8.0', cluster, storage: '' });
    const ask = (() => ({ versions })) as unknown as Parameters<typeof checkCompatible>[0]['ask'];
    const checked = checkCompatible({ ask }, bootstrap, '3.7.1');
    if (result === 'may') await expect(checked).resolves.toBeUndefined();
    else await expect(checked).rejects.toThrow(result);
  });
});

describe('purging', () => {
  const paths = dataDirPaths('/data');
  const hex = (n: number): string => n.toString(16).padStart(16, '0');
  const log = (): void => undefined;

  /** Eight files of each kind, one for every tenth entry. */
  function eightOfEach(): MemoryFiles {
    lab = new Lab();
    const files = new MemoryFiles();
    for (let i = 0; i < 8; i++) {
      files.put(`${paths.walDir}/${hex(i)}-${hex(i * 10)}.wal`, new Uint8Array(1));
      files.put(`${paths.snapDir}/${hex(1)}-${hex(i * 10)}.snap`, new Uint8Array(1));
      files.put(`${paths.snapDir}/${hex(i * 10)}.snap.db`, new Uint8Array(1));
    }
    return files;
  }

  const snaps = (files: MemoryFiles): string[] => files.list(paths.snapDir).filter((file) => file.endsWith('.snap'));

  it('purging old WAL and snap files keeps the newest few and any that a restart needs', () => {
    const files = eightOfEach();
    purgeFiles(files, paths, { index: 45n, maxSnapFiles: 3, maxWalFiles: 2, log });
    expect(files.list(paths.walDir)).toEqual([4, 5, 6, 7].map((i) => `${hex(i)}-${hex(i * 10)}.wal`));
    expect(snaps(files)).toHaveLength(3);
    expect(files.list(paths.snapDir).filter((file) => file.endsWith('.db'))).toEqual(
      [50, 60, 70].map((i) => `${hex(i)}.snap.db`),
    );
  });

  it.each([
    ['--max-snapshots=0', { maxSnapFiles: 0, maxWalFiles: 1 }, 16, 1],
    ['--max-wals=0', { maxSnapFiles: 1, maxWalFiles: 0 }, 1, 8],
  ])('no WAL or snap file is purged with %s', (_, limits, inSnapDir, inWalDir) => {
    const files = eightOfEach();
    purgeFiles(files, paths, { index: 70n, ...limits, log });
    expect([files.list(paths.snapDir).length, files.list(paths.walDir).length]).toEqual([inSnapDir, inWalDir]);
  });

  it("purging keeps the WAL segment that holds the snapshot's entry, even if that entry is the segment's last", () => {
    const files = eightOfEach();
    purgeFiles(files, paths, { index: 69n, maxSnapFiles: 1, maxWalFiles: 1, log });
    expect(files.list(paths.walDir)).toEqual([6, 7].map((i) => `${hex(i)}-${hex(i * 10)}.wal`));
  });

  it('purging keeps the current snap file, even if snap files with a higher term exist', () => {
    const files = eightOfEach();
    files.put(`${paths.snapDir}/${hex(9)}-${hex(5)}.snap`, new Uint8Array(1));
    purgeFiles(files, paths, { index: 70n, maxSnapFiles: 1, maxWalFiles: 1, log });
    expect(snaps(files)).toEqual([`${hex(1)}-${hex(70)}.snap`, `${hex(9)}-${hex(5)}.snap`]);
  });
});

it.each([
  ['3.4.0', 0n],
  ['3.5.0', 1n],
])(
  'in a cluster of version %s, auth status writes %s log entries, because etcd 3.4 crashes at that entry',
  async (version, entries) => {
    lab = await Lab.start(1, { version });
    await lab.pass(200);
    const index = async () => (await lab.leader.maintenance.status(ANYONE)).raftIndex;
    const before = await index();
    await lab.wait(lab.leader.auth.status(ANYONE));
    expect((await index()) - before).toBe(entries);
  },
);
