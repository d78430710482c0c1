/** A cluster on fake timers that answers as etcd does when members are down, cut off, busy or full. */
import { Readable } from 'node:stream';
import { onTestFinished, vi } from 'vitest';
import { Deadline, sleep } from '../../../../src/base/index.ts';
import { type CallBounds, type Client, type ClientConfig, ClientError } from '../../../../src/client/index.ts';
import { parseMetrics, type PeerAnswer } from '../../../../src/client/inspect/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { type Inspector, isLockAlarm, type MemberDirectory } from '../../../../src/operations/cluster/index.ts';
import { OperationError } from '../../../../src/base/operation-error.ts';
import type { ClusterAccess } from '../../../../src/operations/index.ts';
import type { AlarmMember, Member, StatusResponse } from '../../../../src/protocol/wire/index.ts';
import { linesOf, spansOf, textOf } from '../../../support/advice.ts';

export { finish } from './finish.ts';

export const rpcError = (message: string, code: number = StatusCode.Unknown) =>
  new ClientError('rpc', message, { code });
export const denied = () => rpcError('etcdserver: permission denied');
export const timeout = (cause = 'no answer') =>
  new ClientError('rpc', 'context deadline exceeded', {
    code: StatusCode.DeadlineExceeded,
    explanations: [{ cause }],
    obstacle: cause === 'connection refused' ? 'connection' : undefined,
  });

export const STATUS_OF_33 = { version: '3.3.15', raftAppliedIndex: 0n, dbSizeInUse: 0n, dbSizeQuota: 0n };

/** The metrics of a member that is (1) or is not (0) connected to each of these members. */
export const activePeers = (peers: Readonly<Record<number, 0 | 1>>): string =>
  Object.entries(peers)
    .map(([id, value]) => `etcd_network_active_peers{Remote="${id}"} ${value}`)
    .join('\n');

export const LOCK_ID = 0x646566726167n;

/** The fields of all requests. */
interface Request extends AlarmMember {
  ID: bigint;
  TTL: bigint;
  targetID: bigint;
  revision: bigint;
  action?: number;
  physical: boolean;
  linearizable: boolean;
  isLearner: boolean;
  peerURLs: string[];
}

class SimulatedMember {
  readonly ID: bigint;
  name: string;
  clientURLs: string[];
  peerURLs: string[];
  isLearner = false;
  /** A `stalled` member has a leader, but applies no entries. A `busy` member is defragmenting. */
  state: 'up' | 'down' | 'cut off' | 'stalled' | 'busy' = 'up';
  clusterId = 7n;
  revision = 50n;
  compacted = 0n;
  hash = 1;
  size = 600n;
  status: Partial<StatusResponse> = {};
  /** Undefined means that the metrics cannot be read. */
  metrics: string | undefined = '';
  /** Hooks by method name, called before the method. If a hook returns an error, the call fails. */
  before: Record<string, (request: Request) => unknown> = {};
  /** Like `before`, but called when the method has had its effect, as if its answer were lost. */
  after: Record<string, (request: Request) => unknown> = {};

  constructor(id: number) {
    this.ID = BigInt(id);
    this.name = `m${id}`;
    this.clientURLs = [`c${id}`];
    this.peerURLs = [`p${id}`];
  }
}

export class SimulatedCluster {
  members: SimulatedMember[] = [];
  /** Member N listens at `cN`. `farN` refuses connections; `by-connection` and `by-request` are balancers. */
  endpoints = ['c1'];
  leader = 1n;
  alarms: AlarmMember[] = [];
  hasPassword = false;
  defragMs = 100;
  maxBusy = 0;
  logins = 0;
  leaseExpiry: Deadline;
  /** The leases other than the lock of defrag. */
  readonly leases = new Set<bigint>();
  lockTtl = 15n;
  readonly changes: string[] = [];
  readonly interrupt = new AbortController();
  #turn = 0;
  readonly #all: SimulatedMember[] = [];

  constructor(size = 3) {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    this.leaseExpiry = Deadline.after(0);
    while (this.members.length < size) this.add();
  }

  add(changes: Partial<SimulatedMember> = {}): SimulatedMember {
    const member = Object.assign(new SimulatedMember(this.#all.length + 1), changes);
    this.#all.push(member);
    this.members.push(member);
    return member;
  }

  m(id: number): SimulatedMember {
    return this.#all[id - 1]!;
  }

  /** Changes the given members, or all members if no IDs are given. */
  set(changes: Partial<SimulatedMember>, ...ids: number[]): this {
    for (const member of ids.length > 0 ? ids.map((id) => this.m(id)) : this.members) Object.assign(member, changes);
    return this;
  }

  with(changes: Partial<SimulatedCluster>): this {
    return Object.assign(this, changes);
  }

  /** Makes only m1 reachable. Its metrics report the given peer connections. */
  tunnel(peers: Parameters<typeof activePeers>[0] = {}): this {
    for (const member of this.members) member.clientURLs = [`far${member.ID}`];
    return this.set({ metrics: activePeers(peers) }, 1);
  }

  /** The answers at peer URLs. All other peer URLs are behind a firewall. */
  peers: Record<string, PeerAnswer> = {};

  directory(): MemberDirectory {
    const members = this.members.map(
      ({ ID, name, clientURLs, peerURLs, isLearner }): Member => ({ ID, name, clientURLs, peerURLs, isLearner }),
    );
    return { clusterId: 7n, members, isConfirmed: true };
  }

  dependencies(): { access: ClusterAccess; inspector: Inspector; signal: AbortSignal; print: typeof spansOf } {
    const { endpoints } = this;
    let client: Promise<Client> | undefined;
    return {
      print: spansOf,
      signal: this.interrupt.signal,
      access: {
        endpoints,
        requestTimeoutMs: 5000,
        client: () => (client ??= this.#connect({ endpoints })),
        connect: (changes) => this.#connect(changes),
        freshBounds: () => ({ deadline: Deadline.after(5000) }),
      },
      inspector: {
        metricsUrls: [],
        likelyMetricsUrls: async () => ({ declared: [], usual: [] }),
        metrics: async (url) => {
          const { metrics } = this.#at(url);
          if (metrics === undefined) throw new Error('status 404');
          return parseMetrics(metrics);
        },
        page: async () => ({ status: 404, text: '' }),
        certificate: async () => undefined,
        certificateFiles: async () => [],
        peer: async (url) => this.peers[url] ?? { kind: 'unknown', error: 'no answer in time' },
        requiresCertificate: async () => false,
        peerClock: async () => undefined,
      },
    };
  }

  #at(endpoint: string): SimulatedMember {
    if (endpoint.startsWith('by-')) return this.members[this.#turn++ % this.members.length]!;
    if (endpoint.startsWith('far')) return Object.assign(new SimulatedMember(0), { state: 'down', metrics: undefined });
    return this.m(Number(endpoint.slice(-1)));
  }

  async #connect({ endpoints = [], jwt }: Partial<ClientConfig>): Promise<Client> {
    const named = endpoints.map((endpoint) => this.#at(endpoint));
    const member = named.find(({ state }) => state !== 'down') ?? named[0]!;
    if (this.hasPassword && jwt !== 'token') {
      this.logins += 1;
      await this.#call(member, 'login', [{ deadline: Deadline.after(2000) }]).catch((error: ClientError) =>
        Promise.reject(error.wrap(error.message, 'construction')),
      );
    }
    const api = new Proxy(
      {},
      {
        get:
          (_, method: string) =>
          (...args: unknown[]) =>
            this.#call(endpoints[0] === 'by-request' ? this.#at('by-request') : member, method, args),
      },
    );
    return {
      kv: api,
      lease: api,
      cluster: api,
      maintenance: api,
      auth: api,
      watch: { watch: () => Readable.from([]), requestProgress: () => {} } as Client['watch'],
      authToken: () => 'token',
      close: () => {},
    } as Client;
  }

  async #call(member: SimulatedMember, method: string, args: unknown[]): Promise<object> {
    const request = args[0] as Request;
    const bounds = args.at(-1) as CallBounds;
    const isLocal =
      ['status', 'hashKV', 'defragment'].includes(method) || (method === 'memberList' && !request.linearizable);
    await wait(0, bounds);
    if (member.state === 'down') await wait(Infinity, bounds, 'connection refused');
    while (member.state === 'busy') await wait(500, bounds);
    if (member.isLearner && method !== 'status') throw rpcError('etcdserver: rpc not supported for learner');
    if (member.state !== 'up' && !isLocal)
      await wait(Infinity, bounds, member.state === 'cut off' ? 'it sees no leader' : undefined);
    const failure = await member.before[method]?.(request);
    if (failure instanceof Error) throw failure;
    const header = { cluster_id: member.clusterId, member_id: member.ID, revision: member.revision };
    const methods: Record<string, () => unknown> = {
      ...this.#maintenance(member, request, bounds),
      ...this.#membership(member, request),
      ...this.#leases(request),
    };
    const answer = { header, ...Object(await methods[method]?.()) };
    const loss = member.after[method]?.(request);
    if (loss instanceof Error) throw loss;
    return answer;
  }

  #maintenance(member: SimulatedMember, request: Request, bounds: CallBounds) {
    return {
      status: () => ({
        leader: member.state === 'cut off' ? 0n : this.leader,
        version: '3.5.37',
        raftTerm: 2n,
        raftIndex: 9000n,
        raftAppliedIndex: 9000n,
        dbSize: member.size,
        dbSizeInUse: 300n,
        dbSizeQuota: 1000n,
        isLearner: member.isLearner,
        errors: [],
        ...member.status,
      }),
      range: () => ({ count: 100n, kvs: [] }),
      hashKV: () => {
        if (request.revision > member.revision) throw rpcError('future revision');
        if (request.revision > 0n && request.revision <= member.compacted)
          throw rpcError('revision has been compacted');
        return { hash: member.hash, compact_revision: member.compacted };
      },
      compact: () => this.changes.push(`compact ${request.revision}${request.physical ? ' physically' : ''}`),
      defragment: () => {
        const { state } = member;
        this.changes.push(`defragment ${member.name}`);
        member.state = 'busy';
        this.maxBusy = Math.max(this.maxBusy, this.members.filter((each) => each.state === 'busy').length);
        setTimeout(() => Object.assign(member, { state, size: 300n }), this.defragMs);
        return wait(this.defragMs, bounds);
      },
      moveLeader: () => {
        this.leader = request.targetID;
        this.changes.push(`lead m${request.targetID}`);
      },
      alarm: () => {
        const { action, memberID, alarm } = request;
        if (action === 1) this.alarms = [...this.alarms, { memberID, alarm }];
        if (action === 2)
          this.alarms = this.alarms.filter((each) => each.memberID !== memberID || each.alarm !== alarm);
        if (action === 2 && !isLockAlarm(memberID)) this.changes.push(`disarm m${memberID}`);
        return { alarms: this.alarms };
      },
    };
  }

  #membership({ name }: SimulatedMember, { ID, peerURLs, isLearner }: Request) {
    return {
      memberList: () => this.directory(),
      memberAdd: () => {
        this.changes.push(`add ${isLearner ? 'learner' : 'voter'} ${peerURLs.join()}`);
        return { member: this.add({ peerURLs, isLearner }) };
      },
      memberPromote: () => {
        this.changes.push(`promote m${ID}`);
        this.m(Number(ID)).isLearner = false;
      },
      memberRemove: () => {
        this.changes.push(`remove m${ID} at ${name}`);
        this.members = this.members.filter((member) => member.ID !== ID);
      },
    };
  }

  #leases({ ID, TTL }: Request) {
    return {
      leaseGrant: () => {
        const full = this.members.find(({ size }) => size + 64n >= 1000n);
        if (full && this.alarms.length === 0) this.alarms = [{ memberID: full.ID, alarm: 1 }];
        if (this.alarms.some(({ alarm }) => alarm === 1)) throw rpcError('etcdserver: mvcc: database space exceeded');
        if (ID === LOCK_ID ? !this.leaseExpiry.hasPassed : this.leases.has(ID))
          throw rpcError('etcdserver: lease already exists');
        if (ID === LOCK_ID) [this.lockTtl, this.leaseExpiry] = [TTL, Deadline.after(Number(TTL) * 1000)];
        else this.leases.add(ID);
      },
      keepAliveOnce: () => {
        if (this.leaseExpiry.hasPassed) throw rpcError('etcdserver: requested lease not found');
        this.leaseExpiry = Deadline.after(15_000);
        return { TTL: this.lockTtl };
      },
      leaseLeases: () => ({
        leases: [...this.leases, ...(this.leaseExpiry.hasPassed ? [] : [LOCK_ID])].map((each) => ({ ID: each })),
      }),
      leaseRevoke: () => (ID === LOCK_ID ? (this.leaseExpiry = Deadline.after(0)) : this.leases.delete(ID)),
      leaseTimeToLive: () => ({ TTL: ID && !this.leaseExpiry.hasPassed ? 0n : -1n }),
    };
  }
}

async function wait(durationMs: number, { deadline = Deadline.never, signal }: CallBounds, cause?: string) {
  const leftMs = deadline.remainingMs();
  await sleep(Math.min(durationMs, leftMs, 1e8), signal);
  if (signal?.aborted) throw rpcError('context canceled', StatusCode.Canceled);
  if (durationMs > leftMs) throw timeout(cause);
}

/** Returns a hook that gives these results one per call, and undefined after that. */
export const inTurn =
  (...results: unknown[]) =>
  (): unknown =>
    results.shift();

export function errorLines(error: unknown): string[] {
  if (error instanceof OperationError) return [`${error.reason}: ${error.message}`, ...linesOf(error)];
  if (error instanceof ClientError) return [error.message, ...error.details.map(textOf)];
  return error instanceof Error ? [error.message, ...errorLines(error.cause).slice(1)] : [];
}
