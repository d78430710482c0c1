import { afterEach, describe, expect, it } from 'vitest';
import type { LogEvent } from '../../../../src/base/index.ts';
import { Member, MemberStartError, type PeerService } from '../../../../src/server/member/index.ts';
import { etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { ANYONE, Lab, peerUrl, put, type SomeOptions } from './support.ts';

let lab: Lab;
let events: LogEvent[] = [];
afterEach(async () => {
  await lab?.stop();
  events = [];
});

const log = (event: LogEvent): void => void events.push(event);
const messages = (): string[] => events.map(({ message }) => message);
const tamperHash =
  (...ids: readonly bigint[]) =>
  (id: bigint, service: PeerService): PeerService =>
    ids.includes(id)
      ? { ...service, hashKv: async (request) => ({ ...(await service.hashKv(request)), hash: Number(id % 1000n) }) }
      : service;
const alarms = async (): Promise<readonly object[]> => {
  const get = { action: 0, memberID: 0n, alarm: 0 } as const;
  return (await lab.wait(lab.leader.maintenance.alarm(get, ANYONE))).alarms;
};

async function compacted(size: number, options: SomeOptions = {}): Promise<void> {
  lab = await Lab.start(size, { compactHashCheckMs: 5000, log, ...options });
  for (const value of ['1', '2', '3']) await lab.wait(lab.leader.kv.put(put('a', value), ANYONE));
  await lab.wait(lab.leader.kv.compact({ revision: 3n, physical: true }, ANYONE));
  await lab.pass(300);
}

it.each([
  ['revision', { header: { cluster_id: 0n, member_id: 0n, raft_term: 0n, revision: 5n } }],
  ['compacted revision', { compact_revision: 4n }],
])("a follower whose %s is ahead of the leader's gets a CORRUPT alarm", async (_, ahead) => {
  await compacted(2, { compactHashCheckMs: 0, corruptCheckMs: 1000 });
  lab.network.tamper = (_id, service) => ({
    ...service,
    hashKv: async (request) => ({ ...(await service.hashKv(request)), ...ahead }),
  });
  await lab.pass(1500);
  expect(await alarms()).toEqual([{ memberID: lab.followers[0]!.id, alarm: 2 }]);
});

describe('hashes of compactions', () => {
  it("once the members' hashes for a compaction have matched, they are not compared again", async () => {
    await compacted(3);
    await lab.pass(11_000);
    expect(messages()).toContain('starting compact hash check');
    expect(messages().filter((each) => each === 'successfully checked hash on whole cluster')).toHaveLength(1);
    expect(events).toContainEqual({
      level: 'info',
      message: 'finished compaction hash check',
      fields: { 'number-of-hashes-checked': 0 },
    });
    expect(await alarms()).toEqual([]);
  });

  it("each member whose compaction hash differs from the majority's gets a CORRUPT alarm", async () => {
    await compacted(3);
    const [bad] = lab.followers;
    lab.network.tamper = tamperHash(bad!.id);
    await lab.pass(6000);
    expect(await alarms()).toEqual([{ memberID: bad!.id, alarm: 2 }]);
    expect(messages()).toContain('Detected compaction hash mismatch');
  });

  it("the leader gets a CORRUPT alarm if its compaction hash differs from the majority's", async () => {
    await compacted(3);
    const others = lab.followers.map(({ id }) => id);
    lab.network.tamper = (id, service) =>
      others.includes(id)
        ? { ...service, hashKv: async (request) => ({ ...(await service.hashKv(request)), hash: 7 }) }
        : service;
    await lab.pass(6000);
    expect(await alarms()).toEqual([{ memberID: lab.leader.id, alarm: 2 }]);
  });

  it('if all compaction hashes differ, a CORRUPT alarm is raised for the whole cluster', async () => {
    await compacted(3);
    lab.network.tamper = tamperHash(...lab.followers.map(({ id }) => id));
    await lab.pass(6000);
    expect(await alarms()).toEqual([{ memberID: 0n, alarm: 2 }]);
  });

  it.each<[string, (service: PeerService) => PeerService, string]>([
    [
      'does not answer',
      (service) => ({ ...service, hashKv: () => Promise.reject(etcdErrors.futureRevision()) }),
      'no response',
    ],
    [
      'has compacted at another revision',
      (service) => ({
        ...service,
        hashKv: async (request) => ({ ...(await service.hashKv(request)), hash: 1, compact_revision: 2n }),
      }),
      "the peer's CompactRevision 2 doesn't match leader's CompactRevision -1",
    ],
  ])(
    'the compaction hash check raises no alarm for a member that %s, and asks that member again',
    async (_what, change, reason) => {
      await compacted(3);
      const [other] = lab.followers;
      lab.network.tamper = (id, service) => (id === other!.id ? change(service) : service);
      await lab.pass(6000);
      expect(events).toContainEqual(
        expect.objectContaining({ message: "Skipped peer's hash", fields: expect.objectContaining({ reason }) }),
      );
      expect(await alarms()).toEqual([]);
      lab.network.tamper = (_id, service) => service;
      await lab.pass(6000);
      expect(messages()).toContain('successfully checked hash on whole cluster');
    },
  );

  it('compaction hashes are not compared in a single-member cluster or when the check is disabled', async () => {
    await compacted(1);
    await lab.pass(6000);
    expect(messages()).not.toContain('successfully checked hash on whole cluster');
    await lab.stop();
    events = [];
    await compacted(3, { compactHashCheckMs: 0 });
    await lab.pass(70_000);
    expect(messages()).not.toContain('starting compact hash check');
  });
});

describe('a check of hashes before the start', () => {
  const initialCluster = new Map([0, 1, 2].map((i) => [`m${i}`, [peerUrl(i)]]));
  const files = [0, 1, 2].map(() => new MemoryFiles());
  const onDisk = (i: number): SomeOptions => ({ storage: { dataDir: '/data', files: files[i]! }, initialCluster, log });

  /** Starts three members on disk and stops the last member. */
  async function stopped(): Promise<bigint> {
    for (let i = 0; i < 3; i++) files[i] = new MemoryFiles();
    lab = new Lab();
    for (let i = 0; i < 3; i++) await lab.add({ ...lab.options(i), ...onDisk(i), initialCorruptCheck: true });
    await lab.wait(Promise.all(lab.members.map(({ whenReady }) => whenReady)));
    await lab.wait(lab.leader.kv.put(put('a', '1'), ANYONE));
    await lab.pass(300);
    const last = lab.members.pop();
    await lab.wait(last!.stop());
    await lab.until(() => lab.members.some(({ id, leaderId }) => id === leaderId));
    return last!.id;
  }

  const restart = (): Promise<Member> =>
    lab.wait(Member.start({ ...lab.options(2), ...onDisk(2), initialCorruptCheck: true }));

  it('a new member skips the initial corruption check', async () => {
    await stopped();
    expect(messages()).not.toContain('starting initial corruption check');
  });

  it('the initial corruption check accepts a member whose data has the same hash as on the other members', async () => {
    await stopped();
    const member = await restart();
    lab.members.push(member);
    await lab.wait(member.whenReady);
    expect(messages()).toContain('starting initial corruption check');
    expect(messages()).toContain('initial corruption checking passed; no corruption');
  });

  it("the initial corruption check refuses to start a member whose hash differs from the other members', and leaves its files unchanged", async () => {
    const id = await stopped();
    lab.network.tamper = tamperHash(...lab.members.map((member) => member.id));
    const text = `${id.toString(16)} found data inconsistency with peers`;
    await expect(restart()).rejects.toThrow(new MemberStartError(text));
    expect(messages().filter((each) => each === 'found different hash values from remote peer')).toHaveLength(2);
    expect(events.at(-1)).toEqual({ level: 'error', message: 'checkInitialHashKV failed', fields: { error: text } });
    lab.network.tamper = (_id, service) => service;
    lab.members.push(await restart());
  });

  it.each<[string, () => Error, string]>([
    ['are behind', () => etcdErrors.futureRevision(), 'cannot fetch hash from slow remote peer'],
    ['are ahead', () => etcdErrors.compacted(), 'cannot fetch hash from remote peer; local member is behind'],
    ['are of another cluster', () => etcdErrors.clusterIdMismatch(), 'cluster ID mismatch'],
    ['are not there', () => new Error('connection refused'), 'failed hash kv request'],
  ])('the initial corruption check passes when the other members %s', async (_what, error, message) => {
    await stopped();
    lab.network.tamper = (_id, service) => ({ ...service, hashKv: () => Promise.reject(error()) });
    lab.members.push(await restart());
    expect(messages().filter((each) => each === message)).toHaveLength(2);
  });

  it('the initial corruption check passes when the other members have a different compact revision', async () => {
    await stopped();
    lab.network.tamper = (_id, service) => ({
      ...service,
      hashKv: async (request) => ({ ...(await service.hashKv(request)), hash: 1, compact_revision: 2n }),
    });
    lab.members.push(await restart());
    expect(messages()).toContain('found different compact revision values from remote peer');
  });
});
