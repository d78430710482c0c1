import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import type { WatchSession, WatchSink } from '../../../../src/server/member/index.ts';
import { EtcdError, etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import type { WatchRequest, WatchResponse } from '../../../../src/protocol/wire/index.ts';
import { lease } from '../../../../src/protocol/wire/services/lease.ts';
import { maintenance } from '../../../../src/protocol/wire/services/maintenance.ts';
import { watch } from '../../../../src/protocol/wire/services/watch.ts';
import { until } from '../../../support/until.ts';
import { drain, rejection } from '../../../support/grpc/methods.ts';
import { fakeMember, header } from './fake-member.ts';
import { bytes, collect, serving } from './harness.ts';

describe('a snapshot', () => {
  async function take(pieces: readonly number[], announced = pieces.reduce((sum, size) => sum + size, 0)) {
    const image = Buffer.alloc(
      pieces.reduce((sum, size) => sum + size, 0),
      'the image of a database ',
    );
    async function* chunks() {
      let at = 0;
      for (const size of pieces) {
        yield image.subarray(at, at + size);
        at += size;
      }
    }
    const snapshot = async () => ({ sizeBytes: BigInt(announced), version: '3.7.0', chunks: chunks() });
    const { channel } = await serving(fakeMember({ maintenance: { snapshot } }).member);
    return { image, ...(await drain(collect(channel(), maintenance.snapshot, {}))) };
  }

  it('a snapshot waits while 16 other snapshots are being sent, and starts when one of them finishes', async () => {
    const ends: Array<() => void> = [];
    const snapshot = async () => {
      await new Promise<void>((resolve) => ends.push(resolve));
      return { sizeBytes: 0n, version: '3.7.0', chunks: (async function* () {})() };
    };
    const { channel } = await serving(
      fakeMember({ maintenance: { snapshot, status: async () => ({}) as never } }).member,
    );
    const client = channel();
    const all = Array.from({ length: 17 }, () => drain(collect(client, maintenance.snapshot, {})));
    await until(() => ends.length >= 16);
    await client.unary(maintenance.status, {}).catch(() => {}); // all requests before it have arrived
    expect(ends).toHaveLength(16);
    for (const end of ends.splice(0)) end();
    await until(() => ends.length === 1);
    ends[0]?.();
    expect((await Promise.all(all)).filter(({ error }) => error !== undefined)).toEqual([]);
  });

  const KIB = 1024;
  it.each([
    ['nothing', [], 0],
    ['one byte', [1], 1],
    ['a blob', [32 * KIB], 1],
    ['a byte more', [32 * KIB, 1], 2],
    ['many small pieces', Array.from({ length: 100 }, () => 1000), 4],
    ['one large piece', [1000 * KIB + 5], 32],
    ['pieces across blobs', [5 * KIB, 40 * KIB, 40 * KIB], 3],
  ])('a snapshot of %s arrives complete, followed by its digest', async (_, pieces, blobs) => {
    const { image, received, error } = await take(pieces);
    expect(error).toBeUndefined();
    expect(received.length).toBe(blobs + 1);
    const last = received.pop();
    expect(Buffer.concat(received.map(({ blob }) => blob)).equals(image)).toBe(true);
    expect(Buffer.from(last?.blob ?? []).equals(createHash('sha256').update(image).digest())).toBe(true);
    expect(received.slice(0, -1).every(({ blob }) => blob.byteLength === 32 * KIB)).toBe(true);
    let remaining = BigInt(image.byteLength);
    for (const response of received) {
      remaining -= BigInt(response.blob.byteLength);
      expect(response).toMatchObject({ remaining_bytes: remaining, version: '3.7.0', header: undefined });
    }
    expect(last).toMatchObject({ remaining_bytes: 0n, version: '3.7.0' });
  });

  it('a snapshot that is shorter than announced fails without a digest', async () => {
    const { received, error } = await take([100], 200);
    expect(received.length).toBe(1);
    expect(error).toMatchObject({
      code: StatusCode.Unknown,
      details: 'the snapshot is 100 bytes shorter than its announced size',
    });
  });

  it('a rejected snapshot request fails before any byte is sent', async () => {
    const snapshot = () => Promise.reject(etcdErrors.permissionDenied());
    const { channel } = await serving(fakeMember({ maintenance: { snapshot } }).member);
    const { received, error } = await drain(collect(channel(), maintenance.snapshot, {}));
    expect(received).toEqual([]);
    expect(error).toMatchObject({ code: StatusCode.PermissionDenied, details: 'etcdserver: permission denied' });
  });

  it('the server stops reading a snapshot when the client cancels or stops reading', async () => {
    let taken = 0;
    let isClosed = false;
    async function* chunks() {
      try {
        for (;;) {
          taken += 1;
          yield Buffer.alloc(32 * KIB);
        }
      } finally {
        isClosed = true;
      }
    }
    const snapshot = async () => ({ sizeBytes: 2n ** 40n, version: '3.7.0', chunks: chunks() });
    const { channel } = await serving(fakeMember({ maintenance: { snapshot } }).member);
    const call = channel().open(maintenance.snapshot);
    void call.write({});
    call.end();
    await call[Symbol.asyncIterator]().next();
    for (let before = -1; before !== taken; await new Promise((resolve) => setTimeout(resolve, 100))) before = taken;
    expect(taken).toBeLessThan(1000);
    call.cancel();
    await until(() => isClosed);
  });
});

describe('keep-alives', () => {
  it('lease keep-alives are answered one at a time in order, and the stream ends when the client half-closes', async () => {
    let running = 0;
    const keepAlive = async (ID: bigint) => {
      running += 1;
      expect(running).toBe(1);
      await new Promise((resolve) => setImmediate(resolve));
      running -= 1;
      return { header: header(), ID, TTL: ID * 2n };
    };
    const { channel } = await serving(fakeMember({ lease: { keepAlive } }).member);
    const call = channel().open(lease.leaseKeepAlive);
    for (let ID = 1n; ID <= 20n; ID += 1n) void call.write({ ID });
    call.end();
    const { received, error } = await drain(call);
    expect(error).toBeUndefined();
    expect(received.map(({ ID, TTL }) => [ID, TTL])).toEqual(
      Array.from({ length: 20 }, (_, at) => [BigInt(at + 1), BigInt(at + 1) * 2n]),
    );
  });

  it('a keep-alive stream ends with the error of a failed renewal', async () => {
    const keepAlive = () => Promise.reject(etcdErrors.timeout());
    const { channel } = await serving(fakeMember({ lease: { keepAlive } }).member);
    const call = channel().open(lease.leaseKeepAlive);
    void call.write({ ID: 1n });
    expect(await drain(call)).toMatchObject({
      error: { code: StatusCode.Unavailable, details: etcdErrors.timeout().message },
    });
  });
});

describe('a watch stream', () => {
  /** Opens a watch stream and returns the client's and the member's ends of it. */
  async function opened() {
    const heard: unknown[] = [];
    let sink: WatchSink | undefined;
    const session: WatchSession = {
      request: (request: WatchRequest) => heard.push(request),
      drained: () => heard.push('drained'),
      close: () => heard.push('close'),
    };
    const { member } = fakeMember({
      watch: (_caller, opener) => {
        sink = opener;
        return session;
      },
    });
    const { channel } = await serving(member);
    const call = channel().open(watch.watch);
    await call.write({ progress_request: {} });
    await until(() => heard.length === 1);
    return { heard, call, sink: sink! };
  }

  const response = (id: bigint, more: Partial<WatchResponse> = {}): WatchResponse => ({
    header: header(),
    watch_id: id,
    created: false,
    canceled: false,
    compact_revision: 0n,
    cancel_reason: '',
    fragment: false,
    events: [],
    ...more,
  });

  it('a watch stream forwards requests and responses unchanged and in order', async () => {
    const { heard, call, sink } = await opened();
    await call.write({
      create_request: { key: bytes('a'), range_end: bytes('b'), filters: [1], watch_id: 7n, fragment: true },
    });
    await call.write({ cancel_request: { watch_id: 7n } });
    await until(() => heard.length === 3);
    expect(heard).toMatchObject([
      { progress_request: {} },
      { create_request: { key: bytes('a'), range_end: bytes('b'), filters: [1], watch_id: 7n, fragment: true } },
      { cancel_request: { watch_id: 7n } },
    ]);
    const iterator = call[Symbol.asyncIterator]();
    for (const sent of [response(1n, { created: true }), response(-1n), response(1n, { fragment: true })]) {
      sink.send(sent);
      expect((await iterator.next()).value).toEqual(sent);
    }
  });

  it('a watch session is closed when the client cancels', async () => {
    const { heard, call } = await opened();
    call.cancel();
    await expect.poll(() => heard).toContain('close');
  });

  it('a watch stream stays open after the client half-closes', async () => {
    const { heard, call, sink } = await opened();
    call.end();
    await new Promise((resolve) => setTimeout(resolve, 50));
    sink.send(response(5n));
    expect((await call[Symbol.asyncIterator]().next()).value).toMatchObject({ watch_id: 5n });
    expect(heard).not.toContain('close');
  });

  it('a watch stream that the member ends with an error fails with that error', async () => {
    const { call, sink } = await opened();
    sink.send(response(1n));
    sink.end(new EtcdError(14, 'etcdserver: server stopped'));
    expect(await drain(call)).toMatchObject({
      received: [{ watch_id: 1n }],
      error: { code: 14, details: 'etcdserver: server stopped' },
    });
  });

  it('a watch stream that the member ends without an error closes normally', async () => {
    const { call, sink } = await opened();
    sink.end();
    expect(await drain(call)).toEqual({ received: [] });
  });

  it('a watch stream tells the member when to pause and when to resume sending', async () => {
    const { heard, call, sink } = await opened();
    expect(sink.isReady()).toBe(true);
    const value = Buffer.alloc(64 * 1024);
    const event = {
      type: 0 as const,
      prev_kv: undefined,
      kv: { key: value, value, create_revision: 1n, mod_revision: 1n, version: 1n, lease: 0n },
    };
    let sent = 0;
    // The member respects `isReady`, and the client does not read.
    while (sent < 2000) {
      if (!sink.isReady()) await new Promise((resolve) => setTimeout(resolve, 20));
      if (!sink.isReady()) break;
      sink.send(response(1n, { events: [event] }));
      sent += 1;
    }
    expect(sink.isReady()).toBe(false);
    expect(sent).toBeLessThan(400);
    const drainedBefore = heard.filter((what) => what === 'drained').length;
    const iterator = call[Symbol.asyncIterator]();
    for (let read = 0; read < sent; read += 1) expect((await iterator.next()).done).toBe(false);
    await until(() => heard.filter((what) => what === 'drained').length > drainedBefore);
    expect(sink.isReady()).toBe(true);
  });

  it('a watch stream fails if the member refuses to open it', async () => {
    const { member } = fakeMember({
      watch: () => {
        throw etcdErrors.invalidAuthToken();
      },
    });
    const { channel } = await serving(member);
    const call = channel().open(watch.watch);
    expect(await rejection(call[Symbol.asyncIterator]().next())).toMatchObject({ code: StatusCode.Unauthenticated });
  });
});
