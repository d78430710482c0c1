import { describe, expect, it } from 'vitest';
import { GrpcError, StatusCode } from '../../../../../src/protocol/grpc/index.ts';
import { rejection } from '../../../../support/grpc/methods.ts';
import { methods, start, text } from './harness.ts';

describe('a unary method', () => {
  it('a unary method answers over a socket', async () => {
    const { channel } = await start((server) => server.unary(methods.one, async (request) => `${request}!`));
    expect(await channel().unary(methods.one, 'hello')).toBe('hello!');
  });

  it('a unary method answers over an in-memory connection', async () => {
    const { piped } = await start((server) => server.unary(methods.one, async (request) => `${request}!`));
    expect(await piped().unary(methods.one, 'hello')).toBe('hello!');
  });

  it('a unary method handles empty messages and messages that span many frames', async () => {
    const { channel } = await start((server) => server.unary(methods.one, async (request) => request), {
      maxReceiveBytes: 32 * 1024 * 1024,
    });
    const to = channel();
    expect(await to.unary(methods.one, '')).toBe('');
    const large = 'x'.repeat(20 * 1024 * 1024);
    expect((await to.unary(methods.one, large)) === large).toBe(true);
  });

  it('each of a thousand concurrent unary calls gets its own response', async () => {
    const { channel } = await start((server) =>
      server.unary(methods.one, async (request) => {
        await new Promise((resolve) => setImmediate(resolve));
        return request;
      }),
    );
    const to = channel();
    const wanted = Array.from({ length: 1000 }, (_, index) => `call ${index}`);
    expect(await Promise.all(wanted.map((request) => to.unary(methods.one, request)))).toEqual(wanted);
  });

  it('a handler can keep its request bytes, because their memory is not reused', async () => {
    const kept: Uint8Array[] = [];
    const bytes = { ...methods.one, decodeRequest: (body: Uint8Array) => body, encodeResponse: () => Buffer.alloc(0) };
    const { channel } = await start((server) =>
      server.unary(bytes, async (body) => {
        kept.push(body);
      }),
    );
    const to = channel();
    for (const request of ['first', 'second', 'third']) await to.unary(methods.one, request);
    expect(kept.map((body) => Buffer.from(body).toString())).toEqual(['first', 'second', 'third']);
  });
});

describe('a method that fails', () => {
  const cases = [
    ['a GrpcError', new GrpcError(StatusCode.OutOfRange, 'too far'), StatusCode.OutOfRange, 'too far'],
    ['an Error', new Error('broken'), StatusCode.Unknown, 'broken'],
    ['something else', 'just text', StatusCode.Unknown, 'just text'],
    ['text that no header could hold', new Error('ümläut\n100% 💥'), StatusCode.Unknown, 'ümläut\n100% 💥'],
    ['an error without text', new Error(''), StatusCode.Unknown, ''],
  ] as const;

  it.each(cases)(
    'a handler that throws %s ends the call with the matching status',
    async (_, thrown, code, details) => {
      const { channel } = await start((server) =>
        server.unary(methods.one, async () => {
          throw thrown;
        }),
      );
      expect(await rejection(channel().unary(methods.one, 'x'))).toMatchObject({ code, details });
    },
  );

  it('a handler that throws synchronously fails the call like a rejected promise', async () => {
    const { channel } = await start((server) =>
      server.unary(methods.one, () => {
        throw new GrpcError(StatusCode.NotFound, 'nowhere');
      }),
    );
    expect(await rejection(channel().unary(methods.one, 'x'))).toMatchObject({ code: StatusCode.NotFound });
  });

  it("the server converts a handler's error with its outcomeOf option", async () => {
    const seen: unknown[] = [];
    const outcomeOf = (error: unknown, path: string) => {
      seen.push([String(error), path]);
      return { code: 77, details: 'as the table says' };
    };
    const { channel } = await start((server) => server.unary(methods.one, () => Promise.reject(new Error('x'))), {
      outcomeOf,
    });
    expect(await rejection(channel().unary(methods.one, 'x'))).toMatchObject({
      code: 77,
      details: 'as the table says',
    });
    expect(seen).toEqual([['Error: x', methods.one.path]]);
  });

  it('the server sends the metadata of a GrpcError as trailers', async () => {
    const metadata = { reason: 'none', 'reason-bin': new Uint8Array([0, 255]) };
    const { channel } = await start((server) =>
      server.unary(methods.one, () => Promise.reject(new GrpcError(9, 'x', { metadata }))),
    );
    expect((await rejection(channel().unary(methods.one, 'x'))).metadata).toMatchObject(metadata);
  });

  it('a unary call fails if the server cannot decode the request', async () => {
    const strict = {
      ...methods.one,
      decodeRequest: (): string => {
        throw new Error('not mine');
      },
    };
    const { channel } = await start((server) => server.unary(strict, async (request) => request));
    expect(await rejection(channel().unary(methods.one, 'x'))).toMatchObject({
      code: StatusCode.Internal,
      details: 'grpc: error unmarshalling request: not mine',
    });
  });

  it('a unary call fails if the server cannot encode the response', async () => {
    const broken = {
      ...methods.one,
      encodeResponse: (): Uint8Array => {
        throw new Error('cannot');
      },
    };
    const { channel } = await start((server) => server.unary(broken, async (request) => request));
    expect(await rejection(channel().unary(methods.one, 'x'))).toMatchObject({
      code: StatusCode.Internal,
      details: 'grpc: error while marshaling: cannot',
    });
  });
});

describe('metadata', () => {
  it('text and binary request metadata reach the handler', async () => {
    const seen: unknown[] = [];
    const { channel } = await start((server) =>
      server.unary(methods.one, async (request, context) => {
        seen.push(
          context.metadata,
          context.header('token'),
          context.header('absent'),
          context.path,
          context.peer.address,
        );
        return request;
      }),
    );
    const metadata = { token: 'a b', 'key-bin': new Uint8Array([0, 1, 254, 255]) };
    await channel().unary(methods.one, 'x', { metadata });
    expect(seen).toEqual([metadata, 'a b', undefined, methods.one.path, 'test']);
  });
});

describe('a path that is not served', () => {
  const cases = [
    ['another service', '/other.Service/One', 'unknown service other.Service'],
    ['another method', '/test.Text/Two', 'unknown method Two for service test.Text'],
    ['no service', '/One', 'malformed method name: "/One"'],
    ['a service nested in a path', '/a/b/c', 'unknown service a/b'],
  ] as const;

  it.each(cases)('the server answers Unimplemented for a path that it does not serve: %s', async (_, path, details) => {
    const { channel } = await start((server) => server.unary(methods.one, async (request) => request));
    expect(await rejection(channel().unary(text(path), 'x'))).toMatchObject({
      code: StatusCode.Unimplemented,
      details,
    });
  });

  it('registering two handlers for one path throws', async () => {
    await start((server) => {
      server.unary(methods.one, async (request) => request);
      expect(() => server.unary(methods.one, async (request) => request)).toThrow('served already');
    });
  });
});

describe('the limit of a request', () => {
  it('a request of exactly the size limit is accepted, and the error for a larger request names the limit', async () => {
    const { channel } = await start((server) => server.unary(methods.one, async (request) => String(request.length)), {
      maxReceiveBytes: 1000,
    });
    const to = channel();
    expect(await to.unary(methods.one, 'x'.repeat(1000))).toBe('1000');
    expect(await rejection(to.unary(methods.one, 'x'.repeat(1001)))).toMatchObject({
      code: StatusCode.ResourceExhausted,
      details: 'grpc: received message larger than max (1001 vs. 1000)',
    });
    // The connection is still usable after the rejected request.
    expect(await to.unary(methods.one, 'x')).toBe('1');
  });

  it('the server rejects an oversized request while the client is still sending it', async () => {
    const { channel } = await start((server) => server.unary(methods.one, async (request) => request), {
      maxReceiveBytes: 1000,
    });
    expect(await rejection(channel().unary(methods.one, 'x'.repeat(50_000_000)))).toMatchObject({
      code: StatusCode.ResourceExhausted,
    });
  });
});

describe('counting', () => {
  it('the server notifies its observer of every call and message', async () => {
    const heard: unknown[] = [];
    const observer = {
      started: (path: string, isServed: boolean) => heard.push(['started', path, isServed]),
      ended: (path: string, code: number) => heard.push(['ended', path, code]),
      received: (path: string, bytes: number) => heard.push(['received', path, bytes]),
      sent: (path: string, bytes: number) => heard.push(['sent', path, bytes]),
    };
    const { channel } = await start((server) => server.unary(methods.one, async (request) => `${request}!`), {
      observer,
    });
    const to = channel();
    await to.unary(methods.one, 'abc');
    await rejection(to.unary(text('/a/b'), 'x'));
    const { path } = methods.one;
    expect(heard).toEqual([
      ['started', path, true],
      ['received', path, 3],
      ['sent', path, 4],
      ['ended', path, 0],
      ['started', '/a/b', false],
      ['ended', '/a/b', StatusCode.Unimplemented],
    ]);
  });
});
