/** Runs scenarios on the in-process server or on each real etcd release, depending on the vitest project. */
import { afterAll, afterEach, beforeAll, describe } from 'vitest';
import { type ClientConfig, openClient } from '../../../../src/client/index.ts';
import { Channel } from '../../../../src/protocol/grpc/index.ts';
import { findReleases, SERIES, type Series } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import type { Backend, ClusterSpec, CommonCluster } from './cluster.ts';
import { embeddedBackend } from './embedded.ts';
import { Kit } from './kit.ts';
import { realBackend } from './real.ts';

export interface ClientOptions {
  /** The indexes of the members that the client may use. Default: the first member. */
  readonly members?: readonly number[];
  readonly user?: { readonly name: string; readonly password: string };
}

/** The context of a scenario: a backend, a cluster running on it, and the clients of that cluster. */
export class Scene {
  readonly backend: Backend;
  #cluster: CommonCluster | undefined;
  readonly #kits: Kit[] = [];
  readonly #channels: Channel[] = [];

  constructor(backend: Backend) {
    this.backend = backend;
  }

  /** Whether the server is, or emulates, this release or a newer one. */
  since(series: Series): boolean {
    return SERIES.indexOf(this.backend.series) >= SERIES.indexOf(series);
  }

  async start(spec: ClusterSpec = {}): Promise<CommonCluster> {
    this.#cluster = await this.backend.start(spec);
    return this.#cluster;
  }

  get cluster(): CommonCluster {
    if (!this.#cluster) throw new Error('no cluster has been started');
    return this.#cluster;
  }

  /** A client that is closed after the test. */
  async client({ members = [0], user }: ClientOptions = {}): Promise<Kit> {
    const config: ClientConfig = {
      endpoints: members.map((index) => this.cluster.endpoints[index]!),
      dialTimeoutMs: 60_000,
      keepAliveTimeMs: 0,
      keepAliveTimeoutMs: 0,
      maxRequestBytes: 16 * 1024 * 1024,
      maxReceiveBytes: 0,
      ...(user && { user }),
    };
    const kit = new Kit(await openClient(config, { random: () => 0 }));
    this.#kits.push(kit);
    return kit;
  }

  /**
   * A raw gRPC channel to a member, without retries or tokens, that exposes streams directly. Closed after the test.
   */
  channel(member = 0): Channel {
    const [host = '', port = ''] = this.cluster.endpoints[member]!.split(':');
    const channel = new Channel({ kind: 'tcp', host, port: Number(port) });
    this.#channels.push(channel);
    return channel;
  }

  async closeClients(): Promise<void> {
    for (const channel of this.#channels.splice(0)) channel.close();
    await Promise.all(this.#kits.splice(0).map((kit) => kit.close()));
  }

  async stop(): Promise<void> {
    await this.closeClients();
    await this.#cluster?.stop();
    this.#cluster = undefined;
  }
}

/** Defines scenarios that share a cluster. Each must use its own keys, and count revisions from its own start. */
export function describeTogether(name: string, spec: ClusterSpec, body: (scene: Scene) => void): void {
  onEveryBackend(name, (scene) => {
    beforeAll(async () => void (await scene.start(spec)));
    afterEach(() => scene.closeClients());
    afterAll(() => scene.stop());
    body(scene);
  });
}

/** Scenarios that each start a cluster of their own with `scene.start`. */
export function describeAlone(name: string, body: (scene: Scene) => void): void {
  onEveryBackend(name, (scene) => {
    afterEach(() => scene.stop());
    body(scene);
  });
}

function onEveryBackend(name: string, body: (scene: Scene) => void): void {
  if (process.env.SCENARIO_SERVERS === 'real')
    describeReleases(findReleases(), `${name} on etcd`, (release) => body(new Scene(realBackend(release))));
  else describe(`${name} on ${embeddedBackend.name}`, () => body(new Scene(embeddedBackend)));
}
