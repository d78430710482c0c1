import type { ClientHttp2Session } from 'node:http2';
import net from 'node:net';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../../../src/base/time/virtual-clock.ts';
import { IdleWatch } from '../../../../../src/protocol/grpc/server/idle-watch.ts';
import { PingStrikes } from '../../../../../src/protocol/grpc/server/ping-strikes.ts';
import { until } from '../../../../support/until.ts';
import { body, call } from '../http2/raw-calls.ts';
import { RawClient, rawFrame, Type } from '../http2/raw-client.ts';
import { exchange, frame, grpcHeaders, methods, start } from './harness.ts';

describe('PingStrikes', () => {
  it('the server tolerates two PINGs that come sooner than the minimum interval, but not a third', () => {
    const clock = new VirtualClock();
    const police = new PingStrikes(clock, 5000);
    const verdicts = [0, 4999, 4999, 4999].map((waitMs) => {
      clock.advance(waitMs);
      return police.takePing(true);
    });
    expect(verdicts).toEqual([false, false, false, true]);
  });

  it('the server accepts PINGs that respect the minimum interval', () => {
    const clock = new VirtualClock();
    const police = new PingStrikes(clock, 5000);
    for (let turn = 0; turn < 100; turn += 1) {
      clock.advance(5000);
      expect(police.takePing(true)).toBe(false);
    }
  });

  it('the server requires a longer PING interval from a client without open calls', () => {
    const clock = new VirtualClock();
    const police = new PingStrikes(clock, 5000);
    const verdicts = [0, 5000, 5000, 5000].map((waitMs) => {
      clock.advance(waitMs);
      return police.takePing(false);
    });
    expect(verdicts).toEqual([false, false, false, true]);
  });

  it("the server forgets a client's too-frequent PINGs when it sends data to that client", () => {
    const police = new PingStrikes(new VirtualClock(), 5000);
    for (let turn = 0; turn < 20; turn += 1) {
      expect(police.takePing(true)).toBe(false);
      if (turn % 2 === 1) police.noteSent();
    }
  });
});

describe('a client that pings too often', () => {
  const ping = (session: ClientHttp2Session): Promise<unknown> => new Promise((resolve) => session.ping(resolve));

  it('a client that pings too often gets a GOAWAY with the reason, and is disconnected', async () => {
    const { raw } = await start((server) => server.unary(methods.one, () => new Promise(() => {})), {
      minPingIntervalMs: 60_000,
    });
    const session = raw();
    await new Promise((resolve) => session.on('remoteSettings', resolve));
    const goaway = new Promise((resolve) =>
      session.on('goaway', (code, _last, data) => resolve([code, Buffer.from(data ?? []).toString()])),
    );
    const closed = new Promise((resolve) => session.on('close', resolve));
    void exchange(session, grpcHeaders, frame('x'));
    for (let turn = 0; turn < 5; turn += 1) void ping(session);
    expect(await goaway).toEqual([11, 'too_many_pings']);
    await closed;
  });

  it('a call that follows the last tolerated PING is above the GOAWAY, and is not processed', async () => {
    const processed: string[] = [];
    const record = async (request: string): Promise<string> => (processed.push(request), request);
    const { port } = await start((server) => server.unary(methods.one, record), { minPingIntervalMs: 60_000 });
    const client = await RawClient.connect(port);
    const pings = Array.from({ length: 4 }, () => rawFrame(Type.ping, 0, 0, Buffer.alloc(8)));
    client.send(call(1), body(1, 'before'), ...pings, call(3), body(3, 'after'), ...pings);
    await until(() => client.isClosed);
    expect(client.of(Type.goAway).map(({ payload }) => payload.readUInt32BE(0))).toEqual([1]);
    expect(processed).toEqual(['before']);
  });

  it('a client may ping at any rate if the server has no minimum interval', async () => {
    const { raw } = await start((server) => server.unary(methods.one, async (request) => request));
    const session = raw();
    await new Promise((resolve) => session.on('remoteSettings', resolve));
    for (let turn = 0; turn < 20; turn += 1) expect(await ping(session)).toBeNull();
    expect((await exchange(session, grpcHeaders, frame('x'))).body).toEqual(frame('x'));
  });
});

describe('IdleWatch', () => {
  function watched() {
    const clock = new VirtualClock();
    const seen = { bytes: 0, pings: 0, dead: 0 };
    const watch = new IdleWatch(
      clock,
      { idleMs: 1000, timeoutMs: 100 },
      {
        bytesRead: () => seen.bytes,
        ping: () => (seen.pings += 1),
        dead: () => (seen.dead += 1),
      },
    );
    return { clock, seen, watch };
  }

  it('the server pings idle connections, and closes the connections that do not answer', () => {
    const { clock, seen } = watched();
    clock.advance(999);
    expect(seen).toMatchObject({ pings: 0, dead: 0 });
    clock.advance(1);
    expect(seen).toMatchObject({ pings: 1, dead: 0 });
    clock.advance(100);
    expect(seen).toMatchObject({ pings: 1, dead: 1 });
    clock.advance(100_000);
    expect(seen).toMatchObject({ pings: 1, dead: 1 });
  });

  it('the server keeps connections that send data or answer its PINGs', () => {
    const { clock, seen } = watched();
    for (let turn = 0; turn < 10; turn += 1) {
      seen.bytes += 1;
      clock.advance(1000);
    }
    expect(seen).toMatchObject({ pings: 0, dead: 0 });
    for (let turn = 1; turn <= 10; turn += 1) {
      clock.advance(1000);
      expect(seen).toMatchObject({ pings: turn, dead: 0 });
      seen.bytes += 17;
      clock.advance(100);
    }
    expect(seen.dead).toBe(0);
  });

  it('a stopped IdleWatch leaves no timer running', () => {
    const { clock, seen, watch } = watched();
    clock.advance(1000);
    watch.stop();
    clock.advance(10_000);
    expect(seen).toMatchObject({ pings: 1, dead: 0 });
  });

  it('the server closes the connection of a client that has vanished', async () => {
    const clock = new VirtualClock();
    const { port, server } = await start((made) => made.unary(methods.one, async (request) => request), {
      clock,
      keepAlive: { idleMs: 1000, timeoutMs: 100 },
    });
    const socket = net.connect(port, '127.0.0.1');
    const closed = new Promise((resolve) => socket.on('close', resolve));
    socket.resume().on('error', () => {});
    // Send a valid client preface, and then never answer anything.
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0');
    await new Promise((resolve) => socket.once('data', resolve));
    clock.advance(1000);
    clock.advance(100);
    await closed;
    expect(server.load.connections).toBe(0);
  });
});
