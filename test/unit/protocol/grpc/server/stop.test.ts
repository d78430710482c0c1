import net from 'node:net';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../../src/base/time/virtual-clock.ts';
import {
  Flag,
  type Frame,
  frameHeader,
  FrameReader,
  FrameType,
  PREFACE,
  settingsFrame,
} from '../../../../../src/protocol/grpc/http2/frames.ts';
import { HpackEncoder } from '../../../../../src/protocol/grpc/http2/hpack-encoder.ts';
import { GrpcError, StatusCode } from '../../../../../src/protocol/grpc/index.ts';
import { until } from '../../../../support/until.ts';
import { drain, rejection } from '../../../../support/grpc/methods.ts';
import { frame, methods, start } from './harness.ts';

const lastStreamId = ({ payload }: Frame): number => payload.readUInt32BE(0);

/** A server with a unary method that waits until the test releases it, and a stream that never ends. */
async function busy() {
  let letGo = (): void => {};
  let began = 0;
  const running = await start((server) => {
    server.unary(methods.one, async (request) => {
      began += 1;
      await new Promise<void>((resolve) => (letGo = resolve));
      return `${request}, late`;
    });
    server.duplex(methods.chat, async (_requests, responses) => {
      began += 1;
      responses.send('hello');
      await new Promise(() => {});
    });
  });
  return { ...running, letGo: () => letGo(), started: (count: number) => until(() => began === count) };
}

describe('a server that stops', () => {
  it('a stopping server lets unary calls finish, and ends streams with a status', async () => {
    const { server, channel, letGo, started } = await busy();
    const to = channel();
    const slow = to.unary(methods.one, 'answer');
    const call = to.open(methods.chat);
    const messages = drain(call);
    await started(2);
    const stopped = server.stop(10_000, new GrpcError(StatusCode.Unavailable, 'etcdserver: server stopped'));
    expect(await messages).toMatchObject({
      received: ['hello'],
      error: { code: StatusCode.Unavailable, details: 'etcdserver: server stopped' },
    });
    letGo();
    expect(await slow).toBe('answer, late');
    await stopped;
    expect(server.load).toEqual({ connections: 0, calls: 0 });
  });

  it('a stopping server sends two GOAWAYs, and answers requests that arrive between them', async () => {
    const { server, port } = await start((made) => made.unary(methods.one, async (request) => request));
    const socket = net.connect(port, '127.0.0.1');
    const frames: Frame[] = [];
    const reader = new FrameReader();
    socket.on('data', (chunk: Buffer) =>
      reader.push(chunk, (one) => frames.push({ ...one, payload: Buffer.from(one.payload) })),
    );
    const ended = new Promise((resolve) => socket.on('end', resolve));
    socket.write(Buffer.concat([PREFACE, settingsFrame([])]));
    await until(() => server.load.connections === 1 && frames.length > 0);
    const stopped = server.stop(10_000);
    const goAways = (): number[] => frames.filter(({ type }) => type === FrameType.GoAway).map(lastStreamId);
    await until(() => goAways().length === 1);
    // This request was in flight when the server sent its first GOAWAY.
    const encoder = new HpackEncoder();
    const head = encoder.encode({
      ':method': 'POST',
      ':scheme': 'http',
      ':path': methods.one.path,
      'content-type': 'application/grpc',
    });
    socket.write(Buffer.concat([frameHeader(FrameType.Headers, Flag.EndHeaders, 1, head.length), head]));
    const body = frame('late');
    socket.write(Buffer.concat([frameHeader(FrameType.Data, Flag.EndStream, 1, body.length), body]));
    await until(() => frames.some(({ type, payload }) => type === FrameType.Data && payload.includes('late')));
    expect(goAways()).toEqual([2 ** 31 - 1]);
    const ping = frames.find(({ type, flags }) => type === FrameType.Ping && flags === 0);
    socket.write(Buffer.concat([frameHeader(FrameType.Ping, Flag.Ack, 0, 8), ping?.payload ?? Buffer.alloc(0)]));
    await ended;
    expect(goAways()).toEqual([2 ** 31 - 1, 1]);
    socket.end();
    await stopped;
  });

  it('a stopping server does not wait forever for a client that ignores PINGs or keeps the connection open', async () => {
    const clock = new VirtualClock();
    const { server, port } = await start(() => {}, { clock });
    const socket = net.connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    const ended = new Promise((resolve) => socket.on('end', resolve));
    socket.resume().write(Buffer.concat([PREFACE, settingsFrame([])]));
    await until(() => server.load.connections === 1);
    const stopped = server.stop(10_000);
    clock.advance(5_000);
    await ended;
    clock.advance(1_000);
    await stopped;
    expect(server.load.connections).toBe(0);
    socket.destroy();
  });

  it('a stopping server answers the requests already received on a stream, and lets a download finish', async () => {
    let letGo = (): void => {};
    const { server, channel } = await start((made) => {
      made.duplex(methods.chat, async (requests, responses) => {
        for await (const request of requests) {
          await new Promise<void>((resolve) => (letGo = resolve));
          responses.send(`${request}, late`);
        }
      });
      made.serverStream(methods.many, async (_request, responses) => {
        for (const part of ['a', 'b', 'c']) {
          responses.send(part);
          await new Promise((resolve) => setTimeout(resolve, 20));
        }
      });
      made.serverStream({ ...methods.many, path: '/test.Text/Watch' }, () => new Promise(() => {}), true);
    });
    const to = channel();
    const chat = to.open(methods.chat);
    const heard = drain(chat);
    await chat.write('renew');
    const download = to.open(methods.many);
    const parts = drain(download);
    await download.write('');
    const watch = to.open({ ...methods.many, path: '/test.Text/Watch' });
    const events = drain(watch);
    await watch.write('');
    await until(() => server.load.calls === 3);
    const stopped = server.stop(10_000);
    expect(await events).toMatchObject({ received: [], error: { code: StatusCode.Unavailable } });
    letGo();
    expect(await heard).toMatchObject({ received: ['renew, late'], error: { code: StatusCode.Unavailable } });
    expect(await parts).toEqual({ received: ['a', 'b', 'c'], error: undefined });
    await stopped;
  });

  it('a stopping server ends the remaining calls after its grace period', async () => {
    const { server, channel, started } = await busy();
    const slow = rejection(channel().unary(methods.one, 'answer'));
    await started(1);
    await server.stop(50);
    expect(await slow).toMatchObject({ code: StatusCode.Unavailable });
  });

  it('a server that stops without a grace period ends all calls immediately', async () => {
    const { server, channel, piped, started } = await busy();
    const failures = [channel(), piped()].map((to) => rejection(to.unary(methods.one, 'answer')));
    await started(2);
    await server.stop();
    for (const failure of await Promise.all(failures)) expect(failure.code).toBe(StatusCode.Unavailable);
  });

  it('a stopped server accepts no more connections', async () => {
    const { server, piped } = await busy();
    await server.stop();
    expect(await rejection(piped().unary(methods.one, 'x'))).toMatchObject({ code: StatusCode.Unavailable });
  });

  it('an idle server can be stopped twice', async () => {
    const { server } = await busy();
    await server.stop(10_000);
    await server.stop();
    expect(server.load).toEqual({ connections: 0, calls: 0 });
  });
});
