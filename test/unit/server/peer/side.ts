import { createServer, type Server } from 'node:http';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { systemClock } from '../../../../src/base/index.ts';
import type { PeerLink, PeerReceiver, PeerService } from '../../../../src/server/member/index.ts';
import { Metrics } from '../../../../src/server/metrics/index.ts';
import { HttpPeers } from '../../../../src/server/peer/index.ts';
import type { Message } from '../../../../src/server/raft/index.ts';
import { portOf } from '../../../support/servers/ports.ts';

/** The cluster id of the stateless test members. */
export const CLUSTER = 0xc1n;

/** A peer service that fails every call, for tests that expect no call. */
export const noService = new Proxy(Object.create(null), {
  get: (_, name) => () => Promise.reject(new Error(`nobody expected ${String(name)}`)),
}) as PeerService;

/** One test member on the network. It records the messages that it receives and its log events. */
export class Side {
  readonly received: Message[] = [];
  readonly images: string[] = [];
  readonly lost: bigint[] = [];
  wasRemoved = false;
  /** Members that were removed. */
  readonly strangers = new Set<bigint>();
  /** How long it takes to store an image. */
  storingMs = 0;
  /** The number of images that have begun to arrive, and have neither ended nor failed. */
  receiving = 0;
  readonly network: HttpPeers;
  readonly url: string;
  readonly link: PeerLink;
  readonly logged: string[] = [];
  readonly metrics: Metrics;

  private constructor(
    id: bigint,
    url: string,
    network: HttpPeers,
    logged: string[],
    service: PeerService,
    clusterId: bigint,
    metrics: Metrics,
  ) {
    this.metrics = metrics;
    this.network = network;
    this.url = url;
    this.logged = logged;
    const receiver: PeerReceiver = {
      message: (m) => void this.received.push(m),
      snapshot: async (m, image) => {
        const chunks: Uint8Array[] = [];
        this.receiving += 1;
        try {
          for await (const chunk of image) chunks.push(chunk);
        } finally {
          this.receiving -= 1;
        }
        await sleep(this.storingMs);
        this.images.push(Buffer.concat(chunks).toString());
        this.received.push(m);
      },
      unreachable: (lost) => void this.lost.push(lost),
      removed: () => {
        this.wasRemoved = true;
      },
      isRemoved: (other) => this.strangers.has(other),
      service,
    };
    this.link = network.join({ id, clusterId, peerUrls: [url] }, receiver);
  }

  static async start(
    id: bigint,
    service: PeerService = noService,
    clusterId = CLUSTER,
    version = '3.7.0',
    readTimeoutMs = 2_000,
  ): Promise<Side> {
    const logged: string[] = [];
    const log = ({ message: text, fields }: { message: string; fields: object }): void =>
      void logged.push(`${text} ${JSON.stringify(fields, (_, v: unknown) => (typeof v === 'bigint' ? String(v) : v))}`);
    const metrics = new Metrics();
    const network = new HttpPeers({ clock: systemClock, log, version, tls: () => undefined, readTimeoutMs, metrics });
    const server: Server = createServer((request, response) => void network.handle(request, response));
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => {
      network.close();
      server.closeAllConnections();
      server.close();
    });
    return new Side(id, `http://127.0.0.1:${portOf(server)}`, network, logged, service, clusterId, metrics);
  }
}
