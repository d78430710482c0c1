import { describe, expect, it } from 'vitest';
import { denied, rpcError } from '../../../../support/fakes/key-store.ts';
import { Cluster, timedOut } from './cluster.ts';

/** The key `k` has the mod revision 2. */
const withKey = (): Cluster => new Cluster({ k: 'old' });

describe('a true condition', () => {
  it.each([
    ['put new v --if-absent', 'OK\n', { k: 'old', new: 'v' }],
    ['put new v --if-mod-rev=0', 'OK\n', { k: 'old', new: 'v' }],
    ['put k v --if-mod-rev=2', 'OK\n', { k: 'v' }],
    ['put k v --if-value=old', 'OK\n', { k: 'v' }],
    ['put k v --if-value=old --if-mod-rev=2 --prev-kv', 'OK\nk\nold\n', { k: 'v' }],
    ['put k --ignore-value --if-mod-rev=2', 'OK\n', { k: 'old' }],
    ['del k --if-mod-rev=2', '1\n', {}],
    ['del k --if-value=old --prev-kv', '1\nk\nold\n', {}],
    ['del new --if-mod-rev=0', '0\n', { k: 'old' }],
  ])('%s prints what a plain command prints', async (line, out, keys) => {
    const cluster = withKey();
    expect(await cluster.run(line)).toMatchObject({ code: 0, out, err: '' });
    expect(cluster.keys()).toEqual(keys);
    expect(cluster.writes).toHaveLength(out === '0\n' ? 0 : 1);
  });

  it('--if-value with an empty text asks for an empty value, not for a missing key', async () => {
    const cluster = new Cluster({ k: '' });
    expect(await cluster.run('put new v --if-value=')).toMatchObject({ code: 8 });
    expect(await cluster.run('put k v --if-value=')).toMatchObject({ code: 0 });
  });

  it.each(['put k v', 'del k'])(
    '%s with a condition prints the revision of its change, and how to undo it',
    async (line) => {
      const cluster = withKey();
      cluster.beforeWrite(1, () => cluster.put({ other: '' }));
      const { out, err } = await cluster.run(`${line} --if-value=old -w json`, { tty: true });
      expect(JSON.parse(out).header).toMatchObject({ cluster_id: 0xabc, revision: 4 });
      expect(err).toBe('to undo: etcdctl rollback --undo-rev 4 k\n');
    },
  );

  it.each([
    ['', 'v@60'],
    [' --ignore-lease', 'v@60'],
    [' --lease=0', 'v'],
    [' --lease=66', 'v@5'],
    [' --ttl=9', 'v@9'],
  ])('put --if-value%s leaves the key as %s', async (flags, stored) => {
    const cluster = new Cluster();
    const lease = cluster.grant(60n);
    cluster.grant(5n);
    cluster.put({ k: 'old' }, lease);
    expect(await cluster.run(`put k v --if-value=old${flags}`)).toMatchObject({ code: 0, out: 'OK\n' });
    expect(cluster.keys()).toEqual({ k: stored });
    expect((await cluster.leaseOf('k')) === lease).toBe(stored === 'v@60');
  });

  it('a put tries again if another client has written the same value, and keeps the new lease', async () => {
    const cluster = withKey();
    cluster.beforeWrite(1, () => cluster.put({ k: 'old' }, cluster.grant(7n)));
    expect(await cluster.run('put k v --if-value=old')).toMatchObject({ code: 0 });
    expect(cluster.keys()).toEqual({ k: 'v@7' });
  });

  it('a put gives up without calling the condition false if other clients never stop writing', async () => {
    const cluster = withKey();
    cluster.onWrite = (send) => (cluster.put({ k: 'old' }), send());
    const err = 'Error: other clients keep writing k: nothing was changed\n';
    expect(await cluster.run('put k v --if-value=old --ttl=5')).toMatchObject({ code: 1, err });
    expect([cluster.writes.length, cluster.ttls.size]).toEqual([50, 0]);
  });

  it.each([
    'put new --ignore-value --if-absent',
    'put new v --ignore-lease --if-absent',
    'put new --ignore-value --dry-run',
  ])('%s fails as etcd does, because there is nothing to keep', async (line) => {
    expect(await withKey().run(line)).toMatchObject({ code: 1, err: 'Error: etcdserver: key not found\n' });
  });

  it('a value that fits in a put but not in a transaction is refused, and not written without a comparison', async () => {
    const cluster = Object.assign(withKey(), { maxRequestBytes: 110 });
    const { code, err } = await cluster.run(`put k ${'x'.repeat(100)} --if-value=old`);
    expect([code, err, cluster.keys()]).toEqual([1, 'Error: etcdserver: request is too large\n', { k: 'old' }]);
  });
});

describe('a false condition', () => {
  it.each([
    ['put k v --if-absent', 'k exists, with mod revision 2'],
    ['put k v --if-absent --ttl=5', 'k exists, with mod revision 2'],
    ['put k v --if-mod-rev=1', 'k has mod revision 2, not 1'],
    ['put k v --if-mod-rev=1 --dry-run', 'k has mod revision 2, not 1'],
    ['put k v --if-value=ol', 'k has the value "old", with mod revision 2'],
    ['put k v --if-value=old --if-mod-rev=3', 'k has the value "old", with mod revision 2'],
    ['put new v --if-mod-rev=2', 'new does not exist'],
    ['del new --if-value=old', 'new does not exist'],
    ['del k --if-mod-rev=3', 'k has mod revision 2, not 3'],
    ['del k --if-mod-rev=3 --dry-run', 'k has mod revision 2, not 3'],
  ])('%s exits with 8, says what it found, and leaves no lease', async (line, found) => {
    const cluster = withKey();
    expect(await cluster.run(line)).toMatchObject({
      code: 8,
      out: '',
      err: `Error: the condition is false: ${found}\n`,
    });
    expect([cluster.keys(), cluster.ttls.size]).toEqual([{ k: 'old' }, 0]);
  });

  it.each([
    [80, `the value "${'x'.repeat(80)}"`],
    [81, 'a value of 81 bytes'],
  ])('a value of %i bytes is shown as %s', async (length, shown) => {
    expect((await new Cluster({ k: 'x'.repeat(length) }).run('del k --if-value=y')).err).toContain(`k has ${shown},`);
  });

  it.each(['put new v --if-absent --ttl=5', 'put k v --if-value=old', 'del k --if-mod-rev=2'])(
    '%s loses against a client that writes between its read and its write',
    async (line) => {
      const cluster = withKey();
      cluster.beforeWrite(1, () => cluster.put({ k: 'theirs', new: 'theirs' }));
      expect(await cluster.run(line)).toMatchObject({ code: 8, out: '' });
      expect([cluster.keys(), cluster.ttls.size]).toEqual([{ k: 'theirs', new: 'theirs' }, 0]);
    },
  );

  it('the loser still exits with 8 if it cannot revoke its lease, and names the lease', async () => {
    const cluster = withKey();
    cluster.before = (method) => void (method === 'range' && cluster.ttls.clear());
    expect(await cluster.run('put k v --if-absent --ttl=5')).toMatchObject({
      code: 8,
      err: expect.stringMatching(/false: k exists.*\n {2}the lease 0+65 expires within 5s\n$/),
    });
  });
});

describe('a lost answer', () => {
  const unknown = (cause: string) =>
    `Error: it is unknown whether this command changed k\n  the write got no answer${cause}\n  hint: to see the latest changes of the key: etcdctl history k --limit=3\n`;

  it.each(['put k v --if-mod-rev=2', 'del k --if-value=old'])(
    '%s does not claim a change that a rival could have made',
    async (line) => {
      const cluster = withKey();
      cluster.loseWrite(1, true);
      const err = unknown('; revision 3 has this change, but another client may have made it');
      expect(await cluster.run(line)).toMatchObject({ code: 1, out: '', err });
    },
  );

  it('a put with a new lease recognizes its own write, even if the key has changed again', async () => {
    const cluster = withKey();
    cluster.loseWrite(1, true, () => cluster.put({ a: '', new: 'later', b: '' }));
    const { code, out } = await cluster.run('put new v --if-absent --ttl=5 -w json');
    expect([code, JSON.parse(out).header.revision]).toEqual([0, 3]);
  });

  it('a write that is not in the history may still be applied, so its outcome is unknown', async () => {
    const cluster = withKey();
    cluster.loseWrite(1, false);
    expect(await cluster.run('del k --if-value=old')).toMatchObject({
      code: 1,
      err: unknown(': context deadline exceeded'),
    });
  });

  it("a put with a new lease does not take a rival's write for its own, and leaves its lease to expire", async () => {
    const cluster = withKey();
    cluster.loseWrite(1, false, () => cluster.put({ k: 'v' }));
    const err = `${unknown(': context deadline exceeded')}  the lease 0000000000000065 expires within 5s, with the key if the put was applied\n`;
    expect(await cluster.run('put k v --if-value=old --ttl=5')).toMatchObject({ code: 1, err });
    expect(cluster.ttls.size).toBe(1);
  });

  it('the history is read over a new connection if the first read fails too', async () => {
    const cluster = withKey();
    let failures = 0;
    cluster.loseWrite(1, true, () => (cluster.before = () => (failures++ === 0 ? timedOut() : undefined)));
    const { code, configs } = await cluster.run('put new v --if-absent --ttl=5');
    expect([code, configs.length]).toEqual([0, 2]);
  });

  it.each([
    denied(),
    rpcError('etcdserver: requested lease not found', 5),
    rpcError('etcdserver: mvcc: database space exceeded', 8),
  ])('the refusal "%s" is not an unknown outcome, and the new lease is revoked', async (refusal) => {
    const cluster = withKey();
    cluster.onWrite = () => Promise.reject(refusal);
    const { code, err } = await cluster.run('put new v --if-absent --ttl=5');
    expect([code, err.split('\n')[0], cluster.ttls.size]).toEqual([1, `Error: ${refusal.message}`, 0]);
  });

  it.each([timedOut(), rpcError('etcdserver: request timed out', 2), rpcError('connection reset', 14)])(
    'a plain put --ttl keeps its lease after "%s"',
    async (failure) => {
      const cluster = withKey();
      cluster.before = (method) => (method === 'put' ? failure : undefined);
      expect((await cluster.run('put k v --ttl=5')).err).toContain('with the key if the put was applied');
      expect(cluster.ttls.size).toBe(1);
    },
  );
});

it.each([
  ['put k v --dry-run --prev-kv --ttl=5', 'OK\nk\nold\n', 'written'],
  ['put k v --if-value=old --dry-run', 'OK\n', 'written'],
  ['del k --if-value=old --dry-run', '1\n', 'deleted'],
])('%s changes nothing', async (line, out, verb) => {
  const cluster = withKey();
  const err = `nothing was ${verb} (--dry-run)\n`;
  expect(await cluster.run(line, { tty: true })).toMatchObject({ code: 0, out, err });
  expect([cluster.revision, cluster.ttls.size]).toEqual([2n, 0]);
});

it('put --ttl with a condition tells a person when the key expires', async () => {
  const { err } = await withKey().run('put new v --if-absent --ttl=5', { tty: true });
  expect(err).toBe(
    'the key expires in 5s, with the lease 0000000000000065\nto undo: etcdctl rollback --undo-rev 3 new\n',
  );
});

it.each([
  ['put k v --if-absent --if-mod-rev=0', '--if-absent cannot be combined'],
  ['put k v --if-absent --if-value=v', '--if-absent cannot be combined'],
  ['put k v --if-mod-rev=-1', 'must not be negative'],
  ['put k v --if-value=old --lease=1 --ignore-lease', '--lease cannot be combined'],
  ['del k --prefix --if-value=old', 'a condition is about one key'],
  ['del k --from-key --if-value=old', 'a condition is about one key'],
  ['del k l --if-mod-rev=2', 'a condition is about one key'],
  ['del k --glob --if-mod-rev=2', '--glob cannot be combined with --if-mod-rev'],
])('%s is refused before it connects', async (line, message) => {
  expect(await withKey().run(line)).toMatchObject({ code: 128, configs: [], err: expect.stringContaining(message) });
});
