import type { Etcd3 } from 'etcd3';
import { type LogEvent, messageOf } from '../base/index.ts';
import type { List } from '../base/collections/list.ts';
import { openEtcd } from '../library/open.ts';
import type { Address } from '../protocol/grpc/index.ts';
import type { Login } from '../library/index.ts';
import type {
  ClientOptions,
  ClientTls,
  Cluster,
  ClusterConnect,
  ClusterConnectOptions,
  ClusterMember,
  MemberName,
  RootCredentials,
} from './api.ts';
import type { Access } from './client/open-etcd3.ts';
import type { ClientFaults } from './client-faults.ts';
import { NamedNetwork } from './cluster-network.ts';
import { ClusterReset } from './cluster-reset.ts';
import { deleteAllKeys, type KeyAndValue, putKeys, readKeys, readSnapshot } from './data/key-space.ts';
import { holdingProcess } from './hold-process.ts';
import { Leaders } from './leaders.ts';
import { MemberChanges } from './member-changes.ts';
import type { ClusterNode } from './node.ts';
import { NodeList } from './node-list.ts';
import { ClusterPoller } from './cluster-poller.ts';
import { StartError } from './options.ts';
import { RootRequests } from './root-requests.ts';
import { AS_ROOT, enableAuth, restoreAuth } from './root-user.ts';
import type { ClusterEnvironment } from './cluster-environment.ts';

export type OpenEtcd3 = (access: Access, options: Omit<ClientOptions, 'member'>) => Etcd3;

/** The objects that `launch` creates and passes to a new cluster. */
export interface ClusterParts {
  readonly environment: ClusterEnvironment;
  readonly nodes: ClusterNode[];
  readonly tls: ClientTls | undefined;
  readonly openEtcd3: OpenEtcd3;
  readonly firstKeys: List<KeyAndValue>;
}

export class EmbeddedCluster implements Cluster {
  readonly tls: ClientTls | undefined;
  readonly network: NamedNetwork;
  readonly #environment: ClusterEnvironment;
  readonly #openEtcd3: OpenEtcd3;
  readonly #firstKeys: List<KeyAndValue>;
  readonly #nodes: NodeList;
  readonly #poller: ClusterPoller;
  readonly #leaders: Leaders;
  readonly #requests: RootRequests;
  readonly #changes: MemberChanges;
  readonly #reset: ClusterReset;
  readonly #opened = new Set<Etcd3>();
  readonly #ended = new AbortController();
  #stopped: Promise<void> | undefined;

  constructor({ environment, nodes: created, tls, openEtcd3, firstKeys }: ClusterParts) {
    this.#environment = environment;
    this.tls = tls;
    this.#openEtcd3 = openEtcd3;
    this.#firstKeys = firstKeys;
    const nodes = new NodeList(created);
    const poller = new ClusterPoller(environment);
    const leaders = new Leaders(nodes, environment, poller);
    const requests = new RootRequests(leaders, poller);
    this.#nodes = nodes;
    this.#poller = poller;
    this.#leaders = leaders;
    this.#requests = requests;
    const parts = { nodes, environment, leaders, requests, poller };
    this.#changes = new MemberChanges(parts);
    this.#reset = new ClusterReset(parts, firstKeys);
    this.network = new NamedNetwork(
      environment.network,
      (member) => nodes.find(member).id,
      () => environment.contactPeers(),
    );
  }

  get members(): readonly ClusterNode[] {
    return this.#nodes.all;
  }

  get credentials(): RootCredentials | undefined {
    return this.#requests.credentials;
  }

  get clients(): ClientFaults {
    return this.#environment.clientFaults;
  }

  get clock(): ClusterEnvironment['clock'] {
    return this.#environment.clock;
  }

  get endpoints(): readonly string[] {
    return endpointsOf(this.members);
  }

  get leader(): ClusterNode | undefined {
    return this.#leaders.current;
  }

  readonly connect: ClusterConnect = async <Value>({
    member,
    ...options
  }: ClusterConnectOptions<unknown, Login> = {}) => {
    const nodes = member === undefined ? this.members : [this.#nodes.find(member)];
    const { tls, credentials } = this;
    // An explicit `user: undefined` connects without a login, so that tests can check the permissions of an anonymous
    // client.
    const login = credentials && !options.token && !('user' in options) && { user: credentials };
    const urls = endpointsOf(nodes);
    const closeOn = this.#ended.signal;
    if (urls.length > 0)
      return openEtcd<Value>({ ...options, ...login, endpoints: urls, ...(tls && { tls }) }, { closeOn });
    // The members have no listeners, so these URLs are placeholders whose port number identifies the member.
    const endpoints = nodes.map((_, at) => `http://in-process.invalid:${at + 1}`);
    const connect = (address: Address) => nodes[address.kind === 'tcp' ? address.port - 1 : 0]?.openConnection();
    return openEtcd<Value>({ ...options, ...login, endpoints }, { closeOn, connect });
  };

  client({ member, ...options }: ClientOptions = {}): Etcd3 {
    const nodes = (): readonly ClusterNode[] => (member === undefined ? this.members : [this.#nodes.find(member)]);
    const access: Access = {
      // Connect over TCP only if the caller passed `grpcOptions`, which only grpc-js understands. Otherwise use
      // in-process channels, which need no timers and therefore also work in tests with fake timers.
      endpoints: options.grpcOptions === undefined ? [] : endpointsOf(nodes()),
      tls: this.tls,
      login: this.credentials,
      channels: () => nodes().flatMap(({ channel }) => channel ?? []),
      closed: (client) => this.#opened.delete(client),
    };
    const client = this.#openEtcd3(access, options);
    this.#opened.add(client);
    return client;
  }

  member(name: string): ClusterMember {
    return this.#nodes.find(name);
  }

  waitForLeader({ timeoutMs }: { readonly timeoutMs?: number } = {}): Promise<ClusterNode> {
    return this.#leaders.wait(timeoutMs);
  }

  moveLeader(to: MemberName): Promise<void> {
    return this.#changes.moveLeader(to);
  }

  addMember(options: { readonly name?: string } = {}): Promise<ClusterMember> {
    return this.#changes.add(options.name, false);
  }

  addLearner(options: { readonly name?: string } = {}): Promise<ClusterMember> {
    return this.#changes.add(options.name, true);
  }

  promote(learner: MemberName): Promise<void> {
    return this.#changes.promote(learner);
  }

  removeMember(member: MemberName): Promise<void> {
    return this.#changes.remove(member);
  }

  async clear(): Promise<void> {
    await this.#requests.askLeader(async (member, caller) => [await deleteAllKeys(member, caller)]);
  }

  dump(prefix = ''): Promise<Record<string, string>> {
    return this.#requests.askLeader((member, caller) => readKeys(member, prefix, caller));
  }

  snapshot(): Promise<Uint8Array> {
    return this.#requests.askLeader(readSnapshot);
  }

  /** Turns off the authentication that an earlier start has left in the data. */
  async disableAuth(): Promise<void> {
    await this.#requests.askLeader(async (member) => [await restoreAuth(member, undefined)], AS_ROOT);
  }

  /** The last step of the start: enables authentication if there is a password, and writes the initial data. */
  async populate(rootPassword: string | undefined, signal?: AbortSignal): Promise<void> {
    const requests = this.#requests;
    if (rootPassword !== undefined)
      requests.credentials = await requests.askLeader((member) => enableAuth(member, rootPassword));
    if (this.#firstKeys.length > 0)
      await requests.askLeader(async (member, caller) => [await putKeys(member, this.#firstKeys, caller, signal)]);
  }

  /**
   * Removes all faults, restarts stopped members, and resets the keys to the initial data of the cluster.
   * @throws StartError with the cause
   */
  async renew(): Promise<void> {
    this.network.heal();
    this.clients.heal();
    try {
      await this.#reset.run();
    } catch (cause) {
      throw new StartError(`cannot reset the cluster for the next test: ${messageOf(cause)}`, { cause });
    }
  }

  /** The latest log events as text. If there are warnings or errors, only those are included. */
  get latestLog(): string {
    return this.#environment.log.asCause().message;
  }

  recentLog(): readonly LogEvent[] {
    return this.#environment.log.events();
  }

  stop(): Promise<void> {
    this.#stopped ??= holdingProcess(this.#stop());
    return this.#stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    this.#poller.end();
    this.#ended.abort();
    for (const client of this.#opened) client.close();
    await this.#environment.close();
  }
}

const endpointsOf = (nodes: readonly ClusterNode[]): string[] => nodes.flatMap(({ clientUrl }) => clientUrl ?? []);
