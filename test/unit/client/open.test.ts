import { Socket } from 'node:net';
import { describe, expect, it, vi } from 'vitest';
import { Deadline } from '../../../src/base/index.ts';
import { StatusCode } from '../../../src/protocol/grpc/index.ts';
import { StatusError } from './support/etcd-double.ts';
import { cleanups, deadEndpoint, double, failureOf, open } from './support/opening.ts';
import { textOf } from '../../support/advice.ts';

const key = new TextEncoder().encode('k');

describe('a configuration that makes no client', () => {
  it.each([
    [[], 'the list of endpoints is empty'],
    [['', ' '], 'the list of endpoints is empty'],
    [['etcd://a', 'b:x'], 'etcd://a: unknown scheme etcd://'],
  ])('opening a client fails without endpoints: %j', async (endpoints, line) => {
    const error = await failureOf(open(endpoints));
    expect(error).toMatchObject({ kind: 'construction', message: 'etcdclient: no available endpoints' });
    expect(error.details.map(textOf)[0]).toBe(line);
    expect(error.details.map(textOf).at(-1)).toContain('--endpoints (ETCDCTL_ENDPOINTS)');
  });

  it('opening a client fails if the receive limit is below the request limit', async () => {
    const error = await failureOf(open(['a:1'], { maxRequestBytes: 20, maxReceiveBytes: 10 }));
    expect(error).toMatchObject({
      kind: 'construction',
      message: 'gRPC message recv limit (10 bytes) must be greater than send limit (20 bytes)',
    });
  });

  it('opening a client fails if a TLS file cannot be read, even if no endpoint uses TLS', async () => {
    const tls = { certFile: '', keyFile: '', caFile: '/no-such-path/ca.crt', serverName: '', skipVerify: false };
    const error = await failureOf(open(['http://a:1'], { tls }));
    expect(error).toMatchObject({ kind: 'config', message: 'open /no-such-path/ca.crt: no such file or directory' });
  });
});

describe('a client', () => {
  it('a client sends the etcd client version with its calls, and keeps its endpoints as given', async () => {
    const server = await double({ range: () => ({ count: 3n }) });
    const client = await open([`http://${server.endpoint}/`]);
    expect(client.endpoints).toEqual([`http://${server.endpoint}/`]);
    expect((await client.kv.range({ key })).count).toBe(3n);
    expect(server.calls).toMatchObject([
      { method: 'Range', token: undefined, metadata: { 'client-api-version': '3.7' } },
    ]);
  });

  it('a client does not connect before its first call', async () => {
    const server = await double({ range: () => ({ count: 3n }) });
    const connect = vi.spyOn(Socket.prototype, 'connect');
    cleanups.push(() => connect.mockRestore());
    // Other test files share this process, and their requests may still be connecting.
    const port = Number(server.endpoint.split(':').at(-1));
    const attempts = () => connect.mock.calls.flat(2).filter((options) => Number(Object(options).port) === port);
    const client = await open([server.endpoint]);
    await new Promise(setImmediate);
    expect(attempts()).toEqual([]);
    await client.kv.range({ key });
    expect(attempts()).toHaveLength(1);
  });

  it('a call is fast even if one endpoint is down', async () => {
    const server = await double({ put: () => ({}) });
    const client = await open([await deadEndpoint(), 'b:x', server.endpoint]);
    await client.kv.put({ key }, { deadline: Deadline.after(10_000) });
    expect(server.calls).toHaveLength(1);
  });

  it('a client switches to another endpoint when the first fails between calls', async () => {
    const [first, second] = [await double({ put: () => ({}) }), await double({ put: () => ({}) })];
    const client = await open([first.endpoint, second.endpoint]);
    await client.kv.put({ key });
    first.stop();
    // This call may be the first to notice the lost connection. It may then fail, because a write is not retried.
    await client.kv.put({ key }).catch(() => undefined);
    await client.kv.put({ key });
    expect(first.calls).toHaveLength(1);
    expect(second.calls.length).toBeGreaterThanOrEqual(1);
  });

  it('a client reads all messages of a server stream', async () => {
    const blobs = [new Uint8Array([1]), new Uint8Array([2, 3])];
    const server = await double({
      snapshot: () => blobs.map((blob) => ({ blob, version: '3.7.1' })),
      rangeStream: ({ limit }) => [{}, { range_response: { header: undefined, kvs: [], more: true, count: limit } }],
    });
    const client = await open([server.endpoint]);
    const parts: number[] = [];
    for await (const { blob } of client.maintenance.snapshot()) parts.push(...blob);
    expect(parts).toEqual([1, 2, 3]);
    const counts: (bigint | undefined)[] = [];
    for await (const { range_response } of client.kv.rangeStream({ key, limit: 9n }))
      counts.push(range_response?.count);
    expect(counts).toEqual([undefined, 9n]);
  });

  it("reading a server stream throws the stream's error", async () => {
    const server = await double({
      snapshot: () => {
        throw new StatusError(StatusCode.PermissionDenied, 'etcdserver: permission denied');
      },
    });
    const client = await open([server.endpoint]);
    const read = async (): Promise<void> => {
      for await (const _ of client.maintenance.snapshot()) throw new Error('nothing should come');
    };
    expect(await failureOf(read())).toMatchObject({ message: 'etcdserver: permission denied', kind: 'rpc' });
  });

  it('a client renews a lease once or continuously', async () => {
    const server = await double({ keepAlive: ({ ID }) => ({ ID, TTL: ID === 7n ? 9n : 0n }) });
    const client = await open([server.endpoint]);
    expect(await client.lease.keepAliveOnce(7n)).toMatchObject({ ID: 7n, TTL: 9n });
    expect(await failureOf(client.lease.keepAliveOnce(8n))).toMatchObject({
      message: 'etcdserver: requested lease not found',
    });
    for await (const { TTL } of client.lease.keepAlive(7n)) {
      expect(TTL).toBe(9n);
      break;
    }
    for await (const _ of client.lease.keepAlive(8n)) throw new Error('the lease is gone');
    expect(server.calls.map(({ metadata }) => metadata.hasleader)).toEqual([undefined, undefined, 'true', 'true']);
  });

  it('a client can open several watches and request a progress notification for all of them', async () => {
    const header = { revision: 5n, cluster_id: 1n, member_id: 1n, raft_term: 1n };
    const server = await double({
      watch: ({ create_request, progress_request }) => [
        ...(create_request ? [{ header, created: true }] : []),
        ...(progress_request ? [{ header, watch_id: -1n }] : []),
      ],
    });
    const client = await open([server.endpoint]);
    const ends = ['a', 'b'].map(async (name) => {
      for await (const update of client.watch.watch({ key: new TextEncoder().encode(name) }, { yieldCreated: true })) {
        if (update.created) client.watch.requestProgress();
        else return update.isProgressNotify;
      }
      return undefined;
    });
    expect(await Promise.all(ends)).toEqual([true, true]);
    expect(server.calls[0]?.metadata).toMatchObject({ hasleader: 'true', 'client-api-version': '3.7' });
  });

  it('closing a client cancels all calls, and ends watches without an error', async () => {
    const server = await double({ watch: () => [{ created: true }] });
    const client = await open([server.endpoint]);
    const seen: string[] = [];
    for await (const update of client.watch.watch({ key }, { yieldCreated: true })) {
      seen.push(update.created ? 'created' : update.cancelReason);
      client.close();
    }
    expect(seen).toEqual(['created']);
    expect(await failureOf(client.kv.put({ key }))).toMatchObject({ code: StatusCode.Canceled });
  });
});
