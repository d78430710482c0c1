import { describe, expect, it, vi } from 'vitest';
import { Deadline } from '../../../src/base/index.ts';
import { Balancer } from '../../../src/client/endpoints/balancer.ts';
import { Caller } from '../../../src/client/caller.ts';
import type { ClientConfig } from '../../../src/client/index.ts';
import { MAX_ATTEMPTS } from '../../../src/client/retry.ts';
import { Token } from '../../../src/client/token.ts';
import { GrpcError, type Method, StatusCode, TransportFailure } from '../../../src/protocol/grpc/index.ts';
import { FakeServer, type Reach, refused, type Serve, unavailable } from './support/links.ts';

const method = (path: string): Method<unknown, unknown> => ({
  path: `/etcdserverpb.${path}`,
  requestStream: false,
  responseStream: false,
  encode: () => new Uint8Array(0),
  decode: () => ({}),
});
const range = method('KV/Range');
const put = method('KV/Put');

const fails =
  (error: Error): Serve =>
  () => {
    throw error;
  };
const failsTimes =
  (times: number, error: Error): Serve =>
  (path) => {
    // Probes run beside the call, and must not use up its failures.
    if (path.endsWith('Health/Check') || times-- > 0) throw error;
    return 'fine';
  };
const failure = (code: number, details: string): GrpcError => new GrpcError(code, details);

interface Setup {
  readonly servers: readonly (Serve | Reach)[];
  readonly who?: Pick<ClientConfig, 'user' | 'jwt'>;
}

function setUp({ servers: wanted, who = {} }: Setup) {
  const servers = wanted.map((one, index) =>
    typeof one === 'function' ? new FakeServer(`s${index}`, 'up', one) : new FakeServer(`s${index}`, one, () => 'fine'),
  );
  const balancer = new Balancer(
    servers.map(({ node }) => node),
    0,
  );
  const authenticate = vi.fn(async () => ({ header: undefined, token: `token-${authenticate.mock.calls.length}` }));
  const debug = vi.fn();
  const token = new Token(who, authenticate);
  const caller = new Caller(balancer, token, debug);
  return {
    servers,
    balancer,
    caller,
    authenticate,
    debug,
    token,
    callsOf: (index: number) => servers[index]?.calls.length,
  };
}

const alice = { user: { name: 'alice', password: 'pw' } };

describe('a call', () => {
  it('a call carries the API version, and the auth token after signing in', async () => {
    const { caller, servers, token } = setUp({ servers: [() => 'fine'], who: alice });
    expect(await caller.unary(range, 'request', {})).toBe('fine');
    await token.renew({});
    await caller.unary(range, 'request', {});
    expect(servers[0]?.calls.map(({ request, options }) => [request, options.metadata])).toEqual([
      ['request', { 'client-api-version': '3.7' }],
      ['request', { 'client-api-version': '3.7', token: 'token-1' }],
    ]);
  });

  it('a call passes its deadline and signal to the connection', async () => {
    const { caller, servers } = setUp({ servers: [() => 'fine'] });
    const bounds = { deadline: Deadline.after(1000), signal: new AbortController().signal };
    await caller.unary(put, '', bounds);
    expect(servers[0]?.calls[0]?.options).toMatchObject(bounds);
  });

  it('with a single endpoint, a read is sent without waiting for the connection handshake', async () => {
    const alone = setUp({ servers: [() => 'fine'] });
    await alone.caller.unary(range, '', {});
    expect(alone.servers[0]?.connects).toBe(1);
    const ready = vi.spyOn(alone.balancer, 'ready');
    await alone.caller.unary(range, '', {});
    expect(ready).not.toHaveBeenCalled();
    await alone.caller.unary(put, '', {});
    expect(ready).toHaveBeenCalledTimes(1);
  });
});

describe('a lost call', () => {
  it('a read that fails with Unavailable is retried on another endpoint', async () => {
    const { caller, callsOf, debug } = setUp({
      servers: [fails(unavailable('etcdserver: leader changed')), () => 'fine'],
    });
    expect(await caller.unary(range, '', {})).toBe('fine');
    expect([callsOf(0), callsOf(1)]).toEqual([1, 1]);
    expect(debug.mock.calls).toEqual([
      ['/etcdserverpb.KV/Range at s0:1, attempt 0: rpc error: code = Unavailable desc = etcdserver: leader changed'],
    ]);
  });

  it('a read whose stream was reset is retried a few times', async () => {
    const cause = new TransportFailure('stream', 'INTERNAL_ERROR', 's0:1', 'x');
    const reset = new GrpcError(StatusCode.Internal, 'reset', { cause });
    const once = setUp({ servers: [failsTimes(9, reset)] });
    expect(await once.caller.unary(range, '', {})).toBe('fine');
    const always = setUp({ servers: [fails(reset)] });
    await expect(always.caller.unary(range, '', {})).rejects.toBe(reset);
    expect(always.callsOf(0)).toBe(10);
    await expect(always.caller.unary(put, '', {})).rejects.toBe(reset);
    expect(always.callsOf(0)).toBe(11);
  });

  it('a read that the server cancelled is retried if its deadline has not passed', async () => {
    const canceled = failure(StatusCode.Canceled, 'context canceled');
    const { caller, callsOf } = setUp({ servers: [failsTimes(3, canceled)] });
    expect(await caller.unary(range, '', { deadline: Deadline.after(60_000) })).toBe('fine');
    expect(callsOf(0)).toBe(4);
  });

  it('a write that may have been applied is not retried', async () => {
    const lost = unavailable('lost');
    const { caller, callsOf } = setUp({ servers: [fails(lost), () => 'fine'] });
    await expect(caller.unary(put, '', {})).rejects.toBe(lost);
    expect([callsOf(0), callsOf(1)]).toEqual([1, 0]);
    // The next call avoids the failed endpoint.
    expect(await caller.unary(put, '', {})).toBe('fine');
    expect([callsOf(0), callsOf(1)]).toEqual([1, 1]);
  });

  it('a write that certainly was not applied is retried', async () => {
    const { caller, callsOf } = setUp({ servers: [fails(unavailable('refused', true)), () => 'fine'] });
    expect(await caller.unary(put, '', {})).toBe('fine');
    expect([callsOf(0), callsOf(1)]).toEqual([1, 1]);
  });

  it('the client stops retrying a call after a hundred error responses', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    const noLeader = unavailable('etcdserver: no leader');
    const { caller, callsOf } = setUp({ servers: [fails(noLeader), fails(noLeader)] });
    const call = expect(caller.unary(range, '', {})).rejects.toBe(noLeader);
    // The client waits about 25 ms after trying both endpoints.
    await vi.advanceTimersByTimeAsync(40 * 25);
    expect(callsOf(0)! + callsOf(1)!).toBeLessThan(MAX_ATTEMPTS);
    await vi.advanceTimersByTimeAsync(20 * 25);
    await call;
    expect(callsOf(0)! + callsOf(1)!).toBe(MAX_ATTEMPTS);
    vi.useRealTimers();
  });

  it('a call is retried until its deadline when connections break', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    const broken = unavailable('lost', true, refused('s0:1'));
    const { caller, callsOf, servers } = setUp({ servers: [fails(broken)] });
    const call = expect(caller.unary(range, '', { deadline: Deadline.after(10_000) })).rejects.toMatchObject({
      code: StatusCode.DeadlineExceeded,
    });
    await vi.advanceTimersByTimeAsync(10_000);
    await call;
    expect(callsOf(0)).toBeGreaterThan(MAX_ATTEMPTS);
    expect(servers[0]?.node.failure).toBe(broken);
    vi.useRealTimers();
  });

  it.each([
    failure(StatusCode.InvalidArgument, 'etcdserver: key is not provided'),
    failure(StatusCode.ResourceExhausted, 'etcdserver: too many requests'),
    failure(StatusCode.PermissionDenied, 'etcdserver: permission denied'),
    new TypeError('a bug'),
  ])('a call is not retried when the response is $message', async (error) => {
    const { caller, callsOf } = setUp({ servers: [fails(error), () => 'fine'] });
    await expect(caller.unary(range, '', {})).rejects.toBe(error);
    // The endpoint is not blamed either, so the next call uses it too.
    await expect(caller.unary(put, '', {})).rejects.toBe(error);
    expect([callsOf(0), callsOf(1)]).toEqual([2, 0]);
  });

  it('a call is not retried after its deadline, but the next call uses another endpoint', async () => {
    const late = failure(StatusCode.DeadlineExceeded, 'context deadline exceeded');
    const deadline = Deadline.after(60_000);
    const isTooLate: Serve = () => {
      vi.spyOn(deadline, 'hasPassed', 'get').mockReturnValue(true);
      throw late;
    };
    const { caller, callsOf, servers } = setUp({ servers: [isTooLate, () => 'fine'] });
    await expect(caller.unary(range, '', { deadline })).rejects.toBe(late);
    expect(servers[0]?.node.failure).toBe(late);
    expect(await caller.unary(range, '', {})).toBe('fine');
    expect([callsOf(0), callsOf(1)]).toEqual([1, 1]);
  });
});

describe('a stale token', () => {
  const stale = failure(StatusCode.Unauthenticated, 'etcdserver: invalid auth token');
  const old = failure(StatusCode.InvalidArgument, 'etcdserver: revision of auth store is old');
  const anonymous = failure(StatusCode.InvalidArgument, 'etcdserver: user name is empty');
  const elsewhere = failure(StatusCode.Unknown, 'auth: invalid auth token');
  it.each([stale, elsewhere, old, anonymous])(
    'when a token is stale, the client renews it once and retries the call, even a write: $details',
    async (error) => {
      const { caller, authenticate, servers } = setUp({ servers: [failsTimes(1, error)], who: alice });
      expect(await caller.unary(put, '', {})).toBe('fine');
      expect(authenticate).toHaveBeenCalledTimes(1);
      expect(servers[0]?.calls.at(-1)?.options.metadata).toMatchObject({ token: 'token-1' });
    },
  );

  it('a stale token is renewed at most five times in one call', async () => {
    const { caller, authenticate } = setUp({ servers: [fails(stale)], who: alice });
    await expect(caller.unary(put, '', {})).rejects.toBe(stale);
    expect(authenticate).toHaveBeenCalledTimes(5);
  });

  it.each([
    [6, 'fine', 1],
    [7, 'fine', 2],
    [31, stale, 5],
  ])(
    'behind a load balancer, the client tries a rejected token on other members before it signs in again (%i rejections)',
    async (times, end, logins) => {
      const { caller, authenticate, token } = setUp({ servers: [failsTimes(times, stale)], who: alice });
      await caller.ready({});
      token.value = 'old.1';
      authenticate.mockResolvedValue({ header: undefined, token: 'new.2' });
      expect(await caller.unary(put, '', {}).catch((error: unknown) => error)).toBe(end);
      expect(authenticate).toHaveBeenCalledTimes(logins);
    },
  );

  it('the Authenticate request carries no token', async () => {
    const { caller, token, servers } = setUp({ servers: ['up'], who: alice });
    await token.renew({});
    await caller.unary(method('Auth/Authenticate'), '', {});
    expect(servers[0]?.calls[0]?.options.metadata).toEqual({ 'client-api-version': '3.7' });
  });

  it('on a new connection, the client signs in again instead of sending an old simple token', async () => {
    const { caller, token, servers } = setUp({ servers: ['up'], who: alice });
    token.value = 'abc.4711';
    await caller.unary(range, '', {});
    expect(servers[0]?.calls).toMatchObject([{ options: { metadata: { token: 'token-1' } } }]);
  });

  it("if a stale token cannot be renewed, the call fails with the renewal's error", async () => {
    const { caller, authenticate } = setUp({ servers: [fails(stale)], who: alice });
    const wrong = failure(StatusCode.InvalidArgument, 'etcdserver: authentication failed, invalid user ID or password');
    authenticate.mockRejectedValueOnce(wrong);
    await expect(caller.unary(range, '', {})).rejects.toBe(wrong);
  });

  it.each<[string, Setup['who'], GrpcError]>([
    ['a JWT', { jwt: 'a.b.c' }, stale],
    ['a JWT with an old revision', { jwt: 'a.b.c' }, old],
    ['nobody', {}, anonymous],
    ['nobody, with a token rejected', {}, stale],
  ])('a call with a stale token is not retried for %s', async (_, who, error) => {
    const { caller, callsOf } = setUp({ servers: [fails(error)], who: who ?? {} });
    await expect(caller.unary(range, '', {})).rejects.toBe(error);
    expect(callsOf(0)).toBe(1);
  });

  it('with a client certificate, a call is retried after "revision of auth store is old"', async () => {
    const { caller, callsOf } = setUp({ servers: [failsTimes(3, old)] });
    expect(await caller.unary(put, '', {})).toBe('fine');
    expect(callsOf(0)).toBe(4);
  });

  it('with a client certificate, retries after "revision of auth store is old" are limited', async () => {
    const { caller, callsOf } = setUp({ servers: [fails(old)] });
    await expect(caller.unary(put, '', {})).rejects.toBe(old);
    expect(callsOf(0)).toBe(6);
  });

  it('an overdue read with a JWT is repeated with a new JWT, because etcd 3.3 never answers an outdated JWT', async () => {
    vi.useFakeTimers();
    const serve: Serve = (_path, _request, { metadata }) =>
      metadata?.['token'] === 'new.j.wt' ? 'fine' : new Promise(() => undefined);
    const { caller, token, authenticate } = setUp({ servers: [serve], who: alice });
    for (const jwt of ['old.j.wt', 'new.j.wt']) authenticate.mockResolvedValueOnce({ header: undefined, token: jwt });
    await token.renew({});
    void caller.unary(range, '', {});
    await vi.advanceTimersByTimeAsync(10_000);
    expect(await caller.unary(range, '', {})).toBe('fine');
    vi.useRealTimers();
  });

  it('a failed Authenticate call does not trigger a token renewal', async () => {
    const { caller, authenticate } = setUp({ servers: [fails(stale)], who: alice });
    await expect(caller.unary(method('Auth/Authenticate'), '', {})).rejects.toBe(stale);
    expect(authenticate).not.toHaveBeenCalled();
  });
});

describe('a single endpoint that has led to a member without a leader', () => {
  const noLeader = unavailable('etcdserver: no leader');
  const asksForLeader = ({ calls }: FakeServer) =>
    calls.filter(({ path }) => !path.endsWith('Health/Check')).map(({ options }) => 'hasleader' in options.metadata!);

  it('after a member without a leader was reached, only calls that would wait for a leader ask to be refused', async () => {
    const { caller, servers } = setUp({ servers: [failsTimes(1, noLeader)] });
    await caller.unary(range, {}, {});
    await caller.unary(method('Auth/Authenticate'), {}, {});
    await caller.unary(range, { serializable: true }, {});
    await caller.unary(put, {}, {});
    expect(asksForLeader(servers[0]!)).toEqual([false, true, true, false, false]);
  });

  it('after ten refusals for lack of a leader, a call waits at the member', async () => {
    const { caller, servers } = setUp({ servers: [failsTimes(10, noLeader)] });
    await caller.unary(range, {}, {});
    expect(asksForLeader(servers[0]!)).toEqual([false, ...Array(9).fill(true), false]);
  });
});
