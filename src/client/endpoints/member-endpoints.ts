/** Keeps a client's endpoints in sync with the member list. Loaded only if the client uses `syncEndpoints`. */
import { Deadline } from '../../base/index.ts';
import { cluster } from '../../protocol/wire/services/cluster.ts';
import type { Balancer } from './balancer.ts';
import type { Caller } from '../caller.ts';
import { readEndpoints } from './endpoints.ts';
import type { MakeNodes } from './node-maker.ts';
import type { Node } from './node.ts';

const REQUEST_TIMEOUT_MS = 5000;

/**
 * Adds the client URLs of voting members to the endpoints, and removes the URLs of former members. The configured
 * endpoints are always kept, because they may be the only endpoints that are reachable from here.
 */
export class MemberEndpoints {
  readonly #balancer: Balancer;
  readonly #caller: Caller;
  readonly #makeNodes: MakeNodes;
  readonly #configured: readonly Node[];
  /** The nodes added from the member list, by URL. */
  readonly #added = new Map<string, Node>();

  constructor(balancer: Balancer, caller: Caller, makeNodes: MakeNodes) {
    this.#balancer = balancer;
    this.#caller = caller;
    this.#makeNodes = makeNodes;
    this.#configured = [...balancer.nodes];
  }

  /** @throws GrpcError */
  async sync(): Promise<void> {
    const deadline = Deadline.after(REQUEST_TIMEOUT_MS);
    const { header, members } = await this.#caller.unary(cluster.memberList, { linearizable: true }, { deadline });
    // `etcd grpc-proxy` lists only itself as a member, and sends no cluster ID. Ignore that list.
    if (!header?.cluster_id) return;
    const urls = new Set(members.flatMap(({ isLearner, clientURLs }) => (isLearner ? [] : clientURLs)));
    for (const [url, node] of this.#added) {
      if (urls.has(url)) continue;
      this.#added.delete(url);
      this.#balancer.remove(node);
    }
    const unknown = [...urls].filter((url) => !this.#added.has(url));
    // A URL that cannot be used now is tried again at the next sync.
    await Promise.allSettled(unknown.map((url) => this.#add(url, header.cluster_id)));
  }

  async #add(url: string, clusterId: bigint): Promise<void> {
    const [node] = await this.#makeNodes(readEndpoints([url], false));
    if (node === undefined || this.#configured.some((known) => isSameAddress(known, node))) return;
    // If all configured endpoints use TLS, skip member URLs without TLS. The token and the password would otherwise be
    // sent in plaintext.
    if (!node.endpoint.secure && this.#configured.every(({ endpoint }) => endpoint.secure)) return;
    try {
      const options = { deadline: Deadline.after(REQUEST_TIMEOUT_MS), metadata: this.#caller.metadata() };
      const { header } = await node.link.unary(cluster.memberList, { linearizable: false }, options);
      // Check the cluster ID. From this machine, a member's URL such as 127.0.0.1:2379 may lead to a different cluster.
      if (header?.cluster_id !== clusterId || this.#balancer.isClosed) return;
    } finally {
      node.drop();
    }
    this.#added.set(url, node);
    this.#balancer.add(node);
  }
}

const isSameAddress = (a: Node, b: Node): boolean =>
  JSON.stringify(a.endpoint.address) === JSON.stringify(b.endpoint.address);
