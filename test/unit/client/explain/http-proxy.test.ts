import { expect, it } from 'vitest';
import { readEndpoints } from '../../../../src/client/endpoints/endpoints.ts';
import { explainCall } from '../../../../src/client/explain/index.ts';
import { mayHaveBeenApplied } from '../../../../src/client/outcome.ts';
import { hasTooManyBytes } from '../../../../src/operations/guarded-writer/batches.ts';
import { ForeignResponse } from '../../../../src/protocol/grpc/foreign-response.ts';
import { GrpcError, TransportFailure } from '../../../../src/protocol/grpc/index.ts';
import { textOf } from '../../../support/advice.ts';

/** Returns the error of a write that a proxy has answered with an HTTP status. */
function answered(status: number) {
  const {
    code,
    details,
    failure: own,
  } = new ForeignResponse({ ':status': status, 'content-type': 'text/html' }).ending();
  const cause = new TransportFailure('stream', own!.code, 'proxy:2379', own!.message);
  const failure = new GrpcError(code, details, { cause });
  const endpoint = readEndpoints(['proxy:2379'], false)[0]!;
  const error = explainCall(failure, {}, { endpoints: [{ endpoint, failure, isConnected: true }] });
  return {
    lines: error.details.map(textOf).join('\n'),
    isUncertain: mayHaveBeenApplied(error),
    isSplit: hasTooManyBytes(error),
  };
}

it('a write that got the status 413 was not applied, is split, and names the limit of the proxy', () => {
  expect(answered(413)).toEqual({
    lines: expect.stringMatching(/limit of an HTTP proxy[^]*client_max_body_size/),
    isUncertain: false,
    isSplit: true,
  });
});

it.each([502, 503, 504])(
  'after the status %i, the outcome of a write is unknown, and the endpoint is not blamed',
  (status) => {
    const { lines, ...outcome } = answered(status);
    expect(outcome).toEqual({ isUncertain: true, isSplit: false });
    expect(lines).toContain(`an HTTP proxy got no answer from etcd (HTTP status ${status})`);
    expect(lines).toContain('may or may not have been carried out');
    expect(lines).not.toContain('--endpoints');
  },
);

it('the status 404 still points to --endpoints', () => {
  expect(answered(404).lines).toContain('check --endpoints');
});
