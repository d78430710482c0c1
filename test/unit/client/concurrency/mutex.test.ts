import { beforeEach, describe, expect, it } from 'vitest';
import { ConcurrencyError, Mutex, openSession, type Session } from '../../../../src/client/concurrency/index.ts';
import { TinyEtcd } from '../support/tiny-etcd.ts';

let etcd: TinyEtcd;
beforeEach(() => {
  etcd = new TinyEtcd();
});

const session = (): Promise<Session> => openSession(etcd.client(), 10);
const nameOf = ({ lease }: Session): string => `lk/${lease.toString(16)}`;

/** Starts to acquire the lock, and exposes the state of the attempt. */
function locking(mutex: Mutex, signal?: AbortSignal) {
  const state: { outcome: unknown } = { outcome: 'waiting' };
  const done = mutex.lock(signal).then(
    () => {
      state.outcome = 'locked';
    },
    (error: unknown) => {
      state.outcome = error;
    },
  );
  return { state, done };
}

describe('a free lock', () => {
  it('a free lock is taken with one request, using a key named after the lease ID in hex', async () => {
    const holder = await session();
    const mutex = new Mutex(holder, 'lk');
    etcd.requests.length = 0;
    await mutex.lock();
    expect(etcd.requests).toEqual(['txn']);
    expect(mutex.key).toBe('lk/1001');
    expect(etcd.content).toEqual(['lk/1001=']);
    expect(mutex.header?.revision).toBe(etcd.revision);
    expect(mutex.isOwner()).toMatchObject({ create_revision: etcd.revision, result: 0, target: 1 });
  });

  it('a lock is not blocked by keys that only have a similar name', async () => {
    etcd.put('lk2/1');
    etcd.put('lk');
    await new Mutex(await session(), 'lk').lock();
    expect(etcd.content).toContain('lk/1001=');
  });

  it('a session that already holds a lock can lock it again', async () => {
    const holder = await session();
    await new Mutex(holder, 'lk').lock();
    const again = new Mutex(holder, 'lk');
    await again.lock();
    expect(etcd.content).toEqual(['lk/1001=']);
  });
});

describe('a lock that others hold', () => {
  it('waiters get a lock in order of arrival, and each unlock wakes only one waiter', async () => {
    const mutexes = await Promise.all([session(), session(), session()].map(async (one) => new Mutex(await one, 'lk')));
    const waits: ReturnType<typeof locking>[] = [];
    for (const mutex of mutexes) {
      waits.push(locking(mutex));
      await etcd.settle();
    }
    const outcomes = () => waits.map(({ state }) => state.outcome);
    expect(outcomes()).toEqual(['locked', 'waiting', 'waiting']);
    const before = etcd.requests.length;
    etcd.remove(mutexes[0]!.key);
    await etcd.settle();
    expect(outcomes()).toEqual(['locked', 'locked', 'waiting']);
    // The second waiter checks the queue again and reads its own key. The third waiter sends no request.
    expect(etcd.requests.slice(before)).toEqual(['range', 'range']);
    expect(mutexes[1]?.header?.revision).toBe(etcd.revision);
    etcd.remove(mutexes[1]!.key);
    await etcd.settle();
    expect(outcomes()).toEqual(['locked', 'locked', 'locked']);
  });

  it("a waiter gets the lock when the holder's lease expires", async () => {
    const [dying, heir] = [await session(), await session()];
    await new Mutex(dying, 'lk').lock();
    const { state, done } = locking(new Mutex(heir, 'lk'));
    await etcd.settle();
    etcd.expire(dying.lease);
    await done;
    expect(state.outcome).toBe('locked');
  });

  it('a waiter gets the lock even if the history is compacted while it waits', async () => {
    etcd.put('lk/zz');
    const { state, done } = locking(new Mutex(await session(), 'lk'));
    await etcd.settle();
    etcd.put('other');
    etcd.compact();
    await etcd.settle();
    expect(state.outcome).toBe('waiting');
    etcd.remove('lk/zz');
    await done;
    expect(state.outcome).toBe('locked');
  });
});

describe('an attempt that fails', () => {
  it('an interrupted lock attempt leaves no key behind', async () => {
    etcd.put('lk/other');
    const controller = new AbortController();
    const { state, done } = locking(new Mutex(await session(), 'lk'), controller.signal);
    await etcd.settle();
    expect(etcd.content).toEqual(['lk/other=', 'lk/1001=']);
    controller.abort();
    await done;
    expect(state.outcome).toBeInstanceOf(ConcurrencyError);
    expect(state.outcome).toMatchObject({ message: 'context canceled' });
    expect(etcd.content).toEqual(['lk/other=']);
  });

  it('a lock attempt with an already aborted signal sends no request', async () => {
    const { state, done } = locking(new Mutex(await session(), 'lk'), AbortSignal.abort());
    await done;
    expect(state.outcome).toMatchObject({ message: 'context canceled' });
    expect(etcd.requests).toEqual(['leaseGrant']);
  });

  it('a lock attempt fails when its session expires, even if the holder keeps the lock', async () => {
    etcd.put('lk/other');
    const waiting = await session();
    const { state, done } = locking(new Mutex(waiting, 'lk'));
    await etcd.settle();
    etcd.expire(waiting.lease);
    await done;
    expect(state.outcome).toMatchObject({ message: 'mutex: session is expired' });
  });

  it('a lock attempt fails if its own key was deleted while it waited for the lock', async () => {
    etcd.put('lk/other');
    const waiting = await session();
    const { state, done } = locking(new Mutex(waiting, 'lk'));
    await etcd.settle();
    etcd.remove(nameOf(waiting));
    etcd.remove('lk/other');
    await done;
    expect(state.outcome).toMatchObject({ message: 'mutex: session is expired' });
  });

  it('a lock attempt deletes its key if the key was written but the response was lost', async () => {
    const mutex = new Mutex(await session(), 'lk');
    etcd.intercept = (request) => {
      if (request !== 'txn') return;
      etcd.put('lk/1001');
      throw new Error('the connection was lost');
    };
    await expect(mutex.lock()).rejects.toThrow('the connection was lost');
    expect(etcd.content).toEqual([]);
  });

  it('a failed lock attempt reports its original error even if deleting its key also fails', async () => {
    const mutex = new Mutex(await session(), 'lk');
    etcd.intercept = (request) => {
      throw new Error(`${request} failed`);
    };
    await expect(mutex.lock()).rejects.toThrow('txn failed');
  });
});
