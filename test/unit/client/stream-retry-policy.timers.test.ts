import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Deadline } from '../../../src/base/index.ts';
import { StreamRetryPolicy } from '../../../src/client/stream-retry-policy.ts';
import { GrpcError, OwnFailureCode, StatusCode, TransportFailure } from '../../../src/protocol/grpc/index.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

const error = (code: number, details = 'x'): GrpcError => new GrpcError(code, details);
const noLeader = error(StatusCode.Unavailable, 'etcdserver: no leader');
const transport = (code: number, cause: string): GrpcError =>
  new GrpcError(code, 'x', { cause: new TransportFailure('stream', cause, 's:1', 'x') });
const reset = transport(StatusCode.ResourceExhausted, 'ENHANCE_YOUR_CALM');
const page = transport(StatusCode.Unimplemented, OwnFailureCode.ForeignResponse);
const stale = error(StatusCode.Unauthenticated, 'etcdserver: invalid auth token');

function recoveryOf({ isLasting = true, renewsLease = false, isClosed = false, renews = false } = {}) {
  const renewToken = vi.fn(async (_: GrpcError, renewals: number) => renews && renewals === 0);
  const stalled = vi.fn();
  return {
    recovery: new StreamRetryPolicy(
      { renewToken, isClosed, stalled, maxLearnerRefusals: 3, beforeRetry: () => {}, hasUser: false },
      renewsLease ? 'renewal' : isLasting ? 'watch' : 'read',
    ),
    renewToken,
    stalled,
  };
}

async function after(recovery: StreamRetryPolicy, failure: GrpcError | undefined, bounds = {}): Promise<unknown> {
  const outcome = recovery.after(failure, bounds).then(
    () => 'again',
    (reason: unknown) => reason,
  );
  await vi.advanceTimersByTimeAsync(200);
  return outcome;
}

describe('StreamRetryPolicy', () => {
  it.each([
    [error(StatusCode.Unknown, 'an error of a later release'), true],
    [error(StatusCode.Unknown, 'not a primary lessor'), true],
    [error(StatusCode.PermissionDenied, 'etcdserver: permission denied'), false],
    [error(StatusCode.NotFound, 'etcdserver: requested lease not found'), false],
  ])('only a refusal ends the renewals of a lease: %s', async (failure, goesOn) => {
    expect(await after(recoveryOf({ renewsLease: true }).recovery, failure)).toBe(goesOn ? 'again' : failure);
  });

  it.each([
    undefined,
    error(StatusCode.Unavailable),
    error(StatusCode.Internal),
    error(StatusCode.Canceled, 'etcdserver: watch canceled'),
  ])('a stream is reopened after %s', async (failure) => {
    expect(await after(recoveryOf().recovery, failure)).toBe('again');
  });

  it.each([
    error(StatusCode.PermissionDenied),
    error(StatusCode.InvalidArgument),
    error(StatusCode.Unimplemented),
    error(StatusCode.ResourceExhausted),
    stale,
  ])('a stream is not reopened after %s', async (failure) => {
    expect(await after(recoveryOf().recovery, failure)).toBe(failure);
  });

  it('a stream keeps reconnecting after temporary errors, and reports the problem once if the errors persist', async () => {
    const { recovery, stalled } = recoveryOf();
    for (let count = 0; count < 49; count++) expect(await after(recovery, reset)).toBe('again');
    expect(stalled).not.toHaveBeenCalled();
    for (let count = 0; count < 100; count++) expect(await after(recovery, noLeader)).toBe('again');
    expect(stalled).toHaveBeenCalledTimes(1);
  });

  it('a stream that receives a web page instead of gRPC is retried only if etcd has answered on it before', async () => {
    const { recovery } = recoveryOf();
    expect(await after(recovery, page)).toBe(page);
    recovery.progressed();
    expect(await after(recovery, page)).toBe('again');
  });

  it('a streaming read eventually fails if every retry ends with the same unexpected error', async () => {
    const { recovery } = recoveryOf({ isLasting: false });
    expect(await after(recovery, error(StatusCode.Internal))).toMatchObject({ code: StatusCode.Internal });
    for (let count = 0; count < 10; count++) expect(await after(recovery, reset)).toBe('again');
    expect(await after(recovery, reset)).toBe(reset);
    for (let count = 0; count < 100; count++)
      expect(await after(recovery, error(StatusCode.Unavailable))).toBe('again');
  });

  it('a stream fails if its renewed token is rejected too, but may renew the token again after a successful response', async () => {
    const { recovery, renewToken } = recoveryOf({ renews: true });
    expect(await after(recovery, stale)).toBe('again');
    expect(await after(recovery, stale)).toBe(stale);
    recovery.progressed();
    expect(await after(recovery, stale)).toBe('again');
    expect(renewToken.mock.calls.map(([, renewals]) => renewals)).toEqual([0, 1, 0]);
  });

  it("if a stream's token cannot be renewed, the stream fails with the renewal's error", async () => {
    const { recovery, renewToken } = recoveryOf();
    const wrong = error(StatusCode.InvalidArgument, 'wrong password');
    renewToken.mockRejectedValue(wrong);
    expect(await after(recovery, stale)).toBe(wrong);
  });

  it('a stream is not reopened after its deadline has passed or its signal has fired', async () => {
    const { recovery } = recoveryOf();
    const late = await after(recovery, error(StatusCode.Unavailable), { deadline: Deadline.after(0) });
    expect(late).toMatchObject({ code: StatusCode.DeadlineExceeded });
    // Keep the original error, because it says more than a plain timeout.
    const known = error(StatusCode.DeadlineExceeded, 'with a cause');
    expect(await after(recovery, known, { deadline: Deadline.after(0) })).toBe(known);
    expect(await after(recovery, undefined, { signal: AbortSignal.abort() })).toMatchObject({
      code: StatusCode.Canceled,
    });
  });

  it('a stream is not reopened after the client is closed', async () => {
    const closed = error(StatusCode.Canceled, 'the channel is closed');
    expect(await after(recoveryOf({ isClosed: true }).recovery, closed)).toBe(closed);
  });

  it('the delay before reopening a stream grows up to 100 ms', async () => {
    const { recovery } = recoveryOf();
    const waits: number[] = [];
    for (let round = 0; round < 9; round++) {
      const start = performance.now();
      const done = recovery.after(undefined, {}).then(() => waits.push(performance.now() - start));
      await vi.advanceTimersByTimeAsync(120);
      await done;
    }
    expect(waits[0]).toBeLessThan(4);
    expect(waits[8]).toBeGreaterThanOrEqual(90);
    expect(Math.max(...waits)).toBeLessThanOrEqual(111);
  });
});
