import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdCluster } from '../../../support/servers/etcd-server.ts';
import type { FaultyProxy } from './faulty-proxy.ts';

const PATIENCE_MS = 60_000;

/** The servers, and the route by which commands reach them. The test's own requests go directly to the members. */
export class Scene {
  readonly cluster: EtcdCluster;
  readonly proxy: FaultyProxy | undefined;

  constructor(cluster: EtcdCluster, proxy?: FaultyProxy) {
    this.cluster = cluster;
    this.proxy = proxy;
  }

  /** The endpoints for commands. */
  get endpoints(): readonly string[] {
    if (this.proxy !== undefined) return [this.proxy.endpoint];
    const scheme = this.cluster.credentials === undefined ? 'http' : 'https';
    return this.cluster.endpoints.map((endpoint) => `${scheme}://${endpoint}`);
  }

  /** Flags that every command takes. */
  flags(endpoints: readonly string[] = this.endpoints): string[] {
    const { credentials } = this.cluster;
    return ['--endpoints', endpoints.join(), ...(credentials ? ['--cacert', credentials.caFile] : [])];
  }

  /** Calls a member, and retries until the member and the cluster are available again. */
  async call<Answer extends object = object>(path: string, body: object, member = 0): Promise<Answer> {
    for (const start = Date.now(); ; await sleep(50)) {
      try {
        return await this.cluster.gateways[member]!.call<Answer>(path, body);
      } catch (error) {
        if (Date.now() - start > PATIENCE_MS) throw error;
      }
    }
  }

  async put(key: string, value: string): Promise<void> {
    await this.call('kv/put', { key: btoa(key), value: btoa(value) });
  }

  /** The oldest key that begins with `prefix`. */
  async oldest(prefix: string): Promise<Stored | undefined> {
    const { kvs = [] } = await this.call<{ kvs?: Stored[] }>('kv/range', {
      key: btoa(prefix),
      range_end: btoa(prefix.slice(0, -1) + String.fromCodePoint((prefix.codePointAt(prefix.length - 1) ?? 0) + 1)),
      sort_target: 'CREATE',
      limit: 1,
    });
    return kvs[0];
  }

  /** Index of the leader among the members. */
  async leader(): Promise<number> {
    for (;;) {
      for (const index of this.cluster.members.keys()) {
        const status = { header: { member_id: '' }, leader: '', ...(await this.call('maintenance/status', {}, index)) };
        if (status.header.member_id === status.leader) return index;
      }
    }
  }

  async stop(): Promise<void> {
    this.proxy?.stop();
    await this.cluster.stop();
  }
}

/** A key-value pair in the format of the JSON gateway. */
export interface Stored {
  readonly key: string;
  readonly value?: string;
  readonly create_revision: string;
  readonly lease?: string;
}
