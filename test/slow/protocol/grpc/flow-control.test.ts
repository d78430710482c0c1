import type { ServerHttp2Stream } from 'node:http2';
import { describe, expect, it } from 'vitest';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { answer, frame, grpcHeaders, serveHttp2 } from '../../../support/grpc/bad-server.ts';
import { against, toServer } from '../../../support/grpc/harness.ts';
import { drain, echo, textMethod } from '../../../support/grpc/methods.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

const bytesMethod = { ...textMethod('/test.Bytes/Down', true, true), decode: (bytes: Uint8Array) => bytes };

/**
 * Sends `count` messages of `messageBytes` as fast as the client accepts them. Reports how many were written to the
 * stream.
 */
function flood(stream: ServerHttp2Stream, count: number, messageBytes: number): { written: () => number } {
  const message = frame('x'.repeat(messageBytes));
  let written = 0;
  const send = (): void => {
    while (written < count) {
      written += 1;
      if (!stream.write(message)) return void stream.once('drain', send);
    }
    stream.end();
  };
  stream.respond(grpcHeaders, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  send();
  return { written: () => written };
}

/** Waits until a number stops growing. */
async function settled(read: () => number): Promise<number> {
  for (let last = -1; ;) {
    const now = read();
    if (now === last) return now;
    last = now;
    await new Promise((resolve) => setTimeout(resolve, 150));
  }
}

describe('a large stream', () => {
  it.each([
    [32 * KIB, 2000],
    [3 * MIB, 20],
    [100, 100_000],
    [0, 10_000],
  ])('a large gRPC stream of %d-byte messages arrives completely', async (messageBytes, count) => {
    const channel = await against((stream) => flood(stream, count, messageBytes));
    let messages = 0;
    for await (const message of channel.open(bytesMethod)) {
      expect(message.byteLength).toBe(messageBytes);
      messages += 1;
    }
    expect(messages).toBe(count);
  });

  it('the server pauses a gRPC stream while the client does not read it, and continues when the client reads again', async () => {
    let flow: { written: () => number } | undefined;
    const count = 64 * 32;
    const channel = await against((stream) => {
      flow = flood(stream, count, 32 * KIB);
    });
    const call = channel.open(bytesMethod);
    await call.headers;
    const before = await settled(() => flow!.written());
    // The limit allows for the stream's window, the call's queue, and the server's socket buffer.
    expect(before * 32 * KIB).toBeLessThan(16 * MIB);
    expect((await drain(call)).received).toHaveLength(count);
    expect(flow!.written()).toBe(count);
    expect(await call.status).toMatchObject({ code: StatusCode.OK });
  });

  it('a large gRPC stream that is not read does not delay other calls', async () => {
    const channel = await against((stream, headers) => {
      if (headers[':path'] === echo.unary.path) answer(stream, ['fine'], { 'grpc-status': '0' });
      else flood(stream, 64 * 32, 32 * KIB);
    });
    const stuck = [channel.open(bytesMethod), channel.open(bytesMethod), channel.open(bytesMethod)];
    await Promise.all(stuck.map((call) => call.headers));
    await new Promise((resolve) => setTimeout(resolve, 100));
    expect(await channel.unary(echo.unary, 'x')).toBe('fine');
    for (const call of stuck) call.cancel();
    expect(await channel.unary(echo.unary, 'x')).toBe('fine');
  });

  it('a gRPC stream that has fully arrived can be read to its end after the connection is closed', async () => {
    const server = await serveHttp2((stream) => {
      flood(stream, 100, 32 * KIB);
      stream.on('close', () => stream.session?.destroy());
    });
    const channel = toServer(server);
    const call = channel.open(bytesMethod);
    call.end();
    await call.headers;
    expect(await call.status).toMatchObject({ code: StatusCode.OK });
    server.sessions[0]!.destroy();
    await expect.poll(() => channel.connected).toBe(false);
    const { received, error } = await drain(call);
    expect(error).toBeUndefined();
    expect(received).toHaveLength(100);
  });

  it('a client can cancel a large gRPC stream in the middle', async () => {
    let closed = false;
    const channel = await against((stream) => {
      stream.on('close', () => {
        closed = true;
      });
      flood(stream, 64 * 32, 32 * KIB);
    });
    const call = channel.open(bytesMethod);
    let messages = 0;
    for await (const _ of call) {
      messages += 1;
      if (messages === 10) break;
    }
    expect(await call.status).toMatchObject({ code: StatusCode.Canceled });
    await expect.poll(() => closed).toBe(true);
  });
});

describe('writing', () => {
  it("a gRPC client's write waits while the server does not read", async () => {
    let server: ServerHttp2Stream | undefined;
    const channel = await against((stream) => {
      server = stream;
      stream.respond(grpcHeaders, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    });
    const call = channel.open(echo.chat);
    const text = 'x'.repeat(32 * KIB);
    let written = 0;
    const count = 2000;
    const writing = (async () => {
      for (; written < count; written += 1) await call.write(text);
      call.end();
    })();
    // The count also stands still while the connection is being established.
    await call.headers;
    const before = await settled(() => written);
    expect(before).toBeLessThan(count / 2);
    let received = 0;
    server!.on('data', (chunk: Buffer) => {
      received += chunk.byteLength;
    });
    server!.on('end', () => server!.end());
    await writing;
    expect((await drain(call)).error).toBeUndefined();
    expect(received).toBe(count * (32 * KIB + 5));
  });

  it('a gRPC write that is blocked by flow control is rejected when the call fails', async () => {
    const channel = await against((stream) => {
      stream.respond({ ...grpcHeaders }, { waitForTrailers: true });
      setTimeout(() => stream.close(2), 50);
    });
    const call = channel.open(echo.chat);
    const results = await Promise.allSettled(Array.from({ length: 50 }, () => call.write('x'.repeat(64 * KIB))));
    expect(results.at(-1)).toMatchObject({ status: 'rejected', reason: { code: StatusCode.Internal } });
    expect((await drain(call)).error).toMatchObject({ code: StatusCode.Internal });
  });

  it('a gRPC write that is blocked by flow control resolves when the server ends the call without an error', async () => {
    const channel = await against((stream) => answer(stream, ['enough'], { 'grpc-status': '0' }));
    const call = channel.open(echo.chat);
    const results = await Promise.allSettled(Array.from({ length: 50 }, () => call.write('x'.repeat(64 * KIB))));
    expect(results.every(({ status }) => status === 'fulfilled')).toBe(true);
    expect(await drain(call)).toEqual({ received: ['enough'] });
  });
});
