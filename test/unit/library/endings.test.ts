/** What a service logs when it loses something, and how it ends while etcd does not answer. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type Etcd, type EtcdError, type Held, json } from '../../../src/library/index.ts';
import { eventually, linkTo, open, setUp } from '../../support/library.ts';

const fired = (signal: AbortSignal) => (signal.aborted ? undefined : once(signal, 'abort'));
const idle = ({ signal }: Held) => sleep(600_000, undefined, { signal });

/** Collects the messages of process warnings. */
function warnings(): string[] {
  const messages: string[] = [];
  const warn = vi
    .spyOn(process, 'emitWarning')
    .mockImplementation((error) => void messages.push(Object(error).message));
  onTestFinished(() => warn.mockRestore());
  return messages;
}

/** A client whose connections the test can freeze. */
async function setUpFreezable(timeoutMs: number) {
  const { cluster, etcd: direct } = await setUp();
  const { link, endpoints } = await linkTo(cluster);
  return { cluster, direct, link, etcd: await open({ endpoints, timeoutMs }) };
}

/** The work of a leader that deletes its own key in its first term, and returns in its second term. */
function losingOnce(etcd: Etcd, afterwards: (held: Held) => Promise<unknown>) {
  let terms = 0;
  return async (held: Held): Promise<unknown> =>
    (terms += 1) === 1 ? etcd.delete(held.key).then(() => afterwards(held)) : undefined;
}

const DELETED = 'was lost: its key was deleted, or its lease was revoked or has expired';

describe('a loss', () => {
  it.each<[string, (held: Held) => Promise<unknown>]>([
    ['is cancelled', idle],
    ['returns', async ({ signal }) => fired(signal)],
  ])('a lost leadership causes one warning with its name and cause if the work %s', async (_, afterwards) => {
    const { etcd } = await setUp();
    const messages = warnings();
    await etcd.lead('job', losingOnce(etcd, afterwards));
    expect(messages).toEqual([`the leadership of "job" ${DELETED}`]);
  });

  it("onError gets the cancellation of a leader's work as an AbortError that explains the loss", async () => {
    const { etcd } = await setUp();
    const [messages, onError] = [warnings(), vi.fn()];
    await etcd.lead('job', losingOnce(etcd, idle), { onError });
    expect(onError.mock.calls.map(([{ name, code, message }]) => [name, code, message])).toEqual([
      ['AbortError', 'ABORT_ERR', `the leadership of "job" ${DELETED}`],
    ]);
    expect(messages).toEqual([]);
  });

  it('a lost registration causes a warning with its key, and closing causes no warning', async () => {
    const { etcd } = await setUp();
    const messages = warnings();
    const registration = await etcd.namespace('app/').register('me', '');
    await etcd.delete('app/me');
    await eventually(async () => expect(await etcd.count('app/me')).toBe(1n));
    await registration.close();
    await etcd.lead('job', (held) => etcd.close().then(() => idle(held))).catch(() => undefined);
    expect(messages).toEqual([`the registration of "me" ${DELETED}`]);
  });

  it('onLost says that an outage has lasted for the whole TTL', async () => {
    const { etcd, link } = await setUpFreezable(60_000);
    const losses = new Set<string>();
    const options = { ttlSeconds: 2, onLost: ({ reason, message }: EtcdError) => losses.add(`${reason}: ${message}`) };
    await etcd.register('me', '', options);
    const work = async (held: Held) => (link.silence(() => true), idle(held));
    etcd.lead('job', work, options).catch(() => undefined);
    const why =
      'its lease was not renewed within its TTL of 2 s, because etcd was unavailable or this process was stalled';
    await eventually(() => {
      expect(losses).toContain(`unavailable: the registration of "me" was lost: ${why}`);
      expect(losses).toContain(`unavailable: the leadership of "job" was lost: ${why}`);
    });
  });
});

// Each client has a timeout of an hour, so a clean-up that waits for that timeout fails its test.
describe('an end during an outage', () => {
  const HOUR_MS = 3_600_000;

  it('a cancelled leader whose work rejects does not wait to ask etcd whether it still leads', async () => {
    const { etcd, link } = await setUpFreezable(HOUR_MS);
    const stopping = new AbortController();
    const failures: unknown[] = [];
    const onError = (trace: unknown): void => void failures.push(Object(trace).error.message);
    subscribe('tracing:etcdctl:request:error', onError);
    onTestFinished(() => void unsubscribe('tracing:etcdctl:request:error', onError));
    const work = async (): Promise<void> => {
      link.silence(() => true);
      stopping.abort();
      throw new Error('stopped');
    };
    await expect(etcd.lead('job', work, { signal: stopping.signal })).rejects.toThrow('stopped');
    expect(failures).toEqual([expect.stringContaining('canceled')]);
  });

  it('after one clean-up has timed out, the next clean-ups do not wait, and finish when etcd is back', async () => {
    const { cluster, etcd, link } = await setUpFreezable(HOUR_MS);
    const [first, lease, lock] = [await etcd.lease(600), await etcd.lease(600), await etcd.lock('job')];
    await etcd.put('leased', '', { lease });
    const registration = await etcd.register('me', '', { ttlSeconds: 600 });
    link.silence(() => true);
    await expect(first.revoke({ timeoutMs: 50 })).rejects.toMatchObject({ reason: 'timeout' });
    for (const handle of [lease, lock, registration]) await handle[Symbol.asyncDispose]();
    expect(Object.keys(await cluster.dump())).toHaveLength(3);
    link.heal();
    await eventually(async () => expect(await cluster.dump()).toEqual({}));
  });
});

describe('keepLastGood', () => {
  it('a live map with keepLastGood keeps a value until the key has a good value again or is deleted', async () => {
    const { etcd } = await setUp({ data: { a: '1', never: '{' } });
    const [changes, undecodable]: [unknown[], unknown[]] = [[], []];
    const map = await etcd.withValues(json()).liveMap(
      { prefix: '' },
      {
        keepLastGood: true,
        previous: true,
        onChange: ({ type, key, previous }) => changes.push([type, key, previous?.value]),
        onError: (error) => undecodable.push(Object(error).key),
      },
    );
    const contentsAfter = async (value: string) => map.waitForRevision(await etcd.put('a', value)).then(() => [...map]);
    expect(await contentsAfter('{')).toEqual([['a', 1]]);
    expect(await contentsAfter('[')).toEqual([['a', 1]]);
    expect(await contentsAfter('2')).toEqual([['a', 2]]);
    expect(await contentsAfter('{')).toEqual([['a', 2]]);
    await etcd.delete('a');
    expect(await contentsAfter('{')).toEqual([]);
    expect(changes).toEqual([
      ['put', 'a', 1],
      ['delete', 'a', 2],
    ]);
    expect(undecodable).toEqual(['never', 'a', 'a', 'a', 'a']);
  });
});

it.each(['list', 'keys'] as const)('%s rejects at the next entry after its signal has fired', async (method) => {
  const { etcd } = await setUp({ data: { a: '', b: '' } });
  const stop = new AbortController();
  const entries = etcd[method]({ prefix: '' }, { signal: stop.signal });
  await entries.next();
  stop.abort(new Error('stopped'));
  await expect(entries.next()).rejects.toBe(stop.signal.reason);
});

it('observe ends without an error if its signal fires just as the leader changes', async () => {
  const { etcd } = await setUp();
  // The live map gets the change in the same turn as the observer, and each round aborts one microtask later.
  for (let microtasks = 0; microtasks < 24; microtasks++) {
    const name = `election-${microtasks}`;
    const stop = new AbortController();
    const leaders = etcd.observe(name, { signal: stop.signal });
    await leaders.next();
    const abortSoon = async (): Promise<void> => {
      for (let count = 0; count < microtasks; count++) await Promise.resolve();
      stop.abort();
    };
    const map = await etcd.liveMap({ prefix: `${name}/` }, { onChange: () => void abortSoon() });
    await Promise.all([leaders.next(), etcd.put(`${name}/1`, ''), fired(stop.signal)]);
    expect(await leaders.next()).toMatchObject({ done: true });
    await map.close();
  }
});
