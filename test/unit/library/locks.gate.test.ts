import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Cluster, startCluster } from '../../../src/embed/index.ts';
import { connect, type Etcd, EtcdError, type Held } from '../../../src/library/index.ts';

let cluster: Cluster;
let etcd: Etcd;

beforeAll(async () => {
  cluster = await startCluster();
  etcd = await connect({ endpoints: cluster.endpoints });
});

afterAll(async () => {
  await etcd.close();
  await cluster.stop();
});

const lost = async ({ signal }: Held): Promise<void> => {
  if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
};

/** Revokes the lease of a key, like `etcdctl lease revoke`. */
async function revokeLeaseOf(key: string): Promise<void> {
  const { lease } = (await etcd.get(key))!;
  await cluster.client().leaseClient.leaseRevoke({ ID: String(lease) });
}

/** Waits until the queue has `length` entries. */
async function queue(name: string, length: number): Promise<string[]> {
  for (;;) {
    const keys: { key: string; revision: bigint }[] = [];
    for await (const { key, createRevision } of etcd.list({ prefix: `${name}/` }))
      keys.push({ key, revision: createRevision });
    if (keys.length === length) return keys.toSorted((a, b) => Number(a.revision - b.revision)).map(({ key }) => key);
    await sleep(2);
  }
}

describe('a holder whose place is lost', () => {
  it.each([
    ['its key is deleted', (key: string): Promise<unknown> => etcd.delete(key)],
    ['its lease is revoked', revokeLeaseOf],
  ])("a lock holder's signal fires immediately when %s", async (_, remove) => {
    // With this TTL, the next lease renewal would reveal the loss only after 200 s.
    const holding = etcd.withLock(
      'lost',
      async (held) => {
        await remove(held.key);
        await lost(held);
        expect(held.signal.reason).toMatchObject({ name: 'AbortError', message: 'the lock or leadership was lost' });
      },
      { ttlSeconds: 600 },
    );
    await expect(holding).rejects.toThrow('was lost during its work');
  });

  it.each([false, true])(
    'withLock rejects if its work ends before the watch reports a deletion (etcd3: %s)',
    async (etcd3) => {
      const holding = etcd.withLock('late', ({ key }) => etcd.delete(etcd3 ? 'late' : key), { etcd3 });
      await expect(holding).rejects.toThrow('was lost during its work');
    },
  );

  it('a lock stays held when the history is compacted', async () => {
    const holding = etcd.withLock('kept', async (held) => {
      const revision = await etcd.put('other', '');
      await cluster.client().kv.compact({ revision: String(revision), physical: true });
      await etcd.put('other', '');
      expect(held.signal.aborted).toBe(false);
      await etcd.delete(held.key);
      await lost(held);
    });
    await expect(holding).rejects.toThrow('was lost during its work');
  });

  it("after a lock is lost, a transaction that is guarded by the lock's key writes nothing", async () => {
    const write = (held: Held) =>
      etcd.transaction({
        if: [{ key: held.key, exists: true }],
        do: [{ put: 'guarded', value: String(held.revision) }],
      });
    let first: Held | undefined;
    await etcd.withLock('fence', async (held) => {
      first = held;
      expect(await write(held)).toMatchObject({ succeeded: true });
    });
    await etcd.withLock('fence', async (held) => {
      expect(await write(first!)).toMatchObject({ succeeded: false });
      expect(held.revision).toBeGreaterThan(first!.revision);
    });
  });
});

describe('one that waits', () => {
  it.each(['withLock', 'lead'] as const)(
    'a client waiting in %s rejoins the queue when its lease is lost',
    async (method) => {
      await etcd[method](method, async () => {
        // The waiting client notices the loss at its next lease renewal.
        const next = etcd[method](method, async () => 'done', { ttlSeconds: 1 });
        const [, waiting = ''] = await queue(method, 2);
        await revokeLeaseOf(waiting);
        const [, again] = await queue(method, 2);
        expect(again).not.toBe(waiting);
        return { next };
      }).then(async ({ next }) => expect(await next).toBe('done'));
    },
  );

  it('waiting for a lock fails when the client is closed', async () => {
    const other = await connect({ endpoints: cluster.endpoints });
    await etcd.withLock('closed', async () => {
      const waiting = other.withLock('closed', async () => 'never');
      await queue('closed', 2);
      await other.close();
      await expect(waiting).rejects.toBeInstanceOf(EtcdError);
    });
  });
});

describe('a leader that is replaced', () => {
  it('an election leader that loses its leadership aborts its callback and campaigns again', async () => {
    let terms = 0;
    const result = await etcd.lead('aborted', async ({ key, signal }) => {
      if ((terms += 1) === 2) return 'second term';
      await etcd.delete(key);
      return sleep(60_000, 'never', { signal });
    });
    expect(result).toBe('second term');
  });

  it.each([
    ['its signal has fired', lost],
    ['the watch has not reported the loss yet', async () => undefined],
  ])(
    "an election leader that lost its leadership reports its callback's error and campaigns again when %s",
    async (_, wait) => {
      const canceled = Object.assign(new Error('canceled'), { name: 'CanceledError' });
      const reported: Error[] = [];
      let terms = 0;
      const work = async (held: Held): Promise<string> => {
        if ((terms += 1) === 2) return 'second term';
        await etcd.delete(held.key);
        await wait(held);
        throw canceled;
      };
      expect(await etcd.lead('failing', work, { onError: (error) => reported.push(error) })).toBe('second term');
      expect(reported).toEqual([canceled]);
    },
  );
});

it('if the callback of lead() throws while it is still the leader, lead() resigns and rejects with that error', async () => {
  await expect(etcd.lead('own', () => Promise.reject(new Error('mine')))).rejects.toThrow('mine');
  expect(await etcd.leader('own')).toBeUndefined();
});

it('a timeout while waiting for a lock or an election says that the lock or leadership was not acquired', async () => {
  await using _held = await etcd.lock('taken');
  // On a busy machine, an attempt can time out before it is in the queue.
  const attempt = (): Promise<unknown> => etcd.lead('taken', async () => 'led', { timeoutMs: 200 }).catch(String);
  await expect.poll(attempt).toMatch(/; the lock or leadership was not acquired in time$/);
});

describe('with the option etcd3', () => {
  it('with the etcd3 option, our locks and the locks of the etcd3 library exclude each other', async () => {
    const old = await cluster.client().lock('both').acquire();
    await expect(etcd.lock('both', { etcd3: true, timeoutMs: 100 })).rejects.toMatchObject({ reason: 'timeout' });
    const waiting = etcd.lock('both', { etcd3: true });
    await queue('both', 1);
    await old.release();
    await using held = await waiting;
    await expect(cluster.client().lock('both').acquire()).rejects.toThrow('Failed to acquire');
    expect(await etcd.tryLock('both')).toBeUndefined();
    await etcd.delete('both');
    await lost(held);
  });

  it('with the etcd3 option, a lock does not overwrite an ordinary key of the same name', async () => {
    await etcd.put('data', 'kept');
    await expect(etcd.lock('data', { etcd3: true })).rejects.toThrow('not a lock of etcd3');
    expect((await etcd.get('data'))?.value).toBe('kept');
  });

  it("with the etcd3 option, our candidates and the etcd3 library's candidates elect only one leader at a time", async () => {
    const leaders = etcd.observe('election/mixed');
    const nextLeader = async () => (await leaders.next()).value?.value;
    expect(await nextLeader()).toBeUndefined();
    const old = await cluster.client().election('mixed').campaign('old').wait();
    expect(await nextLeader()).toBe('old');
    let hasResigned = false;
    const leading = etcd.lead(
      'mixed',
      async ({ proclaim }) => [hasResigned, await nextLeader(), await proclaim('newer').then(nextLeader)],
      { etcd3: true, value: 'new' },
    );
    await queue('election/mixed', 2);
    hasResigned = true;
    await old.resign();
    expect(await leading).toEqual([true, 'new', 'newer']);
    await leaders.return!();
  });
});
