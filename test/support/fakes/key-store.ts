/** A one-member cluster in memory, for tests of operations on keys: the server's real key space behind a Client. */
import { vi } from 'vitest';
import type { Message } from '../../../src/base/index.ts';
import { type Client, ClientError, type WatchUpdate } from '../../../src/client/index.ts';
import { OperationError } from '../../../src/base/operation-error.ts';
import type { ClusterAccess } from '../../../src/operations/index.ts';
import { DeleteRangeRequest, PutRequest, RangeRequest, TxnRequest } from '../../../src/protocol/wire/gen/rpc/kv.ts';
import type { Init } from '../../../src/protocol/wire/index.ts';
import {
  bytes,
  del,
  FakeLeases,
  FakeStream,
  openWorld,
  put,
  range,
  settle,
  text,
  txn,
  opPut,
} from '../mvcc/harness.ts';
import { type FakeClient, fakeClient, stream } from './fake-client.ts';
import { MadeUpMachine } from './temporary-space.ts';
import { linesOf } from '../advice.ts';

export { bytes, text };

type Method = 'range' | 'put' | 'del' | 'txn' | 'grant' | 'status';
/** A request has only the fields of its method. */
type Request = Init<RangeRequest & PutRequest & DeleteRangeRequest & TxnRequest>;

export const rpcError = (message: string, code: number): ClientError => new ClientError('rpc', message, { code });
export const unavailable = (): ClientError => rpcError('etcdserver: no leader', 14);
export const denied = (): ClientError => rpcError('etcdserver: permission denied', 7);

export const memorySpool = (memoryBytes = 1e6) => ({ space: new MadeUpMachine().space, memoryBytes });

/** The reason, message and details of an operation's failure. */
export async function refusalOf(running: Promise<unknown>): Promise<string[]> {
  const error = await running.then(
    () => new Error('it did not fail'),
    (failure: unknown) => failure,
  );
  if (!(error instanceof OperationError)) throw error;
  return [String(error.reason), error.message, ...linesOf(error)];
}

type Update = Partial<Omit<WatchUpdate, 'error'> & { error: Pick<ClientError, 'message'> }>;

export class KeyStore {
  clusterId = 0xabcn;
  raftIndex = 5n;
  /** The member that answers status requests. Member 1 answers all other requests. */
  statusMemberId = 1n;
  maxTxnOps = 128;
  maxRequestBytes = 1_500_000;
  /** Sizes that the member reports. */
  sizes: { dbSize?: bigint; dbSizeInUse?: bigint; dbSizeQuota?: bigint } = {};
  /** Runs before each request, and may fail it. */
  before: (method: Method, request: Request) => Error | void = () => undefined;
  /**
   * Callbacks that run when a watch has delivered all events. Each may return an update. If it changes nothing, the
   * watch is canceled.
   */
  onIdle: (() => Update | void | Promise<void>)[] = [];
  /** The header revisions for the next "created" responses, to simulate a member that is behind. */
  watchRevisions: bigint[] = [];
  readonly ttls = new Map<bigint, bigint>();
  readonly client: FakeClient;
  readonly access: ClusterAccess;
  #world = openWorld();
  #lastLease = 100n;

  /** Writes each initial key in its own revision. */
  constructor(keys: Record<string, string> = {}) {
    this.client = this.#newClient();
    this.access = {
      endpoints: this.client.endpoints,
      requestTimeoutMs: 5000,
      client: async () => this.client,
      connect: async () => this.client,
      freshBounds: () => ({}),
    };
    this.put(keys);
  }

  get revision(): bigint {
    return this.#world.store.revision;
  }

  put(keys: Record<string, string>, lease = 0n): void {
    for (const [key, value] of Object.entries(keys)) this.#log().put(put(key, value, { lease }));
  }

  putAtOnce(keys: Record<string, string>): void {
    this.#log().txn(txn(Object.entries(keys).map(([key, value]) => opPut(key, value))));
  }

  del(key: string): void {
    this.#log().deleteRange(del(key));
  }

  grant(ttl: bigint): bigint {
    const id = ++this.#lastLease;
    this.#world.leases.grant(id);
    this.ttls.set(id, ttl);
    return id;
  }

  /** Makes all revisions so far unreadable. */
  compact(): void {
    this.put({ '~': '' });
    this.del('~');
    void this.#log().compact(this.revision);
  }

  /**
   * Replaces the history but keeps the cluster ID, like a restore. The Raft index does not reveal this unless
   * `raftIndex` is given.
   */
  replace(keys: Record<string, string> = {}, raftIndex?: bigint): void {
    this.#world = openWorld({}, undefined, new FakeLeases());
    this.put(keys);
    this.raftIndex = raftIndex ?? this.raftIndex;
  }

  /** All keys with their values, followed by `@TTL` if they have a lease. */
  keys(): Record<string, string> {
    const { kvs } = this.#world.store.range(range('\0', '\0'));
    return Object.fromEntries(
      kvs.map(({ key, value, lease }) => [text(key), text(value) + (lease ? `@${this.ttls.get(lease)}` : '')]),
    );
  }

  /** Returns the dependencies for a read-only operation. */
  reading() {
    return {
      access: this.access,
      onWarning: vi.fn<(message: Message) => void>(),
      onProgress: vi.fn<(...progress: unknown[]) => void>(),
    };
  }

  #log() {
    this.raftIndex++;
    return this.#world.store;
  }

  #answer<T extends object>(method: Method, request: Request, work: () => T) {
    const failure = this.before(method, request);
    if (failure) return failure;
    try {
      const member = method === 'status' ? this.statusMemberId : 1n;
      return { ...work(), header: { cluster_id: this.clusterId, member_id: member, revision: this.revision } };
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      return rpcError(error.message, error.message.includes('revision') ? 11 : 3);
    }
  }

  #checkSize(encoded: { finish(): Uint8Array }): void {
    if (encoded.finish().length > this.maxRequestBytes) throw new Error('etcdserver: request is too large');
  }

  #newClient(): FakeClient {
    return fakeClient({
      // Operations also read metrics at this address, through a real connection.
      endpoints: ['127.0.0.1:1'],
      kv: {
        range: (init) =>
          this.#answer('range', init, () => this.#world.store.range(RangeRequest.fromPartial(Object(init)))),
        deleteRange: (init) =>
          this.#answer('del', init, () => this.#log().deleteRange(DeleteRangeRequest.fromPartial(Object(init)))),
        put: (init) =>
          this.#answer('put', init, () => {
            const request = PutRequest.fromPartial(Object(init));
            this.#checkSize(PutRequest.encode(request));
            return this.#log().put(request);
          }),
        txn: (init) =>
          this.#answer('txn', init, () => {
            const request = TxnRequest.fromPartial(Object(init));
            if (request.failure.some((op) => op.request_range?.key.length === 0))
              throw rpcError('etcdserver: key is not provided', 3);
            const ops = Math.max(request.success.length, request.failure.length);
            if (ops > this.maxTxnOps) throw new Error('etcdserver: too many operations in txn request');
            this.#checkSize(TxnRequest.encode(request));
            return ops === 0 ? {} : this.#log().txn(request);
          }),
      },
      lease: {
        leaseGrant: ({ TTL = 0n }) => this.#answer('grant', {}, () => ({ ID: this.grant(TTL), TTL })),
        leaseRevoke: ({ ID = 0n }) =>
          this.ttls.delete(ID) ? {} : rpcError('etcdserver: requested lease not found', 5),
        leaseTimeToLive: ({ ID = 0n }) => ({ TTL: this.ttls.has(ID) ? 0n : -1n, grantedTTL: this.ttls.get(ID) ?? 0n }),
      },
      maintenance: {
        status: () =>
          this.#answer('status', {}, () => ({
            leader: 1n,
            raftIndex: this.raftIndex,
            raftAppliedIndex: this.raftIndex,
            ...this.sizes,
          })),
      },
      cluster: { memberList: {} },
      watch: { watch: (...args) => stream(this.#watch(...args)) },
    });
  }

  async *#watch(...[{ key, rangeEnd, startRevision = 0n }, options]: Parameters<Client['watch']['watch']>) {
    const watch = new FakeStream(this.#world.store);
    watch.watch(text(key), text(rangeEnd ?? bytes('')), { start_revision: startRevision });
    if (options?.yieldCreated) {
      const revision = this.watchRevisions.shift() ?? this.revision;
      yield { created: true, header: { cluster_id: this.clusterId, revision } };
    }
    for (;;) {
      if (options?.signal?.aborted) return;
      settle(this.#world);
      for (const { events, created, canceled, compact_revision: compactRevision } of watch.received.splice(0)) {
        if (!created) yield { events, canceled, compactRevision };
      }
      const step = this.onIdle.shift();
      const update = step ? await step() : { canceled: true, cancelReason: 'enough' };
      if (update && (!update.created || options?.yieldResumed)) yield update;
    }
  }
}
