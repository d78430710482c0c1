import { afterEach, describe, expect, it } from 'vitest';
import type { Caller, Member, WatchSink } from '../../../../src/server/member/index.ts';
import type { WatchResponse } from '../../../../src/protocol/wire/index.ts';
import type { Message } from '../../../../src/server/raft/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { until } from '../../../support/until.ts';
import { ANYONE, bytes, Lab, peerUrl, put, range, text, valueOf } from './support.ts';

let lab: Lab;
afterEach(() => lab.stop());

const outcome = async (call: Promise<unknown>): Promise<string> =>
  lab.wait(
    call.then(
      () => 'done',
      (error: unknown) => (error as Error).message.replace('etcdserver: ', ''),
    ),
  );

const PASSWORD = 'a-secret-that-must-not-show';

async function addUser(member: Member, name: string, role: string): Promise<void> {
  const user = { name, password: PASSWORD, options: undefined, hashedPassword: '' };
  await lab.wait(member.auth.userAdd(user, ANYONE));
  await lab.wait(member.auth.roleAdd({ name: role }, ANYONE));
  await lab.wait(member.auth.userGrantRole({ user: name, role }, ANYONE));
}

/** A user `root`, a user `alice` who may read and write keys that begin with `a`, and authentication turned on. */
async function guard(member: Member): Promise<void> {
  await addUser(member, 'root', 'root');
  await addUser(member, 'alice', 'readers');
  const perm = { permType: 2 as const, key: bytes('a'), range_end: bytes('b') };
  await lab.wait(member.auth.roleGrantPermission({ name: 'readers', perm }, ANYONE));
  await lab.wait(member.auth.enable(ANYONE));
}

const signIn = async (member: Member, name: string): Promise<Caller> => ({
  token: (await lab.wait(member.auth.authenticate({ name, password: PASSWORD }, ANYONE))).token,
});

const SOMEBODY: Caller = { token: 'nonsense.1' };

describe('authentication', () => {
  it('a token issued by one member is accepted by every member', async () => {
    lab = await Lab.start(3);
    await guard(lab.leader);
    const alice = await signIn(lab.followers[0]!, 'alice');
    expect(alice.token).toMatch(/^[a-zA-Z]{16}\.\d+$/);
    for (const member of lab.members) {
      expect(await outcome(member.kv.put(put('a1', 'x'), alice))).toBe('done');
      expect(await outcome(member.kv.put(put('b1', 'x'), alice))).toBe('permission denied');
      expect(await outcome(member.kv.range(range('b1'), alice))).toBe('permission denied');
      expect(await outcome(member.kv.put(put('a1', 'x'), ANYONE))).toBe('user name is empty');
      expect(await outcome(member.kv.put(put('a1', 'x'), SOMEBODY))).toBe('invalid auth token');
    }
  });

  it('every member rejects a wrong password', async () => {
    lab = await Lab.start(3);
    await guard(lab.leader);
    for (const member of lab.members) {
      const call = member.auth.authenticate({ name: 'alice', password: 'wrong' }, ANYONE);
      expect(await outcome(call)).toBe('authentication failed, invalid user ID or password');
    }
  });

  it('cluster-wide operations require an administrator', async () => {
    lab = await Lab.start(1);
    const { leader } = lab;
    await guard(leader);
    const alice = await signIn(leader, 'alice');
    const root = await signIn(leader, 'root');
    const calls: Record<string, (caller: Caller) => Promise<unknown>> = {
      compact: (caller) => leader.kv.compact({ revision: 1n, physical: false }, caller),
      'a list of users': (caller) => leader.auth.userList(caller),
      'a snapshot': (caller) => leader.maintenance.snapshot(caller),
      'a hash': (caller) => leader.maintenance.hashKv({ revision: 0n }, caller),
      defragment: (caller) => leader.maintenance.defragment(caller),
      alarm: (caller) => leader.maintenance.alarm({ action: 2, memberID: 0n, alarm: 1 }, caller),
      'a new member': (caller) => leader.cluster.add({ peerURLs: ['http://n:1'], isLearner: true }, caller),
      'no more authentication': (caller) => leader.auth.disable(caller),
    };
    for (const call of Object.values(calls)) {
      expect(await outcome(call(alice))).toBe('permission denied');
      expect(await outcome(call(ANYONE))).toBe('user name is empty');
    }
    for (const call of Object.values(calls)) expect(await outcome(call(root))).toBe('done');
    expect(await outcome(leader.kv.put(put('anything', 'x'), ANYONE))).toBe('done');
  });

  it('a member lets users read their own user record and their own roles', async () => {
    lab = await Lab.start(1);
    await guard(lab.leader);
    const alice = await signIn(lab.leader, 'alice');
    expect((await lab.wait(lab.leader.auth.userGet({ name: 'alice' }, alice))).roles).toEqual(['readers']);
    expect((await lab.wait(lab.leader.auth.roleGet({ role: 'readers' }, alice))).perm).toHaveLength(1);
    expect(await outcome(lab.leader.auth.userGet({ name: 'root' }, alice))).toBe('permission denied');
  });

  it('a request that was authenticated before an auth change must be retried', async () => {
    lab = await Lab.start(3);
    await guard(lab.leader);
    const alice = await signIn(lab.leader, 'alice');
    const root = await signIn(lab.leader, 'root');
    const racing = outcome(lab.leader.kv.put(put('a1', 'x'), alice));
    await lab.wait(lab.leader.auth.roleAdd({ name: 'other' }, root));
    expect(await racing).toMatch(/done|revision of auth store is old/);
    expect(await outcome(lab.leader.kv.put(put('a1', 'x'), alice))).toBe('done');
  });

  it('permissions are checked for every new watcher', async () => {
    lab = await Lab.start(1);
    await guard(lab.leader);
    const alice = await signIn(lab.leader, 'alice');
    const responses: WatchResponse[] = [];
    const sink: WatchSink = {
      isReady: () => true,
      send: (response) => void responses.push(response),
      end: () => undefined,
    };
    const session = lab.leader.watch(alice, sink);
    for (const key of ['a1', 'b1']) {
      session.request({
        create_request: {
          key: bytes(key),
          range_end: bytes(''),
          start_revision: 0n,
          progress_notify: false,
          filters: [],
          prev_kv: false,
          watch_id: 0n,
          fragment: false,
        },
      });
    }
    await lab.pass(100);
    await lab.wait(lab.leader.kv.put(put('a1', 'seen'), alice));
    await lab.pass(100);
    expect(responses.map(({ created, canceled, cancel_reason }) => [created, canceled, cancel_reason])).toEqual([
      [true, false, ''],
      [true, true, expect.stringContaining('permission denied')],
      [false, false, ''],
    ]);
    expect(responses.flatMap(({ events }) => events.map(({ kv }) => text(kv?.value)))).toEqual(['seen']);
  });

  it("with authentication on, the leader still revokes users' expired leases", async () => {
    lab = await Lab.start(1);
    await guard(lab.leader);
    const alice = await signIn(lab.leader, 'alice');
    await lab.wait(lab.leader.lease.grant({ ID: 1n, TTL: 5n }, alice));
    await lab.wait(lab.leader.kv.put(put('a1', 'x', 1n), alice));
    await lab.pass(7000);
    expect(valueOf(await lab.wait(lab.leader.kv.range(range('a1'), alice)))).toBeUndefined();
  });

  it('authentication stays on after a restart, and no password is stored on disk', async () => {
    const files = new MemoryFiles();
    const storage = { dataDir: '/data', files, segmentBytes: 100_000 };
    lab = await Lab.start(1, { storage });
    const [member] = lab.members.splice(0);
    await guard(member!);
    await signIn(member!, 'alice');
    await lab.wait(member!.stop());
    for (const path of ['/data/member/snap/db', '/data/member/wal/0000000000000000-0000000000000000.wal']) {
      const content = Buffer.from(files.bytes(path)).toString('latin1');
      expect(content).toContain('alice');
      expect(content).not.toContain(PASSWORD);
    }
    const again = await lab.add({ ...lab.options(0), storage });
    await lab.wait(again.whenReady);
    expect(await outcome(again.kv.put(put('a1', 'x'), ANYONE))).toBe('user name is empty');
    expect(await outcome(again.kv.put(put('a1', 'x'), await signIn(again, 'alice')))).toBe('done');
  });
});

describe('authentication between members', () => {
  it.each([
    [[], 0n],
    [[{ major: 3, minor: 5, patch: 2 }], 0n],
    [[{ major: 3, minor: 5, patch: 3 }], 1n],
  ])(
    "beside Go's etcd %j, a token's index is %s below its login, and a lagging member accepts it",
    async (versions, below) => {
      lab = await Lab.start(3);
      lab.network.goVersions = versions;
      const [late] = lab.followers;
      await guard(lab.leader);
      await lab.pass(200);
      lab.network.lets = ({ to, type }) => to !== late!.id || type !== 'MsgApp';
      const root = await signIn(lab.leader, 'root');
      const { raftIndex } = await lab.wait(lab.leader.maintenance.status(root));
      expect(root.token?.split('.')[1]).toBe(String(raftIndex - below));
      const read = outcome(late!.kv.range(range('a', { serializable: true }), root));
      await lab.pass(100);
      lab.network.lets = () => true;
      expect(await read).toBe('done');
      expect(await outcome(late!.kv.range(range('a'), { token: `guessed.${raftIndex}` }))).toBe('invalid auth token');
    },
  );

  it('every member refuses to renew a lease, or to list its keys, for a user without permission for those keys', async () => {
    lab = await Lab.start(2);
    await guard(lab.leader);
    const [alice, root] = [await signIn(lab.leader, 'alice'), await signIn(lab.leader, 'root')];
    await lab.wait(lab.leader.lease.grant({ ID: 1n, TTL: 500n }, root));
    await lab.wait(lab.leader.kv.put(put('b', 'x', 1n), root));
    await lab.pass(200);
    for (const { lease } of lab.members) {
      expect(await outcome(lease.keepAlive(1n, alice))).toBe('permission denied');
      expect(await outcome(lease.keepAlive(1n, ANYONE))).toBe('user name is empty');
      expect(await outcome(lease.timeToLive({ ID: 1n, keys: true }, alice))).toBe('permission denied');
      expect(await lab.wait(lease.keepAlive(1n, root))).toMatchObject({ TTL: 500n });
    }
  });

  async function startWithLearner(): Promise<Member> {
    lab = await Lab.start(2, { strictReconfigCheck: false, clientCertAuth: true });
    const { members } = await lab.wait(lab.leader.cluster.add({ peerURLs: [peerUrl(2)], isLearner: true }, ANYONE));
    const initialCluster = new Map(members.map(({ name, peerURLs }) => [name || 'm2', peerURLs]));
    const learner = await lab.add({ ...lab.options(2), initialCluster, initialClusterState: 'existing' });
    await lab.wait(learner.whenReady);
    await guard(lab.leader);
    return learner;
  }

  it("the leader promotes a learner for a peer only with an administrator's token", async () => {
    const learner = await startWithLearner();
    const promote = ({ token }: Caller) => outcome(lab.network.serviceOf(lab.leader.id).promote(learner.id, token));
    expect(await promote(ANYONE)).toBe('user name is empty');
    expect(await promote(SOMEBODY)).toBe('invalid auth token');
    expect(await promote(await signIn(lab.leader, 'alice'))).toBe('permission denied');
    expect(learner.isLearner()).toBe(true);
    const root = await signIn(lab.leader, 'root');
    expect(await outcome(lab.followers[0]!.cluster.promote({ ID: learner.id }, root))).toBe('done');
    await lab.until(() => !learner.isLearner());
  });

  it('a follower forwards the promotion of an administrator with a certificate, if that user can have a token', async () => {
    const { id: ID } = await startWithLearner();
    const user = { name: 'robot', password: '', options: { no_password: true }, hashedPassword: '' };
    await lab.wait(lab.leader.auth.userAdd(user, { commonName: 'root' }));
    await lab.wait(lab.leader.auth.userGrantRole({ user: 'robot', role: 'root' }, { commonName: 'root' }));
    await lab.pass(200);
    const promote = (commonName: string) => outcome(lab.followers[0]!.cluster.promote({ ID }, { commonName }));
    expect(await promote('alice')).toBe('permission denied');
    expect(await promote('robot')).toBe('not leader');
    expect(await promote('root')).toBe('done');
  });
});

describe('a change of users during a request', () => {
  it('a login fails if the password changes between its check and its log entry', async () => {
    lab = await Lab.start(3);
    await guard(lab.leader);
    const root = await signIn(lab.leader, 'root');
    const held: Message[] = [];
    lab.network.lets = (m) => m.type !== 'MsgProp' || held.push(m) === 0;
    const login = lab.followers[0]!.auth.authenticate({ name: 'alice', password: PASSWORD }, ANYONE);
    await until(() => held.length > 0);
    await lab.leader.auth.userChangePassword({ name: 'alice', password: 'new', hashedPassword: '' }, root);
    lab.network.deliver(held[0]!);
    expect(await outcome(login)).toBe('authentication failed, invalid user ID or password');
  });

  it("a follower withholds a lease's keys if the permissions have changed while it asked the leader", async () => {
    lab = await Lab.start(2);
    await guard(lab.leader);
    const root = await signIn(lab.leader, 'root');
    await lab.wait(lab.leader.lease.grant({ ID: 1n, TTL: 500n }, root));
    const [follower] = lab.followers;
    lab.network.tamper = (_, service) => ({
      ...service,
      leaseTimeToLive: (request) =>
        follower!.auth.roleAdd({ name: 'new' }, root).then(() => service.leaseTimeToLive(request)),
    });
    expect(await outcome(follower!.lease.timeToLive({ ID: 1n, keys: true }, root))).toBe(
      'revision of auth store is old',
    );
  });
});

it("a certificate's name is no login unless the member requires client certificates", async () => {
  lab = await Lab.start(1);
  await guard(lab.leader);
  expect(await outcome(lab.leader.kv.range(range('a'), { commonName: 'root' }))).toBe('user name is empty');
});

it('each request about members and leases checks its caller, on the leader and on a follower', async () => {
  lab = await Lab.start(2);
  await guard(lab.leader);
  const alice = await signIn(lab.leader, 'alice');
  await lab.pass(200);
  const ID = lab.followers[0]!.id;
  for (const { cluster, lease, maintenance } of lab.members) {
    const forAdmins = [
      () => cluster.remove({ ID }, alice),
      () => cluster.update({ ID, peerURLs: [peerUrl(9)] }, alice),
      () => cluster.promote({ ID }, alice),
      () => maintenance.moveLeader({ targetID: ID }, alice),
      () => maintenance.downgrade({ action: 1, version: '3.6' }, alice),
      () => maintenance.hash(alice),
    ];
    for (const call of forAdmins) expect(await outcome(call()), String(call)).toBe('permission denied');
    const forUsers = [
      () => cluster.list({ linearizable: false }, ANYONE),
      () => lease.grant({ ID: 1n, TTL: 5n }, ANYONE),
      () => lease.revoke({ ID: 1n }, ANYONE),
      () => lease.timeToLive({ ID: 1n, keys: false }, ANYONE),
      () => lease.leases(ANYONE),
      () => maintenance.status(ANYONE),
    ];
    for (const call of forUsers) expect(await outcome(call()), String(call)).toBe('user name is empty');
  }
});
