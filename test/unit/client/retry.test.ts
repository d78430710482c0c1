import { describe, expect, it } from 'vitest';
import { hasReason } from '../../../src/client/reasons.ts';
import {
  Attempts,
  isEndpointFault,
  isRepeatable,
  isStaleToken,
  isTransportError,
  mayRepeat,
} from '../../../src/client/retry.ts';
import { GrpcError, OwnFailureCode, StatusCode, TransportFailure } from '../../../src/protocol/grpc/index.ts';
import { auth } from '../../../src/protocol/wire/services/auth.ts';
import { cluster } from '../../../src/protocol/wire/services/cluster.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import { lease } from '../../../src/protocol/wire/services/lease.ts';
import { maintenance } from '../../../src/protocol/wire/services/maintenance.ts';
import { refused } from './support/links.ts';

const methods = Object.entries({ ...kv, ...lease, ...cluster, ...maintenance, ...auth });

describe('which calls may be made twice', () => {
  const repeatable = [
    'range',
    'leaseGrant',
    'leaseRevoke',
    'leaseTimeToLive',
    'leaseLeases',
    'memberList',
    'alarm',
    'status',
    'hashKV',
    'snapshot',
    'moveLeader',
    'authenticate',
    'userGet',
    'userList',
    'roleGet',
    'roleList',
  ];

  it('the list of repeatable RPCs matches the RPCs that isRepeatable accepts', () => {
    expect(methods.filter(([, { path }]) => isRepeatable(path)).map(([name]) => name)).toEqual(
      methods.map(([name]) => name).filter((name) => repeatable.includes(name)),
    );
    expect(methods.filter(([, { path }]) => isRepeatable(path))).toHaveLength(repeatable.length);
  });

  const unprocessed = new GrpcError(StatusCode.Unavailable, 'refused', { unprocessed: true });
  const uncertain = new GrpcError(StatusCode.Unavailable, 'lost');

  it.each(methods)(
    '%s is retried only if the server did not process it or the RPC is safe to repeat',
    (name, { path }) => {
      expect(mayRepeat(path, unprocessed)).toBe(true);
      expect(mayRepeat(path, uncertain)).toBe(repeatable.includes(name));
    },
  );

  it.each([
    [StatusCode.Unknown],
    [StatusCode.InvalidArgument],
    [StatusCode.ResourceExhausted],
    [StatusCode.FailedPrecondition],
    [StatusCode.Internal],
    [StatusCode.Unauthenticated],
  ])('no call is retried after the status %d', (code) => {
    expect(mayRepeat(kv.range.path, new GrpcError(code, 'x', { unprocessed: true }))).toBe(false);
  });

  const transport = (code: string): TransportFailure => new TransportFailure('stream', code, 's:1', 'x');
  it.each([
    ['given up by the server', new GrpcError(StatusCode.Canceled, 'context canceled'), true],
    ['late, though we have time', new GrpcError(StatusCode.DeadlineExceeded, 'x'), true],
    ['reset', new GrpcError(StatusCode.Internal, 'x', { cause: transport('PROTOCOL_ERROR') }), true],
    ['without a status', new GrpcError(StatusCode.Unknown, 'x', { cause: transport(OwnFailureCode.NoStatus) }), true],
    ['a web page', new GrpcError(StatusCode.Unknown, 'x', { cause: transport(OwnFailureCode.ForeignResponse) }), false],
  ])('a read may be retried, but a write never, when the response is %s', (_, error, expected) => {
    expect(mayRepeat(kv.range.path, error)).toBe(expected);
    expect(mayRepeat(kv.put.path, error)).toBe(false);
    expect(mayRepeat(kv.txn.path, error)).toBe(false);
  });

  it.each([StatusCode.FailedPrecondition, StatusCode.Unavailable])(
    'a call moves to another member when a learner refuses it with the status %d',
    (code) => {
      const learner = new GrpcError(code, 'etcdserver: rpc not supported for learner');
      const decisions = (maxRefusals: number) => {
        const attempts = new Attempts(kv.put.path, {});
        return [1, 2, 3].map(() => attempts.mayGoOnAfter(learner, maxRefusals));
      };
      expect(decisions(Number.POSITIVE_INFINITY)).toEqual([true, true, true]);
      expect(decisions(3)).toEqual([true, true, false]);
    },
  );

  it.each(['no leader', 'leader changed', 'request timed out', 'server stopped'])(
    'a read is retried, but not a write, when a proxy reports "%s" with the status Unknown',
    (reason) => {
      const error = new GrpcError(StatusCode.Unknown, `etcdserver: ${reason}`);
      expect([mayRepeat(kv.range.path, error), mayRepeat(kv.put.path, error)]).toEqual([true, false]);
    },
  );
});

describe('what a failure is', () => {
  it.each([
    [StatusCode.Unavailable, 'etcdserver: no leader', true],
    [StatusCode.DeadlineExceeded, 'late', true],
    [StatusCode.Internal, 'torn', true],
    [StatusCode.FailedPrecondition, 'etcdserver: rpc not supported for learner', true],
    [StatusCode.FailedPrecondition, 'etcdserver: user name already exists', false],
    [StatusCode.Canceled, 'context canceled', false],
    [StatusCode.PermissionDenied, 'etcdserver: permission denied', false],
  ])("the client decides correctly whether the error %d %s is the endpoint's fault: %s", (code, details, expected) => {
    expect(isEndpointFault(new GrpcError(code, details))).toBe(expected);
  });

  it('isTransportError distinguishes connection failures from errors of the server', () => {
    expect(isTransportError(new GrpcError(StatusCode.Unavailable, 'x', { cause: refused('a') }))).toBe(true);
    expect(isTransportError(new GrpcError(StatusCode.Unavailable, 'etcdserver: no leader'))).toBe(false);
  });

  it.each([
    ['etcdserver: invalid auth token', true, false],
    ['rpc error: code = Unauthenticated desc = etcdserver: invalid auth token', true, false],
    ['auth: invalid auth token', true, false],
    ['etcdserver: revision of auth store is old', true, true],
    ['rpc error: code = Unknown desc = auth: revision in header is old', true, true],
    ['rpc error: code = InvalidArgument desc = etcdserver: revision of auth store is old', true, true],
    ['etcdserver: permission denied', false, false],
    ['', false, false],
  ])('the error text %j is classified correctly as a stale token or an old auth revision', (text, isStale, isOld) => {
    expect([isStaleToken(text), hasReason(text, 'old-auth-revision')]).toEqual([isStale, isOld]);
  });
});

it.each(['raft: stopped', 'raft proposal dropped'])(
  'after the error "%s", a read is retried on another member, but a write is not retried',
  (text) => {
    const error = new GrpcError(StatusCode.Unknown, text);
    expect([isEndpointFault(error), mayRepeat(kv.range.path, error), mayRepeat(kv.put.path, error)]).toEqual([
      true,
      true,
      false,
    ]);
  },
);

it('the pause between attempts grows to a second if a server keeps answering with GOAWAY', () => {
  const attempts = new Attempts(kv.range.path, {});
  const cause = new TransportFailure('connect', OwnFailureCode.GoAway, 'a:1', 'the server has sent GOAWAY');
  const goAway = new GrpcError(StatusCode.Unavailable, 'draining', { unprocessed: true, cause });
  const pauses = Array.from({ length: 30 }, () => (attempts.mayGoOnAfter(goAway, 1) ? attempts.pauseMs : 0));
  expect([pauses[0], pauses[9], pauses[12], pauses[29]]).toEqual([25, 25, 200, 1000]);
});
