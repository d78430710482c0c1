import { describe, expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { StatusCode, TransportFailure } from '../../../../src/protocol/grpc/index.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { emptySettings, serveTcp } from '../../../support/grpc/bad-server.ts';
import { against, channelTo, toServer } from '../../../support/grpc/harness.ts';
import { drain, echo, rejection } from '../../../support/grpc/methods.ts';

describe('a server that cannot be reached', () => {
  it('a call fails if the server refuses the connection', async () => {
    const [port] = await lastingPorts(1);
    const channel = channelTo({ kind: 'tcp', host: '127.0.0.1', port: port! });
    const error = await rejection(channel.unary(echo.unary, 'x'));
    expect(error).toMatchObject({
      code: StatusCode.Unavailable,
      unprocessed: true,
      details: `cannot connect to 127.0.0.1:${port}: connect ECONNREFUSED 127.0.0.1:${port}`,
    });
    expect(error.cause).toBeInstanceOf(TransportFailure);
    expect(error.cause).toMatchObject({ phase: 'connect', code: 'ECONNREFUSED', peer: `127.0.0.1:${port}` });
    expect(error.cause.cause).toMatchObject({ syscall: 'connect' });
    expect(channel.lastFailure).toBe(error.cause);
    expect(await rejection(channel.connect())).toMatchObject({ code: StatusCode.Unavailable, unprocessed: true });
  });

  it("a call fails if every address of the server's host name refuses the connection", async () => {
    const [port] = await lastingPorts(1);
    const channel = channelTo({ kind: 'tcp', host: 'localhost', port: port! });
    const error = await rejection(channel.unary(echo.unary, 'x'));
    expect(error.cause).toMatchObject({ phase: 'connect', code: 'ECONNREFUSED' });
    expect(error.details).toContain(`127.0.0.1:${port}`);
  });

  it("a call fails if the server's host name is unknown", async () => {
    const channel = channelTo({ kind: 'tcp', host: 'no-such-host.invalid', port: 2379 });
    const error = await rejection(channel.unary(echo.unary, 'x'));
    expect(error).toMatchObject({ code: StatusCode.Unavailable, unprocessed: true });
    expect(error.cause).toMatchObject({ phase: 'resolve', peer: 'no-such-host.invalid:2379' });
    expect(['ENOTFOUND', 'EAI_AGAIN']).toContain(error.cause.code);
  });

  it('a call fails if the unix socket does not exist', async () => {
    const channel = channelTo({ kind: 'unix', path: '/nowhere/etcd.sock' });
    const error = await rejection(channel.unary(echo.unary, 'x'));
    expect(error).toMatchObject({ code: StatusCode.Unavailable, unprocessed: true });
    expect(error.cause).toMatchObject({ phase: 'connect', code: 'ENOENT', peer: 'unix:/nowhere/etcd.sock' });
  });

  it('a call fails if the port number is out of range', async () => {
    const channel = channelTo({ kind: 'tcp', host: '127.0.0.1', port: 70_000 });
    const call = channel.open(echo.chat);
    expect((await drain(call)).error).toMatchObject({ code: StatusCode.Unavailable, unprocessed: true });
    expect(channel.lastFailure).toMatchObject({ phase: 'connect', code: 'ERR_SOCKET_BAD_PORT' });
    await rejection(call.write('x'));
    call.end();
    call.cancel();
  });
});

describe('a server that does not speak HTTP/2', () => {
  it.each<[string, (server: Parameters<Parameters<typeof serveTcp>[0]>[0]) => void, boolean]>([
    ['answers in HTTP/1', (socket) => socket.once('data', () => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')), true],
    [
      'answers with a TLS alert',
      (socket) => socket.once('data', () => socket.end('\x15\x03\x01\x00\x02\x02\x16')),
      true,
    ],
    ['greets first, like a mail server', (socket) => socket.write('220 mail.example ESMTP ready\r\n'), true],
    ['hangs up', (socket) => socket.once('data', () => socket.end()), false],
    ['hangs up with a reset', (socket) => socket.once('data', () => socket.resetAndDestroy()), false],
  ])('a call reports that the server does not speak HTTP/2 if the server %s', async (_what, behave, unprocessed) => {
    const channel = toServer(await serveTcp(behave));
    const error = await rejection(channel.unary(echo.unary, 'x'));
    expect(error).toMatchObject({ code: StatusCode.Unavailable, unprocessed });
    expect(error.cause).toMatchObject({ phase: 'http2', code: 'NOT_HTTP2', peer: channel.peer });
    expect(channel.connected).toBe(false);
    expect(channel.lastFailure).toBe(error.cause);
    // `connect` sends no request, so its error is always marked as unprocessed.
    expect(await rejection(channel.connect())).toMatchObject({ unprocessed: true });
  });
});

describe('a server that never answers', () => {
  it('the deadline error of a call to an unresponsive server names the connection phase in which the call was stuck', async () => {
    const channel = toServer(await serveTcp(() => {}));
    const error = await rejection(channel.unary(echo.unary, 'x', { deadline: Deadline.after(50) }));
    expect(error).toMatchObject({ code: StatusCode.DeadlineExceeded, details: 'context deadline exceeded' });
    expect(error.cause).toMatchObject({
      phase: 'http2',
      code: 'NO_ANSWER',
      message: 'still waiting for HTTP/2 settings',
    });
    const waiting = await rejection(channel.connect({ deadline: Deadline.after(20) }));
    expect(waiting).toMatchObject({ code: StatusCode.DeadlineExceeded, unprocessed: true });
    expect(await rejection(channel.connect({ signal: AbortSignal.timeout(20) }))).toMatchObject({
      code: StatusCode.Canceled,
      unprocessed: true,
    });
  });

  it('if a deadline passes while the client waits to reconnect, the error names the last connection failure as its cause', async () => {
    const [port] = await lastingPorts(1);
    const channel = channelTo({ kind: 'tcp', host: '127.0.0.1', port: port! });
    const failure = (await rejection(channel.unary(echo.unary, 'x'))).cause;
    const late = await rejection(channel.unary(echo.unary, 'x', { deadline: Deadline.after(0) }));
    expect(late).toMatchObject({ code: StatusCode.DeadlineExceeded, unprocessed: true });
    expect(late.cause).toBe(failure);
  });

  it('if a deadline passes while a new connection gets no answer, the error does not blame the loss of the previous connection', async () => {
    let connections = 0;
    const server = await serveTcp((socket) => {
      connections += 1;
      if (connections > 1) return;
      socket.write(emptySettings);
      socket.once('data', () => setTimeout(() => socket.destroy(), 20));
    });
    const channel = toServer(server);
    await channel.connect();
    const lost = await rejection(channel.unary(echo.unary, 'x'));
    expect(channel.lastFailure).toBe(lost.cause);
    const error = await rejection(channel.unary(echo.unary, 'x', { deadline: Deadline.after(40) }));
    expect(error).toMatchObject({ code: StatusCode.DeadlineExceeded, cause: { code: 'NO_ANSWER' } });
  });

  it('a connection to a silent server is abandoned after the connect timeout', async () => {
    const channel = toServer(await serveTcp(() => {}), { connectTimeoutMs: 40 });
    const error = await rejection(channel.unary(echo.unary, 'x'));
    expect(error).toMatchObject({ code: StatusCode.Unavailable });
    expect(error.cause).toMatchObject({
      phase: 'http2',
      code: 'ETIMEDOUT',
      message: 'still waiting for HTTP/2 settings after 40 ms',
    });
  });

  it('a deadline error does not blame the connection if only the response is late', async () => {
    const channel = await against(() => {});
    await channel.connect();
    const error = await rejection(channel.unary(echo.unary, 'x', { deadline: Deadline.after(30) }));
    expect(error).toMatchObject({ code: StatusCode.DeadlineExceeded, unprocessed: false });
    expect(error.cause).toBeUndefined();
  });

  it('a call that is cancelled before it was sent is marked as unprocessed', async () => {
    const channel = toServer(await serveTcp(() => {}));
    const controller = new AbortController();
    const promise = channel.unary(echo.unary, 'x', { signal: controller.signal });
    controller.abort();
    expect(await rejection(promise)).toMatchObject({ code: StatusCode.Canceled, unprocessed: true });
    channel.close();
  });
});
