import { constants } from 'node:http2';
import { describe, expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { type Status, StatusCode, TransportFailure } from '../../../../src/protocol/grpc/index.ts';
import { frame, grpcHeaders } from '../../../support/grpc/bad-server.ts';
import { against, outcomes } from '../../../support/grpc/harness.ts';
import { drain, echo, rejection } from '../../../support/grpc/methods.ts';

describe('a stream that the server resets', () => {
  it.each([
    ['PROTOCOL_ERROR', constants.NGHTTP2_PROTOCOL_ERROR, StatusCode.Internal, false],
    ['INTERNAL_ERROR', constants.NGHTTP2_INTERNAL_ERROR, StatusCode.Internal, false],
    ['FLOW_CONTROL_ERROR', constants.NGHTTP2_FLOW_CONTROL_ERROR, StatusCode.ResourceExhausted, false],
    ['REFUSED_STREAM', constants.NGHTTP2_REFUSED_STREAM, StatusCode.Unavailable, true],
    ['CANCEL', constants.NGHTTP2_CANCEL, StatusCode.Canceled, false],
    ['ENHANCE_YOUR_CALM', constants.NGHTTP2_ENHANCE_YOUR_CALM, StatusCode.ResourceExhausted, false],
    ['INADEQUATE_SECURITY', constants.NGHTTP2_INADEQUATE_SECURITY, StatusCode.PermissionDenied, false],
  ])(
    'a stream that the server resets with %s fails with the matching gRPC status',
    async (name, rstCode, code, unprocessed) => {
      const { unary, stream, channel } = await outcomes((stream) => stream.close(rstCode));
      expect(unary).toMatchObject({
        code,
        unprocessed,
        details: `stream terminated by RST_STREAM with error code: ${name}`,
      });
      expect(unary.cause).toBeInstanceOf(TransportFailure);
      expect(unary.cause).toMatchObject({ phase: 'stream', code: name, peer: channel.peer });
      expect(stream.error).toMatchObject({ code, unprocessed });
      expect(channel.connected).toBe(true);
    },
  );

  it('a call fails if the server resets the stream with NO_ERROR before it has sent a status', async () => {
    const { unary, stream } = await outcomes((stream) => stream.close(constants.NGHTTP2_NO_ERROR));
    const details = 'stream terminated by RST_STREAM with error code: NO_ERROR';
    const expected = { code: StatusCode.Internal, details };
    expect(unary).toMatchObject(expected);
    expect(stream.error).toMatchObject(expected);
  });

  it('a stream delivers all messages that arrived before the server reset it', async () => {
    const channel = await against((stream) => {
      // Waiting for trailers keeps Node from ending the stream before it resets it.
      stream.respond(grpcHeaders, { waitForTrailers: true });
      stream.write(frame('one'));
      stream.write(frame('two'), () => setImmediate(() => stream.close(constants.NGHTTP2_INTERNAL_ERROR)));
    });
    const call = channel.open(echo.chat);
    await call.write('request');
    const { received, error } = await drain(call);
    expect(received).toEqual(['one', 'two']);
    expect(error).toMatchObject({ code: StatusCode.Internal, unprocessed: false });
  });

  it("a reset with CANCEL at the call's deadline is reported as DeadlineExceeded", async () => {
    const channel = await against((stream, headers) => {
      const micros = Number.parseInt(String(headers['grpc-timeout']), 10);
      // Reset after the client's own deadline. A busy client may read this reset before its own timer fires.
      const end = performance.now() + micros / 1000 + 1;
      const close = (): void => {
        // A timer can fire early, by up to the duration of the event-loop turn in which it was set.
        if (performance.now() < end) setTimeout(close, 1);
        else if (!stream.destroyed) stream.close(constants.NGHTTP2_CANCEL);
      };
      close();
    });
    // Connect first. Otherwise the error would describe the pending connection.
    await channel.connect();
    const error = await rejection(channel.unary(echo.unary, 'x', { deadline: Deadline.after(20) }));
    expect(error).toMatchObject({ code: StatusCode.DeadlineExceeded, details: 'context deadline exceeded' });
  });

  it('a call succeeds if the server resets it with NO_ERROR right after OK trailers', async () => {
    const channel = await against((stream) => {
      stream.respond(grpcHeaders, { waitForTrailers: true });
      stream.on('wantTrailers', () => {
        stream.sendTrailers({ 'grpc-status': '0' });
        setImmediate(() => setImmediate(() => stream.close(constants.NGHTTP2_NO_ERROR)));
      });
      stream.end(frame('enough'));
    });
    const call = channel.open(echo.chat);
    await call.write('request');
    expect(await drain(call)).toEqual({ received: ['enough'] });
    const good: Status = { code: StatusCode.OK, details: '', trailers: {} };
    expect(await call.status).toEqual(good);
  });
});
