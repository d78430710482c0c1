import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { keepAlive } from '../../../../src/client/lease/lease-keepalive.ts';
import { keepAliveOnce } from '../../../../src/client/lease/lease-keepalive-once.ts';
import { openSession } from '../../../../src/client/concurrency/index.ts';
import { GrpcError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { type Answer, FakeLeases, follow, times, unavailable } from '../support/fake-leases.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

describe('renewing', () => {
  it('a lease is renewed immediately, and then after every third of its TTL', async () => {
    const leases = new FakeLeases(() => 9n);
    const state = follow(leases);
    await vi.advanceTimersByTimeAsync(9500);
    expect(leases.sentAt).toEqual([0, 3000, 6000, 9000]);
    expect(state.ttls).toEqual([9n, 9n, 9n, 9n]);
    expect(leases.streams).toBe(1);
  });

  it('a keep-alive ends when the server reports that the lease does not exist', async () => {
    const leases = new FakeLeases(times([9n], 0n));
    const state = follow(leases);
    await vi.advanceTimersByTimeAsync(3001);
    expect(state).toEqual({ ttls: [9n], end: 'ended' });
    expect(leases.canceled).toBe(1);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('a keep-alive whose stream breaks after the client was closed ends instead of waiting to reconnect', async () => {
    const leases = new FakeLeases(() => 9n);
    leases.cutAfterMs = 1000;
    const recovery = {
      isClosed: true,
      progressed: () => undefined,
      after: (failure?: GrpcError) => Promise.reject(failure),
    };
    const renewals = keepAlive(1n, { ...leases.source, recovery, fail: async (error) => error }, {});
    const ended = vi.fn();
    renewals
      .next()
      .then(() => renewals.next())
      .catch(ended);
    await vi.advanceTimersByTimeAsync(1010);
    expect(ended).toHaveBeenCalledWith(expect.objectContaining({ details: 'the client is closed' }));
  });

  it('a keep-alive continues on a new stream when its stream is lost or ends', async () => {
    const leases = new FakeLeases(times([9n, unavailable, 9n, 9n, 9n, 9n, 'end', 9n], 0n));
    const state = follow(leases);
    await vi.advanceTimersByTimeAsync(30_000);
    expect(state).toEqual({ ttls: [9n, 9n, 9n, 9n, 9n, 9n], end: 'ended' });
    expect(leases.recoveries).toEqual([unavailable, undefined]);
    expect([leases.streams, leases.canceled]).toEqual([3, 3]);
  });

  it('a keep-alive replaces a stream that breaks between two renewals, after a short delay', async () => {
    const leases = new FakeLeases(() => 9n);
    leases.cutAfterMs = 1000;
    follow(leases);
    await vi.advanceTimersByTimeAsync(1000 + 400);
    expect(leases.streams).toBe(1);
    await vi.advanceTimersByTimeAsync(100 + 20);
    expect(leases.streams).toBe(2);
    expect(leases.sentAt).toEqual([0, 1510]);
  });

  it('a keep-alive does not lose the lease when one server hangs', async () => {
    const leases = new FakeLeases(times([9n, 'hang'], 9n));
    const state = follow(leases);
    await vi.advanceTimersByTimeAsync(3000 + 3000 + 100);
    expect(leases.streams).toBe(2);
    expect([leases.sentAt, leases.canceled]).toEqual([[0, 3000, 4500], 1]);
    expect(state.ttls).toEqual([9n, 9n]);
  });

  it.each([
    [9n, 0, 3100],
    [9n, 0, 5900],
    [9n, 5900, 5900],
    [2n, 1200, 1200],
    [60n, 0, 39_000],
  ])(
    'a lease of %i s is kept with few streams if answers take %i ms, and then %i ms',
    async (ttl, firstMs, laterMs) => {
      const leases = new FakeLeases(() => ttl);
      leases.answerDelayMs = firstMs;
      const state = follow(leases);
      await vi.advanceTimersByTimeAsync(100);
      leases.answerDelayMs = laterMs;
      await vi.advanceTimersByTimeAsync(Number(ttl) * 20_000);
      expect(state.end).toBeUndefined();
      expect(leases.streams - leases.canceled).toBeLessThan(10);
    },
  );

  it('a late answer counts although the other members hang', async () => {
    const leases = new FakeLeases((stream) => (stream === 1 ? 9n : 'hang'));
    const state = follow(leases);
    await vi.advanceTimersByTimeAsync(100);
    leases.answerDelayMs = 3600;
    await vi.advanceTimersByTimeAsync(100_000);
    expect(state.end).toBeUndefined();
    expect(leases.streams - leases.canceled).toBeLessThan(10);
  });

  it.each<[Answer, string]>([
    ['hang', 'no answer came from etcd'],
    [unavailable, 'cut'],
  ])('an overdue keep-alive names its cause: %s', async (answer, cause) => {
    const onOverdue = vi.fn();
    const leases = new FakeLeases(times([9n], answer));
    follow(leases, { onOverdue });
    await vi.advanceTimersByTimeAsync(9001);
    expect([onOverdue.mock.calls, leases.canceled]).toEqual([[[cause]], leases.streams]);
  });

  it('a keep-alive ends when the TTL passes without a response', async () => {
    const leases = new FakeLeases(times([9n], unavailable));
    const state = follow(leases);
    await vi.advanceTimersByTimeAsync(8900);
    expect(state).toEqual({ ttls: [9n] });
    await vi.advanceTimersByTimeAsync(200);
    expect(state).toEqual({ ttls: [9n], end: 'ended' });
  });

  it.each([2000, 8000])(
    'a keep-alive measures the TTL from when it sent the renewal, even if the response takes %i ms',
    async (delayMs) => {
      const leases = new FakeLeases(times([9n], 'hang'));
      leases.answerDelayMs = delayMs;
      const state = follow(leases);
      await vi.advanceTimersByTimeAsync(8990);
      expect(state).toEqual({ ttls: [9n] });
      await vi.advanceTimersByTimeAsync(20);
      expect(state).toEqual({ ttls: [9n], end: 'ended' });
    },
  );

  it('a keep-alive waits a third of the TTL even if that exceeds the maximum timer delay', async () => {
    const leases = new FakeLeases(() => 9_000_000n);
    follow(leases);
    await vi.advanceTimersByTimeAsync(100);
    expect(leases.sentAt).toEqual([0]);
    await vi.advanceTimersByTimeAsync(3e9);
    expect(leases.sentAt).toEqual([0, 3e9]);
  });

  it('a keep-alive fails without retrying when the server refuses it', async () => {
    const denied = new GrpcError(StatusCode.PermissionDenied, 'etcdserver: permission denied');
    const state = follow(new FakeLeases(times([9n], denied)));
    await vi.advanceTimersByTimeAsync(3001);
    expect(state).toEqual({ ttls: [9n], end: denied });
  });

  it('a keep-alive fails when no endpoint is reached in time', async () => {
    const leases = new FakeLeases(() => 9n);
    leases.openError = new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded');
    const state = follow(leases, { deadline: Deadline.after(1000) });
    await vi.advanceTimersByTimeAsync(1);
    expect(state.end).toBe(leases.openError);
  });
});

describe('a session', () => {
  const clientOf = (leases: FakeLeases) =>
    ({
      lease: {
        leaseGrant: () => new Promise((resolve) => setTimeout(resolve, leases.answerDelayMs, { ID: 7n })),
        keepAlive: (id: bigint, bounds: object) => keepAlive(id, leases.source, bounds),
      },
    }) as never;

  it('if every answer takes most of the TTL, a session opens after its first renewal, and lasts', async () => {
    const leases = new FakeLeases(() => 9n);
    leases.answerDelayMs = 5000;
    const opened = vi.fn();
    void openSession(clientOf(leases), 9).then(opened);
    await vi.advanceTimersByTimeAsync(14_900);
    expect(opened).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(100_000);
    expect(opened.mock.lastCall![0].lost.aborted).toBe(false);
  });

  it('an overdue session can go on renewing, until etcd reports that the lease is gone', async () => {
    let answer: Answer = 'hang';
    const leases = new FakeLeases(() => answer);
    const [session] = await Promise.all([openSession(clientOf(leases), 9), vi.advanceTimersByTimeAsync(9100)]);
    expect([session.lost.aborted, session.overdueCause]).toEqual([true, 'no answer came from etcd']);
    const ended = vi.fn();
    void session.renewAfterLoss().then(ended);
    for (answer of [9n, 'hang', 9n, 0n] as const) {
      expect(ended).not.toHaveBeenCalled();
      await vi.advanceTimersByTimeAsync(60_000);
      expect(session.isCovered).toBe(answer === 9n);
    }
    expect(ended).toHaveBeenCalled();
  });
});

describe('the reader', () => {
  it('a keep-alive stops when its signal fires', async () => {
    const controller = new AbortController();
    const leases = new FakeLeases(() => 9n);
    const state = follow(leases, { signal: controller.signal });
    await vi.advanceTimersByTimeAsync(100);
    controller.abort();
    await vi.advanceTimersByTimeAsync(1);
    expect(state).toEqual({ ttls: [9n], end: 'ended' });
    expect(leases.canceled).toBe(1);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('a keep-alive stops when the caller leaves the loop', async () => {
    const leases = new FakeLeases(() => 9n);
    for await (const answer of keepAlive(7n, leases.source, {})) {
      expect(answer.TTL).toBe(9n);
      break;
    }
    await vi.advanceTimersByTimeAsync(20_000);
    expect([leases.sentAt.length, leases.canceled]).toEqual([1, 1]);
  });

  it('a caller that reads keep-alive responses slowly does not delay renewals, and old responses do not pile up', async () => {
    const leases = new FakeLeases(() => 3n);
    const controller = new AbortController();
    const answers = keepAlive(7n, leases.source, { signal: controller.signal });
    await answers.next();
    await vi.advanceTimersByTimeAsync(100_000);
    expect(leases.sentAt.length).toBeGreaterThan(90);
    let waiting = 0;
    const drain = (async () => {
      for await (const answer of answers) waiting += answer.TTL === 3n ? 1 : 0;
    })();
    await vi.advanceTimersByTimeAsync(1);
    expect(waiting).toBe(16);
    controller.abort();
    await vi.advanceTimersByTimeAsync(1);
    await drain;
  });
});

const once = async (leases: FakeLeases) => {
  const outcome = keepAliveOnce(7n, leases.source, {}).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(100);
  return outcome;
};

describe('renewing once', () => {
  it('a single lease renewal returns the response and closes the stream', async () => {
    const leases = new FakeLeases(() => 9n);
    expect(await once(leases)).toEqual({ header: undefined, ID: 7n, TTL: 9n });
    expect([leases.streams, leases.sentAt.length]).toEqual([1, 1]);
  });

  it('a single lease renewal is retried when the stream is lost or ends without a response', async () => {
    const leases = new FakeLeases(times([unavailable, 'end'], 9n));
    expect(await once(leases)).toMatchObject({ TTL: 9n });
    expect(leases.streams).toBe(3);
  });

  it('a single lease renewal fails when the lease does not exist', async () => {
    expect(await once(new FakeLeases(() => 0n))).toMatchObject({
      code: StatusCode.NotFound,
      details: 'etcdserver: requested lease not found',
    });
  });
});
