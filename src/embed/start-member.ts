import type { LogEvent } from '../base/log-event.ts';
import type { ClientOptions, Cluster, ClusterMember, EmbeddedMember } from './api.ts';
import { type MemberOptions, StartError } from './options.ts';
import { loadEtcd3 } from './client/load-etcd3.ts';
import { launch } from './launch.ts';

/**
 * Starts a cluster with a single member. With a `dataDir`, it can be started again from there after `stop`; otherwise
 * `stop` deletes its data.
 * @throws StartError with the reason; all resources are released then
 */
export async function startMember({ name = 'default', ...options }: MemberOptions = {}): Promise<EmbeddedMember> {
  const openEtcd3 = await loadEtcd3();
  const cluster = await launch({ ...options, size: 1, names: [name] }, { openEtcd3, isSingleMember: true });
  const [member] = cluster.members;
  if (member === undefined) throw new StartError('the cluster has no member');
  return new LoneMember(cluster, member);
}

class LoneMember implements EmbeddedMember {
  readonly #cluster: Cluster;
  readonly #member: ClusterMember;

  constructor(cluster: Cluster, member: ClusterMember) {
    this.#cluster = cluster;
    this.#member = member;
  }

  get name(): string {
    return this.#member.name;
  }

  get id(): bigint {
    return this.#member.id;
  }

  get clientUrl(): string | undefined {
    return this.#member.clientUrl;
  }

  get isRunning(): boolean {
    return this.#member.isRunning;
  }

  get isPaused(): boolean {
    return this.#member.isPaused;
  }

  get isLeader(): boolean {
    return this.#member.isLeader;
  }

  get isLearner(): boolean {
    return this.#member.isLearner;
  }

  get endpoints(): readonly string[] {
    return this.#cluster.endpoints;
  }

  get tls(): EmbeddedMember['tls'] {
    return this.#cluster.tls;
  }

  get credentials(): EmbeddedMember['credentials'] {
    return this.#cluster.credentials;
  }

  get clock(): EmbeddedMember['clock'] {
    return this.#cluster.clock;
  }

  get connect(): EmbeddedMember['connect'] {
    return this.#cluster.connect;
  }

  client(options?: ClientOptions): ReturnType<EmbeddedMember['client']> {
    return this.#cluster.client(options);
  }

  recentLog(): readonly LogEvent[] {
    return this.#cluster.recentLog();
  }

  clear(): Promise<void> {
    return this.#cluster.clear();
  }

  dump(prefix?: string): Promise<Record<string, string>> {
    return this.#cluster.dump(prefix);
  }

  snapshot(): Promise<Uint8Array> {
    return this.#cluster.snapshot();
  }

  kill(): Promise<void> {
    return this.#member.kill();
  }

  restart(): Promise<void> {
    return this.#member.restart();
  }

  pause(): void {
    this.#member.pause();
  }

  resume(): void {
    this.#member.resume();
  }

  stop(): Promise<void> {
    return this.#cluster.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cluster.stop();
  }
}
