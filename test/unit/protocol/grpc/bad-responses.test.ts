import { constants } from 'node:http2';
import { describe, expect, it } from 'vitest';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { answer, type Behaviour, frame, grpcHeaders } from '../../../support/grpc/bad-server.ts';
import { against, outcomes } from '../../../support/grpc/harness.ts';
import { drain, echo, rejection } from '../../../support/grpc/methods.ts';

function decodeGood(bytes: Uint8Array): string {
  const text = Buffer.from(bytes).toString();
  if (text === 'bad') throw new TypeError('unexpected wire type 7');
  return text;
}

describe('an answer without a status', () => {
  it.each<[string, Behaviour, string, number?]>([
    [
      'no trailers',
      (stream) => {
        stream.respond(grpcHeaders);
        stream.end(frame('lost'));
      },
      'server closed the stream without sending trailers',
      StatusCode.Internal,
    ],
    [
      'trailers without grpc-status',
      (stream) => answer(stream, ['lost'], { cost: '3' }),
      'the server ended the call without a grpc-status',
    ],
    [
      'malformed grpc-status',
      (stream) => answer(stream, ['lost'], { 'grpc-status': 'fine' }),
      'transport: malformed grpc-status: strconv.ParseInt: parsing "fine": invalid syntax',
    ],
    [
      'headers only',
      (stream) => stream.respond(grpcHeaders, { endStream: true }),
      'the server ended the call without a grpc-status',
    ],
  ])(
    "a response without a gRPC status gives the same error as in Go's client: %s",
    async (_what, behave, details, code = StatusCode.Unknown) => {
      const { unary, stream, status } = await outcomes(behave);
      const cause = { phase: 'stream', code: 'NO_STATUS' };
      expect(unary).toMatchObject({ code, details, unprocessed: false, cause });
      expect(stream.error).toMatchObject({ code, details, cause });
      expect(status).toEqual({ code, details, trailers: expect.any(Object) });
    },
  );

  it('a response without a gRPC status is an Internal error even while the client is still sending', async () => {
    const channel = await against((stream) => {
      stream.respond(grpcHeaders);
      stream.end(frame('only'));
    });
    const call = channel.open(echo.chat);
    await call.write('request');
    const { received, error } = await drain(call);
    expect(received).toEqual(['only']);
    expect(error).toMatchObject({ details: 'server closed the stream without sending trailers' });
  });
});

describe('trailers only', () => {
  it('a trailers-only response delivers its status and metadata', async () => {
    const { unary, stream } = await outcomes((stream) =>
      stream.respond(
        { ...grpcHeaders, 'grpc-status': '5', 'grpc-message': 'no%20such', why: 'x' },
        { endStream: true },
      ),
    );
    expect(unary).toMatchObject({ code: StatusCode.NotFound, details: 'no such', metadata: { why: 'x' } });
    expect(stream).toMatchObject({ received: [], error: { code: StatusCode.NotFound } });
  });

  it('a trailers-only response with OK ends a stream normally, but fails a unary call', async () => {
    const channel = await against((stream) =>
      stream.respond({ ...grpcHeaders, 'grpc-status': '0' }, { endStream: true }),
    );
    const call = channel.open(echo.chat);
    expect(await drain(call)).toEqual({ received: [] });
    expect(await call.headers).toEqual({});
    const expected = {
      code: StatusCode.Internal,
      details: 'cardinality violation: received no response message from non-server-streaming RPC',
    };
    expect(await rejection(channel.unary(echo.unary, 'x'))).toMatchObject(expected);
    const join = channel.open(echo.join);
    expect((await drain(join)).error).toMatchObject(expected);
    expect(await join.status).toMatchObject(expected);
  });
});

describe('an answer that is not gRPC', () => {
  const page = '<html><body><h1>503 Service Unavailable</h1></body></html>';
  it.each<[number, string, string, number, string]>([
    [503, 'text/html', page, StatusCode.Unavailable, `503 (Service Unavailable)|text/html|"${page}"`],
    [502, 'text/plain', 'bad gateway\n', StatusCode.Unavailable, '502 (Bad Gateway)|text/plain|"bad gateway\\n"'],
    [
      401,
      'application/json',
      '{"a":"\x01"}',
      StatusCode.Unauthenticated,
      String.raw`401 (Unauthorized)|application/json|"{\"a\":\"\x01\"}"`,
    ],
    [404, 'text/plain', '', StatusCode.Unimplemented, '404 (Not Found)|text/plain'],
    [403, 'image/png', 'binary', StatusCode.PermissionDenied, '403 (Forbidden)|image/png'],
    [400, 'application/grpc', 'x', StatusCode.Internal, '400 (Bad Request)'],
    [200, 'text/html', 'x'.repeat(1500), StatusCode.Unknown, `200 (OK)|text/html|"${'x'.repeat(1024)}"`],
    [599, 'text/html', '', StatusCode.Unknown, '599 ()|text/html'],
  ])(
    "a non-gRPC response with HTTP status %d and %s gives the same error as in Go's client",
    async (httpStatus, type, body, code, expected) => {
      const [status, contentType, data] = expected.split('|');
      const details =
        `unexpected HTTP status code received from server: ${status}` +
        (contentType === undefined ? '' : `; transport: received unexpected content-type "${contentType}"`) +
        (data === undefined ? '' : `\ndata: ${data}`);
      const { unary, stream } = await outcomes((stream) => {
        stream.respond({ ':status': httpStatus, 'content-type': type });
        stream.end(body);
      });
      expect(unary).toMatchObject({ code, details, cause: { phase: 'stream', code: 'FOREIGN_RESPONSE' } });
      expect(stream).toMatchObject({ received: [], error: { code } });
    },
  );

  it('an HTTP 200 response without a content type, which etcd sends during shutdown, is reported as a missing gRPC status', async () => {
    const { unary } = await outcomes((stream) => stream.respond({ ':status': 200 }, { endStream: true }));
    expect(unary).toMatchObject({
      code: StatusCode.Unknown,
      details:
        'unexpected HTTP status code received from server: 200 (OK); malformed header: missing HTTP content-type',
      cause: { phase: 'stream', code: 'NO_STATUS' },
    });
  });

  it('the client reports a non-gRPC response without waiting for the end of its body', async () => {
    const { unary } = await outcomes((stream) => {
      stream.respond({ ':status': 503, 'content-type': 'text/plain' });
      stream.write('y'.repeat(1100));
    });
    expect(unary.details).toContain(`data: "${'y'.repeat(1024)}"`);
  });

  it('a non-gRPC response is reported even if the stream is reset in the middle of the body', async () => {
    const { unary } = await outcomes((stream) => {
      stream.respond({ ':status': 503, 'content-type': 'text/plain' });
      stream.write('half a sen', () => stream.close(constants.NGHTTP2_INTERNAL_ERROR));
    });
    expect(unary).toMatchObject({ code: StatusCode.Unavailable });
    expect(unary.details).toContain('server: 503 (Service Unavailable)');
  });
});

describe('a message that is cut off or cannot be read', () => {
  it('a truncated message is an Internal error if the status is OK', async () => {
    const { unary, stream } = await outcomes((stream) => {
      stream.respond(grpcHeaders, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
      stream.end(frame('whole but for its last byte').subarray(0, -1));
    });
    const expected = { code: StatusCode.Internal, details: 'unexpected EOF' };
    expect(unary).toMatchObject(expected);
    expect(stream).toMatchObject({ received: [], error: expected });
  });

  it('a truncated message does not hide the server’s own error status', async () => {
    const { unary } = await outcomes((stream) => {
      stream.respond(grpcHeaders, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '15', 'grpc-message': 'disk on fire' }));
      stream.end(frame('half').subarray(0, 6));
    });
    expect(unary).toMatchObject({ code: StatusCode.DataLoss, details: 'disk on fire' });
  });

  it('a compressed message fails the call if no compression was negotiated', async () => {
    const { unary, stream } = await outcomes((stream) => {
      stream.respond({ ...grpcHeaders, 'grpc-encoding': 'gzip' });
      stream.write(Buffer.concat([frame('plain'), new Uint8Array([1, 0, 0, 0, 1, 7])]));
    });
    expect(unary).toMatchObject({ code: StatusCode.Internal });
    expect(stream.received).toEqual(['plain']);
    expect(stream.error).toMatchObject({
      details: 'received a compressed message, though no compression was agreed on',
    });
  });

  it('a message above the receive limit fails the call, and the server gets a cancellation', async () => {
    let resets = 0;
    const { unary, stream } = await outcomes(
      (stream) => {
        stream.on('close', () => {
          if (stream.rstCode === constants.NGHTTP2_CANCEL) resets += 1;
        });
        stream.respond(grpcHeaders);
        stream.write(frame('0123456789!'));
      },
      { maxReceiveBytes: 10 },
    );
    const expected = {
      code: StatusCode.ResourceExhausted,
      details: 'grpc: received message larger than max (11 vs. 10)',
    };
    expect(unary).toMatchObject(expected);
    expect(stream.error).toMatchObject(expected);
    await expect.poll(() => resets).toBe(2);
  });

  it('a message that cannot be decoded ends the call', async () => {
    const channel = await against((stream) => {
      stream.respond(grpcHeaders);
      stream.write(Buffer.concat([frame('good'), frame('bad'), frame('good again')]));
    });
    const call = channel.open({ ...echo.chat, decode: decodeGood });
    const { received, error } = await drain(call);
    expect(received).toEqual(['good']);
    expect(error).toMatchObject({
      code: StatusCode.Internal,
      details: 'cannot decode the response: unexpected wire type 7',
    });
    expect(await call.status).toMatchObject({ code: StatusCode.Internal });
  });
});

describe('a request that is too large', () => {
  it('a request above the send limit is never sent, and ends its stream', async () => {
    const seen: string[] = [];
    const channel = await against(
      (stream, headers) => {
        seen.push(headers[':path'] ?? '');
        answer(stream, ['done'], { 'grpc-status': '0' });
      },
      { maxSendBytes: 4 },
    );
    const expected = {
      code: StatusCode.ResourceExhausted,
      details: 'trying to send message larger than max (5 vs. 4)',
    };
    expect(await rejection(channel.unary(echo.unary, '12345'))).toMatchObject({ ...expected, unprocessed: true });
    expect(seen).toEqual([]);
    expect(await channel.unary(echo.unary, '1234')).toBe('done');
    const call = channel.open(echo.chat);
    expect(await rejection(call.write('12345'))).toMatchObject(expected);
    expect((await drain(call)).error).toMatchObject(expected);
  });
});
