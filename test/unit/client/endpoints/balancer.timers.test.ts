import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { Balancer } from '../../../../src/client/endpoints/balancer.ts';
import { GrpcError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { FakeServer, type Reach, unavailable } from '../support/links.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

function cluster(...reaches: Reach[]) {
  const servers = reaches.map((reach, index) => new FakeServer(`s${index}`, reach));
  const onRoundFailed = vi.fn();
  const onConnected = vi.fn();
  const balancer = new Balancer(
    servers.map(({ node }) => node),
    0,
    { roundFailed: onRoundFailed, connected: onConnected },
  );
  return { servers, balancer, onRoundFailed, onConnected, at: (index: number) => servers[index]! };
}

describe('the choice of an endpoint', () => {
  it('the balancer stays with a healthy endpoint without contacting the others', async () => {
    const { balancer, at } = cluster('up', 'up');
    expect(await balancer.ready({})).toBe(at(0).node);
    expect(await balancer.ready({})).toBe(at(0).node);
    expect([at(0).connects, at(1).connects]).toEqual([1, 0]);
  });

  it('the balancer starts with the endpoint at the given index', async () => {
    const servers = [new FakeServer('a'), new FakeServer('b')];
    const balancer = new Balancer(
      servers.map(({ node }) => node),
      1,
    );
    expect(await balancer.ready({})).toBe(servers[1]?.node);
  });

  it('the balancer tries the next endpoint immediately when a connection is refused', async () => {
    const { balancer, at } = cluster('refused', 'refused', 'up');
    expect(await balancer.ready({})).toBe(at(2).node);
    expect(at(0).node.failure).toMatchObject({ code: StatusCode.Unavailable });
    expect(balancer.next).toBe(at(2).node);
  });

  it('the balancer connects to the next endpoint if the first does not answer, without cancelling calls on the first', async () => {
    const { balancer, at } = cluster('silent', 'up');
    const ready = balancer.ready({});
    await vi.advanceTimersByTimeAsync(49);
    expect(at(1).connects).toBe(0);
    await vi.advanceTimersByTimeAsync(1);
    expect(await ready).toBe(at(1).node);
    expect([at(0).retirements, at(1).retirements]).toEqual([1, 0]);
    expect(at(0).closes).toBe(0);
  });

  it('the balancer keeps connecting to a slow endpoint when it falls back to an endpoint that did not serve', async () => {
    const { balancer, at } = cluster('up', 'silent');
    balancer.failed(await balancer.ready({}), unavailable('etcdserver: rpc not supported for learner'));
    const ready = balancer.ready({});
    await vi.advanceTimersByTimeAsync(50);
    expect(await ready).toBe(at(0).node);
    expect([at(1).connects, at(1).retirements]).toEqual([1, 0]);
  });

  it('the balancer uses whichever endpoint connects first, even if it has already begun to try the next endpoint', async () => {
    const { balancer, at } = cluster('silent', 'silent');
    const ready = balancer.ready({});
    await vi.advanceTimersByTimeAsync(500);
    expect([at(0).connects, at(1).connects]).toEqual([1, 1]);
    balancer.close();
    await expect(ready).rejects.toMatchObject({ code: StatusCode.Canceled });
  });

  it('the balancer leaves a failed endpoint, and returns to it if no other endpoint works', async () => {
    const { balancer, at } = cluster('up', 'refused');
    const node = await balancer.ready({});
    balancer.failed(node, unavailable());
    expect(balancer.next).toBe(at(1).node);
    expect(await balancer.ready({})).toBe(at(0).node);
    expect(at(0).node.failure).toBeUndefined();
  });
});

describe('waiting', () => {
  it('the balancer keeps retrying, and calls onRoundFailed after each round in which all endpoints failed', async () => {
    const { balancer, at, onRoundFailed, onConnected } = cluster('refused', 'refused');
    const ready = balancer.ready({});
    await vi.advanceTimersByTimeAsync(10_000);
    expect(onRoundFailed.mock.calls.length).toBeGreaterThan(8);
    // The backoff grows from 25 ms to a second, so a dead cluster gets few attempts.
    expect(onRoundFailed.mock.calls.length).toBeLessThan(25);
    expect(onConnected).not.toHaveBeenCalled();
    at(1).reach = 'up';
    await vi.advanceTimersByTimeAsync(1100);
    expect(await ready).toBe(at(1).node);
    expect(onConnected).toHaveBeenCalledTimes(1);
  });

  it('waiting for an endpoint ends at the deadline, and records the state of each endpoint', async () => {
    const { balancer, at } = cluster('refused', 'silent');
    const ready = expect(balancer.ready({ deadline: Deadline.after(300) })).rejects.toMatchObject({
      code: StatusCode.DeadlineExceeded,
      unprocessed: true,
    });
    await vi.advanceTimersByTimeAsync(300);
    await ready;
    expect(at(0).node.failure).toMatchObject({ code: 'ECONNREFUSED' });
    expect(at(1).node.failure).toMatchObject({ code: 'NO_ANSWER' });
  });

  it('waiting for an endpoint ends when the signal fires, or at once if it has already fired', async () => {
    const { balancer, at } = cluster('silent');
    const controller = new AbortController();
    const ready = balancer.ready({ signal: controller.signal });
    controller.abort();
    await expect(ready).rejects.toMatchObject({ code: StatusCode.Canceled });
    await expect(balancer.ready({ signal: controller.signal })).rejects.toMatchObject({ code: StatusCode.Canceled });
    expect(at(0).connects).toBe(1);
  });

  it('the balancer stops retrying when no call is waiting', async () => {
    const { balancer, at } = cluster('refused');
    const ready = balancer.ready({ deadline: Deadline.after(100) }).catch(() => undefined);
    await vi.advanceTimersByTimeAsync(100);
    await ready;
    const tries = at(0).connects;
    await vi.advanceTimersByTimeAsync(10_000);
    expect(at(0).connects).toBe(tries);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('a cancelled wait for an endpoint does not affect the next call', async () => {
    const { balancer, at } = cluster('silent');
    const controller = new AbortController();
    const first = balancer.ready({ signal: controller.signal }).catch(() => undefined);
    controller.abort();
    await first;
    const second = balancer.ready({});
    await vi.advanceTimersByTimeAsync(100);
    expect([at(0).connects, at(0).closes]).toEqual([2, 0]);
    balancer.close();
    await expect(second).rejects.toMatchObject({ code: StatusCode.Canceled });
  });

  it('concurrent calls wait for the same connection attempt, but each call keeps its own deadline and signal', async () => {
    const { balancer, at } = cluster('refused');
    const patient = balancer.ready({});
    const hurried = expect(balancer.ready({ deadline: Deadline.after(30) })).rejects.toMatchObject({
      code: StatusCode.DeadlineExceeded,
    });
    await vi.advanceTimersByTimeAsync(40);
    await hurried;
    at(0).reach = 'up';
    await vi.advanceTimersByTimeAsync(200);
    expect(await patient).toBe(at(0).node);
  });
});

describe('what is remembered of a failure', () => {
  it('a later timeout does not replace the server error that the balancer has recorded for an endpoint', async () => {
    const { balancer, at } = cluster('up');
    const deadline = new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded');
    balancer.failed(at(0).node, deadline);
    expect(at(0).node.failure).toBe(deadline);
    const noLeader = unavailable('etcdserver: no leader');
    balancer.failed(at(0).node, noLeader);
    balancer.failed(at(0).node, deadline);
    expect(at(0).node.failure).toBe(noLeader);
  });
});

it('a closed balancer refuses calls', async () => {
  const { balancer, at } = cluster('up');
  await balancer.ready({});
  balancer.close();
  expect(at(0).closes).toBe(1);
  await expect(balancer.ready({})).rejects.toMatchObject({
    code: StatusCode.Canceled,
    details: 'the client is closed',
  });
});
