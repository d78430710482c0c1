/** What the library writes, reads and refuses for each option of a condition, a range and a draft. */
import { describe, expect, it } from 'vitest';
import { connect, type Draft } from '../../../src/library/index.ts';
import { all, eventually, open, setUp } from '../../support/library.ts';

describe('atomically', () => {
  it('a draft refuses a put below a prefix that it deletes, and the deletion still happens', async () => {
    const { etcd, cluster } = await setUp({ data: { 'a/1': 'old', 'a/2': 'old', b: 'old' } });
    await etcd.atomically(async (draft) => {
      draft.put('a/3', 'dropped');
      draft.put('c', 'kept');
      draft.delete({ prefix: 'a/' });
      expect(await draft.get('a/1')).toBeUndefined();
      expect(() => draft.put('a/1', 'new')).toThrow('in a range that the same transaction deletes');
    });
    expect(await cluster.dump()).toEqual({ b: 'old', c: 'kept' });
  });

  it("a draft's put cancels only the deletion of that key, and drops the old lease", async () => {
    const { etcd, cluster } = await setUp({ data: { b: 'old' } });
    await etcd.put('a', 'old', { ttlSeconds: 600 });
    await etcd.atomically((draft) => {
      draft.delete('a');
      draft.delete('b');
      draft.put('a', 'new');
    });
    expect(await cluster.dump()).toEqual({ a: 'new' });
    expect((await etcd.get('a'))?.lease).toBeFalsy();
  });

  it("a draft's put takes the lease or the TTL that it is given, also for a new key", async () => {
    const { etcd } = await setUp({ data: { old: '' } });
    await using lease = await etcd.lease(600);
    await etcd.atomically((draft) => {
      for (const key of ['old', 'new']) draft.put(key, '', { lease });
      draft.put('timed', '', { ttlSeconds: 600 });
    });
    for (const key of ['old', 'new']) expect((await etcd.get(key))?.lease).toBe(lease.id);
    expect((await etcd.get('timed'))?.lease).toBeTruthy();
  });

  it('atomically does not repeat its callback after a read that etcd has refused', async () => {
    const etcd = await open({ endpoints: (await setUp({ auth: true })).access.endpoints });
    let runs = 0;
    await expect(etcd.atomically(async (draft) => ++runs > 1 || draft.get('a'))).rejects.toMatchObject({
      reason: 'denied',
    });
  });

  it('atomically repeats its callback after each conflict, and refuses changes to a finished draft', async () => {
    const { etcd } = await setUp({ data: { a: '0' } });
    const drafts: Draft<string>[] = [];
    await etcd.atomically(async (draft) => {
      draft.put('a', `${await draft.get('a')}+`);
      if (drafts.push(draft) < 3) await etcd.put('a', String(drafts.length));
    });
    expect((await etcd.get('a'))?.value).toBe('2+');
    expect(() => drafts[2]!.put('a', 'late')).toThrow('after the callback');
    expect(() => drafts[2]!.delete('a')).toThrow('after the callback');
  });
});

describe('transactions', () => {
  it('each condition of a transaction compares its own field of the key, with each operator', async () => {
    const { etcd } = await setUp();
    await using lease = await etcd.lease(600);
    for (const key of ['other', 'a', 'other', 'a']) await etcd.put(key, '', { lease });
    const fields = { version: 2n, createRevision: 3n, modRevision: 5n, lease: lease.id };
    for (const [name, actual] of Object.entries(fields)) {
      const holding: string[] = [];
      for (const is of ['==', '!=', '<', '>'] as const)
        for (const offset of [-1n, 0n, 1n])
          if ((await etcd.transaction({ if: [{ key: 'a', is, [name]: actual + offset } as never] })).succeeded)
            holding.push(`${is} ${offset}`);
      expect(holding, name).toEqual(['== 0', '!= -1', '!= 1', '< 1', '> -1']);
    }
  });

  it('a transaction keeps the lease of the branch that ran, and revokes the lease of the other branch', async () => {
    const { etcd, cluster } = await setUp();
    await etcd.transaction({
      if: [{ key: 'missing', exists: true }],
      do: [{ put: 'a', value: '', ttlSeconds: 500 }],
      else: ['b', 'c'].map((put) => ({ put, value: '', ttlSeconds: 600 })),
    });
    const ID = (await etcd.get('b'))?.lease;
    await eventually(async () => expect((await etcd.rpc.lease.leaseLeases({})).leases).toEqual([{ ID }]));
    expect(await cluster.dump()).toEqual({ b: '', c: '' });
  });

  it('a call with an incomplete or contradictory argument changes nothing', async () => {
    const { etcd, cluster } = await setUp({ data: { a: '1', z: '2' } });
    const remove = { delete: 'a' };
    const calls = [
      () => etcd.transaction({ if: [{ key: 'a', modRevision: undefined } as never], do: [remove], else: [remove] }),
      () => etcd.transaction({ do: [remove, 'z' as never] }),
      () => etcd.transaction({ do: [remove, {} as never] }),
      () => etcd.delete({ from: '', to: '\0' }),
      () => etcd.get('a', { revision: 1.5 as never }),
      () => etcd.watch('a', { initial: true, only: 'delete' }),
      () => etcd.watch(''),
      () => etcd.put('half a pair \ud800', ''),
    ];
    for (const call of calls) await expect(call(), String(call)).rejects.toMatchObject({ reason: 'options' });
    expect(await cluster.dump()).toEqual({ a: '1', z: '2' });
  });
});

describe('ranges', () => {
  it('a deletion stops before the end of its range, and can return the deleted entries', async () => {
    const { etcd, cluster } = await setUp({ data: { a: '1', b: '2', c: '3' } });
    expect(await etcd.delete({ from: 'b', to: 'b' })).toBe(0n);
    expect(await etcd.delete({ from: 'b', to: 'c' }, { previous: true })).toMatchObject([{ key: 'b', value: '2' }]);
    expect(await cluster.dump()).toEqual({ a: '1', c: '3' });
  });

  it('each revision filter and order of a list selects by its own field', async () => {
    const { etcd } = await setUp();
    for (const key of 'abca') await etcd.put(key, '');
    const keys = async (options: object) => (await all(etcd.list({ prefix: '' }, options), ({ key }) => key)).join('');
    expect(await keys({ minModRevision: 4n })).toBe('ac');
    expect(await keys({ maxModRevision: 3n })).toBe('b');
    expect(await keys({ minCreateRevision: 3n })).toBe('bc');
    expect(await keys({ maxCreateRevision: 3n })).toBe('ab');
    expect(await keys({ order: 'descending' })).toBe('cba');
    expect(await keys({ sortBy: 'modRevision' })).toBe('bca');
  });

  it.each([
    ['put', '1'],
    ['delete', '2'],
  ] as const)('a watch with only: %s reports that kind of change, with the previous entry', async (only, value) => {
    const { etcd } = await setUp({ data: { a: '1', b: '2' } });
    const changes = await etcd.watch({ prefix: '' }, { only, previous: true });
    const writes = [() => etcd.put('a', 'new'), () => etcd.delete('b')];
    for (const write of only === 'put' ? writes.toReversed() : writes) await write();
    expect((await changes.next()).value).toMatchObject({ type: only, previous: { value } });
  });
});

describe('ownership', () => {
  it.each([false, true])('tryLock takes a lock only while it is free (etcd3: %s)', async (etcd3) => {
    const { etcd, cluster } = await setUp();
    const first = await etcd.tryLock('job', { etcd3 });
    expect(first?.signal.aborted).toBe(false);
    expect(await etcd.tryLock('job', { etcd3 })).toBeUndefined();
    await first?.release();
    expect(await cluster.dump()).toEqual({});
  });

  it('tryLock with etcd3 leaves a lock to its holder from the etcd3 package', async () => {
    const { etcd, cluster } = await setUp();
    await etcd.put('job', 'theirs', { ttlSeconds: 600 });
    expect(await etcd.tryLock('job', { etcd3: true })).toBeUndefined();
    expect(await cluster.dump()).toEqual({ job: 'theirs' });
  });

  it('a second revoke does not end a new lease that has the same ID', async () => {
    const { etcd } = await setUp();
    const lease = await etcd.lease(600);
    await lease.revoke();
    await etcd.rpc.lease.leaseGrant({ ID: lease.id, TTL: 600n });
    await lease.revoke();
    expect((await etcd.rpc.lease.leaseLeases({})).leases).toHaveLength(1);
  });

  it('a token in the environment takes precedence over a user, and a user needs a password', async () => {
    const { etcd, access } = await setUp({ auth: true });
    const { endpoints, user } = access;
    const { token } = await etcd.rpc.auth.authenticate(user);
    const other = await open({ endpoints, env: { ETCDCTL_AUTH_JWT_TOKEN: token, ETCDCTL_USER: 'root:wrong' } });
    expect(await other.put('a', '')).toBe(2n);
    await expect(connect({ endpoints, env: { ETCDCTL_USER: 'root' } })).rejects.toThrow('has no password');
  });
});
