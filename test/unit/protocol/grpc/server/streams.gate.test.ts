import { describe, expect, it } from 'vitest';
import { StatusCode } from '../../../../../src/protocol/grpc/index.ts';
import { until } from '../../../../support/until.ts';
import { drain, rejection } from '../../../../support/grpc/methods.ts';
import { frame, grpcHeaders, methods, start } from './harness.ts';

describe('a server stream', () => {
  const letters = () =>
    start((server) =>
      server.serverStream(methods.many, async (request, responses) => {
        for (const letter of request) responses.send(letter);
      }),
    );

  it.each(['socket', 'pipe'])('a server stream sends all responses in order over a %s', async (kind) => {
    const { channel, piped } = await letters();
    const call = (kind === 'pipe' ? piped() : channel()).open(methods.many);
    void call.write('abcdefghij');
    call.end();
    expect(await drain(call)).toEqual({ received: 'abcdefghij'.split('') });
    expect(await call.status).toMatchObject({ code: StatusCode.OK });
  });

  it('a server stream may end without any response', async () => {
    const { channel } = await letters();
    const call = channel().open(methods.many);
    void call.write('');
    call.end();
    expect(await drain(call)).toEqual({ received: [] });
  });

  it('a server stream can fail after it has sent some responses', async () => {
    const { channel } = await start((server) =>
      server.serverStream(methods.many, async (_request, responses) => {
        responses.send('a');
        throw new Error('no more');
      }),
    );
    const call = channel().open(methods.many);
    void call.write('x');
    call.end();
    expect(await drain(call)).toMatchObject({
      received: ['a'],
      error: { code: StatusCode.Unknown, details: 'no more' },
    });
  });

  it('a server stream fails if the client sends no request', async () => {
    const { channel } = await letters();
    const call = channel().open(methods.many);
    call.end();
    expect(await drain(call)).toMatchObject({ received: [], error: { code: StatusCode.Unknown, details: 'EOF' } });
  });
});

describe('a bidirectional stream', () => {
  const echo = () =>
    start((server) =>
      server.duplex(methods.chat, async (requests, responses) => {
        for await (const request of requests) responses.send(request);
        responses.send('bye');
      }),
    );

  it.each(['socket', 'pipe'])(
    'a bidirectional stream responds to each request, and also after the last request, over a %s',
    async (kind) => {
      const { channel, piped } = await echo();
      const call = (kind === 'pipe' ? piped() : channel()).open(methods.chat);
      const iterator = call[Symbol.asyncIterator]();
      for (const request of ['a', 'b', 'c']) {
        await call.write(request);
        expect(await iterator.next()).toEqual({ done: false, value: request });
      }
      call.end();
      expect(await iterator.next()).toEqual({ done: false, value: 'bye' });
      expect(await iterator.next()).toEqual({ done: true, value: undefined });
    },
  );

  it('a bidirectional stream reads requests however they are split into frames', async () => {
    const { raw } = await echo();
    const stream = raw().request({ ...grpcHeaders, ':path': methods.chat.path });
    const parts: Buffer[] = [];
    stream.on('data', (chunk: Buffer) => parts.push(chunk));
    const whole = Buffer.concat(['a', '', 'ccc'].map((message) => frame(message)));
    for (const byte of whole) {
      stream.write(Buffer.from([byte]));
      await new Promise((resolve) => setImmediate(resolve));
    }
    stream.end();
    await new Promise((resolve) => stream.on('close', resolve));
    expect(Buffer.concat(parts)).toEqual(Buffer.concat([whole, frame('bye')]));
  });

  it('a request that cannot be decoded ends a bidirectional stream', async () => {
    const strict = {
      ...methods.chat,
      decodeRequest: (bytes: Uint8Array) => {
        if (bytes.byteLength === 0) throw new Error('empty');
        return Buffer.from(bytes).toString();
      },
    };
    const { channel } = await start((server) =>
      server.duplex(strict, async (requests, responses) => {
        for await (const request of requests) responses.send(request);
      }),
    );
    const call = channel().open(methods.chat);
    await call.write('a');
    await call.write('');
    expect(await drain(call)).toMatchObject({
      received: ['a'],
      error: { code: StatusCode.Internal, details: 'grpc: error unmarshalling request: empty' },
    });
  });

  it('an oversized request ends a bidirectional stream', async () => {
    const { channel } = await start(
      (server) =>
        server.duplex(methods.chat, async (requests, responses) => {
          for await (const request of requests) responses.send(request);
        }),
      { maxReceiveBytes: 10 },
    );
    const call = channel().open(methods.chat);
    const iterator = call[Symbol.asyncIterator]();
    await call.write('a');
    expect(await iterator.next()).toEqual({ done: false, value: 'a' });
    await call.write('x'.repeat(11));
    expect(await rejection(iterator.next())).toMatchObject({ code: StatusCode.ResourceExhausted });
  });

  it('the server can end a bidirectional stream while the client is still sending', async () => {
    const { channel } = await start((server) =>
      server.duplex(methods.chat, async (requests, responses) => {
        for await (const request of requests) {
          responses.send(`enough after ${request}`);
          return;
        }
      }),
    );
    const call = channel().open(methods.chat);
    await call.write('a');
    expect(await drain(call)).toEqual({ received: ['enough after a'] });
  });
});

describe('back-pressure', () => {
  const block = 'x'.repeat(32 * 1024);

  it('back-pressure pauses a handler while its client does not read, and then resumes it', async () => {
    let sent = 0;
    let isOver = false;
    const { channel } = await start((server) =>
      server.serverStream(methods.many, async (_request, responses) => {
        for (; sent < 2000; sent += 1) {
          responses.send(block);
          await responses.ready();
        }
        isOver = true;
      }),
    );
    const call = channel().open(methods.many);
    void call.write('x');
    call.end();
    await stands(() => sent);
    // Windows, socket buffers and the client's queue absorb a few megabytes of the more than 60 that the handler would
    // send.
    expect(sent).toBeGreaterThan(0);
    expect(sent * block.length).toBeLessThan(24 * 1024 * 1024);
    expect(isOver).toBe(false);
    expect((await drain(call)).received.length).toBe(2000);
    expect(isOver).toBe(true);
  });

  it('a handler that does not await ready() is notified when it can send again', async () => {
    const seen: boolean[] = [];
    let calledBack = 0;
    const { channel } = await start((server) =>
      server.serverStream(methods.many, async (_request, responses, { signal }) => {
        responses.onReady(() => (calledBack += 1));
        while (responses.isReady) responses.send(block);
        seen.push(responses.isReady);
        await responses.ready();
        seen.push(responses.isReady);
        await new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined), { once: true }));
        seen.push(responses.isOver);
      }),
    );
    const call = channel().open(methods.many);
    void call.write('x');
    call.end();
    const iterator = call[Symbol.asyncIterator]();
    await iterator.next();
    await until(() => seen.length === 2);
    call.cancel();
    await until(() => seen.length === 3);
    expect(seen).toEqual([false, true, true]);
    expect(calledBack).toBeGreaterThan(0);
  });

  it('a handler that is waiting to send is released when its client disconnects', async () => {
    let outcome = '';
    const { channel } = await start((server) =>
      server.serverStream(methods.many, async (_request, responses) => {
        while (!responses.isOver) {
          responses.send(block);
          await responses.ready();
        }
        outcome = 'let go';
      }),
    );
    const call = channel().open(methods.many);
    void call.write('x');
    call.end();
    await call[Symbol.asyncIterator]().next();
    call.cancel();
    await until(() => outcome !== '');
    expect(outcome).toBe('let go');
  });

  it('back-pressure pauses a client whose requests the handler does not read', async () => {
    let letGo = (): void => {};
    let read = 0;
    const { channel } = await start((server) =>
      server.duplex(methods.chat, async (requests) => {
        await new Promise<void>((resolve) => (letGo = resolve));
        for await (const request of requests) read += request.length;
      }),
    );
    const call = channel().open(methods.chat);
    let written = 0;
    const writing = (async () => {
      for (; written < 2000; written += 1) await call.write(block);
      call.end();
    })();
    await stands(() => written);
    expect(written * block.length).toBeLessThan(24 * 1024 * 1024);
    letGo();
    await writing;
    expect(await drain(call)).toEqual({ received: [] });
    expect(read).toBe(2000 * block.length);
  });
});

/** Waits until a number has started to grow and then stops growing. */
async function stands(figure: () => number): Promise<void> {
  await until(() => figure() > 0);
  for (let before = -1; before !== figure();) {
    before = figure();
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

describe('a stream on a server that stops', () => {
  it('a stopping server refuses a new stream', async () => {
    const { server, channel } = await start((made) => made.unary(methods.one, async (request) => request));
    const to = channel();
    await to.unary(methods.one, 'x');
    await server.stop();
    expect(await rejection(to.unary(methods.one, 'x'))).toMatchObject({ code: StatusCode.Unavailable });
  });
});
