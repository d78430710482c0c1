import type { ClientHttp2Session, OutgoingHttpHeaders } from 'node:http2';
import { expect, it, vi } from 'vitest';
import { Http2ErrorCode } from '../../../../../src/protocol/grpc/http2/server.ts';
import { frame, grpcHeaders, methods, start } from './harness.ts';

const KIB = 1024;
const MAX_BYTES = 4096 * KIB;
const CHAT = { ':path': methods.chat.path };

/**
 * `One` answers with the requested number of bytes. `Chat` reads nothing, and reports the memory given in the `held`
 * header.
 */
const serve = () =>
  start(
    (server) =>
      server
        .unary(methods.one, async (bytes) => 'x'.repeat(Number(bytes)))
        .duplex(methods.chat, (_, responses, call) => {
          responses.reportMemory(() => Number(call.header('held') ?? 0));
          return new Promise(() => {});
        }),
    { maxStreamMemoryBytes: MAX_BYTES, fallback: () => true },
  );

/** Opens streams that neither end nor read. Returns an array that collects the reset codes as they arrive. */
function open(session: ClientHttp2Session, count: number, headers: OutgoingHttpHeaders, body?: Buffer): number[] {
  const codes: number[] = [];
  for (let opened = 0; opened < count; opened++) {
    const stream = session.request({ ...grpcHeaders, ...headers });
    stream.on('error', () => codes.push(stream.rstCode));
    if (body !== undefined) stream.write(body);
  }
  return codes;
}

it.each<[string, count: number, kept: number, OutgoingHttpHeaders, Buffer?]>([
  ['nothing', 700, 512, {}],
  ['large headers', 150, 100, { big: 'x'.repeat(40 * KIB) }],
  ['an incomplete request', 40, 20, {}, frame(Buffer.alloc(200 * KIB)).subarray(0, 100)],
  ['unread requests', 40, 20, CHAT, frame(Buffer.alloc(200 * KIB))],
  ['an unread response', 40, 20, {}, frame(String(200 * KIB))],
  ['memory of the handler', 60, 30, { ...CHAT, held: String(200 * KIB) }],
  ['a body that is not gRPC', 40, 20, { 'content-type': 'application/json' }, Buffer.alloc(200 * KIB)],
])(
  'when the server exceeds its memory limit, it resets the streams that hold %s, and other clients are unaffected',
  async (_, count, kept, headers, body) => {
    const { raw, channel, server } = await serve();
    const bystander = open(raw(), 1, CHAT);
    const codes = open(raw(), count, headers, body);
    // Memory that was added since the last check may exceed the limit.
    await vi.waitFor(() => expect(count - codes.length).toBeLessThanOrEqual(kept + 8), 20_000);
    expect(new Set(codes)).toEqual(new Set([Http2ErrorCode.EnhanceYourCalm]));
    expect(server.load.connections).toBe(2);
    expect(await channel().unary(methods.one, '3')).toBe('xxx');
    expect(bystander).toEqual([]);
  },
);

it("streams just below the server's memory limit stay open", async () => {
  const { raw, server } = await serve();
  const codes = open(raw(), 490, CHAT);
  await vi.waitFor(() => expect(server.load.calls).toBe(490), 20_000);
  expect(codes).toEqual([]);
});

it("the server's memory limit applies to all connections together", async () => {
  const { raw } = await serve();
  const codes = Array.from({ length: 8 }, () => open(raw(), 100, CHAT));
  await vi.waitFor(() => expect(codes.flat().length).toBeGreaterThanOrEqual(800 - 520), 20_000);
});

it("a response that is larger than the server's memory limit can be sent repeatedly", async () => {
  const channel = (await serve()).channel({ maxReceiveBytes: 3 * MAX_BYTES });
  for (let round = 0; round < 3; round++)
    expect(await channel.unary(methods.one, String(2 * MAX_BYTES))).toHaveLength(2 * MAX_BYTES);
});
