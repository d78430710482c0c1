import { expect, it } from 'vitest';
import { ClientError } from '../../../src/client/index.ts';
import { isTransient, mayHaveBeenApplied } from '../../../src/client/outcome.ts';
import { clientClosed } from '../../../src/client/retry.ts';
import { GrpcError, ReceiveLimitError, StatusCode } from '../../../src/protocol/grpc/index.ts';

const failed = (cause: GrpcError): ClientError => new ClientError('rpc', cause.details, { code: cause.code, cause });
const answersTo = (error: ClientError) => ({ isApplied: mayHaveBeenApplied(error), mayPass: isTransient(error) });

it.each([
  ['etcdserver: request timed out', StatusCode.Unavailable, true, true],
  ['etcdserver: leader changed', StatusCode.Unavailable, true, true],
  ['context deadline exceeded', StatusCode.DeadlineExceeded, true, true],
  ['context canceled', StatusCode.Canceled, true, true],
  ['etcdserver: mvcc: database space exceeded', StatusCode.ResourceExhausted, true, false],
  ['an error of a later release', StatusCode.Internal, true, false],
  ['etcdserver: too many requests', StatusCode.ResourceExhausted, false, true],
  ['etcdserver: rpc not supported for learner', StatusCode.Unavailable, false, false],
  ['etcdserver: permission denied', StatusCode.PermissionDenied, false, false],
  ['etcdserver: requested lease not found', StatusCode.NotFound, false, false],
  ['etcdserver: key not found', StatusCode.InvalidArgument, false, false],
  ['etcdserver: key is not provided', StatusCode.InvalidArgument, false, false],
  ['etcdserver: request is too large', StatusCode.InvalidArgument, false, false],
  ['grpc: received message larger than max (9 vs. 8)', StatusCode.ResourceExhausted, false, false],
])(
  'the error "%s" is judged the same from a member, through a proxy and when it is wrapped',
  (text, code, isApplied, mayPass) => {
    const direct = failed(new GrpcError(code, text));
    for (const error of [direct, direct.wrap('failed'), failed(new GrpcError(StatusCode.Unknown, text))])
      expect(answersTo(error)).toEqual({ isApplied, mayPass });
  },
);

it('a write whose answer exceeds our own limit has been applied', () => {
  expect(mayHaveBeenApplied(failed(new ReceiveLimitError(9, 8)))).toBe(true);
});

it('a request that was not sent was not applied, unless the client may have sent it before', () => {
  const error = failed(new GrpcError(StatusCode.Unavailable, 'connection refused', { unprocessed: true }));
  expect([mayHaveBeenApplied(error, 'KV/Put'), mayHaveBeenApplied(error, 'Lease/LeaseGrant')]).toEqual([false, true]);
});

it.each([
  ['an abort before the call', new GrpcError(StatusCode.Canceled, 'context canceled', { unprocessed: true })],
  ['an abort during the call', new GrpcError(StatusCode.Canceled, 'context canceled', { cause: 'SIGINT' })],
  ['a closed client', clientClosed()],
])('%s is no outage that a caller should wait out', (_, error) => {
  expect(isTransient(failed(error))).toBe(false);
});
