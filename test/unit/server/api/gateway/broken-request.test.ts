import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { type Channel, GrpcError, StatusCode } from '../../../../../src/protocol/grpc/index.ts';
import { Gateway } from '../../../../../src/server/api/gateway/gateway.ts';

it('the gateway reports a request body that fails before its stream of responses has ended', async () => {
  const call = {
    write: async () => {},
    [Symbol.asyncIterator]: () => ({ next: () => nextTurn({ done: true }) }),
  };
  async function* body(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('{}');
    throw new Error('the connection was reset');
  }
  let answer: string | undefined;
  await new Gateway({ open: () => call } as unknown as Channel).handle(
    { method: 'POST', path: '/v3/watch', headers: [], body: body(), signal: new AbortController().signal },
    { head: () => {}, write: async () => {}, end: (text) => void (answer = text) },
  );
  expect(answer).toContain('the connection was reset');
});

it.each([
  ['an error', () => Promise.reject(new GrpcError(StatusCode.Unauthenticated, 'no token')), 'no token'],
  ['its end', () => Promise.resolve({ done: true }), undefined],
])('the gateway passes on %s of a stream although the client keeps its side open', async (_, next, expected) => {
  const call = { write: async () => {}, [Symbol.asyncIterator]: () => ({ next }) };
  async function* body(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('{"ID":7}');
    await new Promise(() => {});
  }
  const ends: (string | undefined)[] = [];
  await new Gateway({ open: () => call } as unknown as Channel).handle(
    { method: 'POST', path: '/v3/lease/keepalive', headers: [], body: body(), signal: new AbortController().signal },
    { head: () => {}, write: async () => {}, end: (text) => void ends.push(text) },
  );
  expect(ends).toEqual([expected && expect.stringContaining(expected)]);
});
