import { constants } from 'node:http2';
import { describe, expect, it } from 'vitest';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { emptySettings, serveHttp2, serveTcp } from '../../../support/grpc/bad-server.ts';
import { answerFine, toServer } from '../../../support/grpc/harness.ts';
import { echo, rejection } from '../../../support/grpc/methods.ts';

describe('keep-alive', () => {
  it('keepalive detects that a server with open calls no longer answers', async () => {
    const channel = toServer(
      await serveTcp((socket) => {
        socket.write(emptySettings);
        socket.resume();
      }),
      { keepAliveTimeMs: 30, keepAliveTimeoutMs: 30 },
    );
    const error = await rejection(channel.unary(echo.unary, 'x'));
    expect(error).toMatchObject({ code: StatusCode.Unavailable, unprocessed: false });
    expect(error.cause).toMatchObject({
      phase: 'http2',
      code: 'KEEPALIVE_TIMEOUT',
      message: 'the peer did not answer a keep-alive ping',
    });
    expect(channel.lastFailure).toBe(error.cause);
  });

  it('a connection with keepalive fails immediately if the server breaks the protocol', async () => {
    const dataOnStreamZero = Buffer.from([0, 0, 1, 0, 0, 0, 0, 0, 0, 7]);
    const server = await serveTcp((socket) => {
      socket.write(emptySettings);
      socket.on('data', (bytes) => bytes.includes(echo.unary.path) && socket.write(dataOnStreamZero));
    });
    const channel = toServer(server, { keepAliveTimeMs: 30, keepAliveTimeoutMs: 60_000 });
    const error = await rejection(channel.unary(echo.unary, 'x'));
    expect(error).toMatchObject({ code: StatusCode.Unavailable, unprocessed: false });
    expect(error.cause).toMatchObject({ phase: 'http2', code: 'HTTP2_PROTOCOL' });
  });

  it('keepalive PINGs are sent only while a call is open', async () => {
    let pings = 0;
    const server = await serveHttp2((stream, headers) => {
      stream.session?.on('ping', () => {
        pings += 1;
        if (pings === 3) answerFine(stream, headers);
      });
    });
    const channel = toServer(server, { keepAliveTimeMs: 20, keepAliveTimeoutMs: 10_000 });
    expect(await channel.unary(echo.unary, 'x')).toBe('fine');
    await new Promise((resolve) => setTimeout(resolve, 300));
    // One PING may have been in flight when the response arrived. A call that stayed open would have caused many more.
    expect(pings).toBeGreaterThanOrEqual(3);
    expect(pings).toBeLessThanOrEqual(4);
    expect(channel.connected).toBe(true);
  });

  it('keepalive PINGs are sent less often after the server complains about too many PINGs', async () => {
    const server = await serveHttp2((stream) => {
      stream.session?.once('ping', () => {
        stream.session?.goaway(constants.NGHTTP2_ENHANCE_YOUR_CALM, stream.id, Buffer.from('too_many_pings'));
      });
    });
    const channel = toServer(server, { keepAliveTimeMs: 40 });
    const waitsMs: number[] = [];
    for (let round = 0; round < 3; round += 1) {
      const start = performance.now();
      expect((await rejection(channel.unary(echo.unary, 'x'))).cause).toMatchObject({ code: 'TOO_MANY_PINGS' });
      waitsMs.push(performance.now() - start);
    }
    // A busy machine can delay a PING, but cannot make it early.
    expect(waitsMs[0]).toBeGreaterThan(39);
    expect(waitsMs[1]).toBeGreaterThan(79);
    expect(waitsMs[2]).toBeGreaterThan(159);
  });
});
