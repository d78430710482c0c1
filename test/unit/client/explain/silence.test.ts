import { expect, it } from 'vitest';
import { readEndpoints } from '../../../../src/client/endpoints/endpoints.ts';
import { explainCall } from '../../../../src/client/explain/index.ts';
import { GrpcError, StatusCode, TransportFailure } from '../../../../src/protocol/grpc/index.ts';

const TIMEOUT = new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded');
const at = (phase: TransportFailure['phase'], code: string) => new TransportFailure(phase, code, '127.0.0.1:1', '');

it.each([
  ['a stalled TLS handshake', true, at('tls', 'NO_ANSWER'), false],
  ['missing HTTP/2 settings', true, at('http2', 'ETIMEDOUT'), false],
  ['an unanswered request', true, TIMEOUT, true],
  ['a refused connection', false, at('connect', 'ECONNREFUSED'), false],
  ['an unreachable host', false, at('connect', 'NO_ANSWER'), false],
  ['a reset during the handshake', false, at('tls', 'ECONNRESET'), false],
  ["a proxy's error page", false, at('stream', 'FOREIGN_RESPONSE'), true],
  ['a refusal by etcd', false, new GrpcError(StatusCode.Unavailable, 'etcdserver: no leader'), true],
])('a timeout after %s counts as silence: %s', (_, expected, failure, isConnected) => {
  const endpoint = readEndpoints(['127.0.0.1:1'], false)[0]!;
  const error = explainCall(TIMEOUT, {}, { endpoints: [{ endpoint, failure, isConnected }] });
  expect(error.withHint('a hint').wrap('a failed login').isSilent).toBe(expected);
});
