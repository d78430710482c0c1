import { Client, credentials, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { GrpcError } from '../../../../../src/protocol/grpc/index.ts';
import { atEnd, methods, start } from './harness.ts';

/** Messages are objects, because grpc-js treats an empty string as no message. */
interface Message {
  readonly text: string;
}

const encode = ({ text }: Message): Buffer => Buffer.from(text);
const decode = (bytes: Buffer): Message => ({ text: bytes.toString() });

async function served(options = {}) {
  const { port } = await start((server) => {
    server.unary(methods.one, async (request, context) => {
      if (request === 'fail') throw new GrpcError(5, 'no “such” thing', { metadata: { why: 'asked' } });
      return request.toUpperCase() + (context.header('who') ?? '');
    });
    server.serverStream(methods.many, async (request, responses) => {
      for (const letter of request) {
        responses.send(letter);
        await responses.ready();
      }
    });
    server.duplex(methods.chat, async (requests, responses) => {
      for await (const request of requests) responses.send(request);
    });
  });
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), options);
  atEnd(() => client.close());
  return client;
}

const unary = (client: Client, path: string, request: string, metadata = new Metadata()) =>
  new Promise<{ error: ServiceError | null; value: Message | undefined }>((resolve) => {
    client.makeUnaryRequest(path, encode, decode, { text: request }, metadata, (error, value) =>
      resolve({ error, value }),
    );
  });

describe('a client of @grpc/grpc-js', () => {
  it('our gRPC server answers a grpc-js client', async () => {
    const metadata = new Metadata();
    metadata.set('who', 'me');
    const { error, value } = await unary(await served(), methods.one.path, 'abc', metadata);
    expect(error).toBeNull();
    expect(value).toEqual({ text: 'ABCme' });
  });

  it('our gRPC server answers a grpc-js client that compresses its requests', async () => {
    const client = await served({ 'grpc.default_compression_algorithm': 2 });
    expect((await unary(client, methods.one.path, 'abc'.repeat(1000))).value).toEqual({ text: 'ABC'.repeat(1000) });
  });

  it('a grpc-js client receives the error status from our server', async () => {
    const client = await served();
    const { error } = await unary(client, methods.one.path, 'fail');
    expect(error).toMatchObject({ code: status.NOT_FOUND, details: 'no “such” thing' });
    expect(error?.metadata.get('why')).toEqual(['asked']);
    expect((await unary(client, '/test.Text/None', 'x')).error).toMatchObject({
      code: status.UNIMPLEMENTED,
      details: 'unknown method None for service test.Text',
    });
  });

  it('a grpc-js client reads a stream from our server to its end', async () => {
    const client = await served();
    const received: string[] = [];
    const call = client.makeServerStreamRequest(methods.many.path, encode, decode, { text: 'abcdef' });
    for await (const message of call as AsyncIterable<Message>) received.push(message.text);
    expect(received.join('')).toBe('abcdef');
  });

  it('a grpc-js client can use a bidirectional stream with our server', async () => {
    const client = await served();
    const call = client.makeBidiStreamRequest(methods.chat.path, encode, decode);
    const received: string[] = [];
    call.on('data', (message: Message) => {
      received.push(message.text);
      if (received.length === 3) call.end();
    });
    for (const text of ['a', 'b', 'c']) call.write({ text });
    expect(await new Promise((resolve) => call.on('status', resolve))).toMatchObject({ code: status.OK });
    expect(received).toEqual(['a', 'b', 'c']);
  });
});
