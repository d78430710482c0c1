import type { ClusterEnvironment } from './cluster-environment.ts';
import type { ClusterNode } from './node.ts';
import type { NodeList } from './node-list.ts';
import type { ClusterPoller } from './cluster-poller.ts';

const FAILURE = 'no member became leader';

/** Finds the leader of a cluster, and waits for it. */
export class Leaders {
  readonly #nodes: NodeList;
  readonly #environment: ClusterEnvironment;
  readonly #poller: ClusterPoller;

  constructor(nodes: NodeList, environment: ClusterEnvironment, poller: ClusterPoller) {
    this.#nodes = nodes;
    this.#environment = environment;
    this.#poller = poller;
  }

  get current(): ClusterNode | undefined {
    return this.#nodes.all.find((node) => node.isLeader && this.#hasQuorum(node));
  }

  /** @throws StartError after `timeoutMs` */
  wait(timeoutMs?: number): Promise<ClusterNode> {
    return this.#poller.waitFor(() => this.current, FAILURE, timeoutMs);
  }

  /**
   * Waits for a leader that has applied an entry of its own term. Until then, Raft drops membership changes, and the
   * request times out.
   */
  waitForChange(): Promise<ClusterNode> {
    const condition = (): ClusterNode | undefined => {
      const { current } = this;
      return current?.running?.header().raft_term === current?.running?.term ? current : undefined;
    };
    return this.#poller.waitFor(condition, FAILURE);
  }

  /** Waits for a leader as long as the members can elect one. Gives up silently after the default timeout. */
  async waitForElection(): Promise<void> {
    const isOver = (): true | undefined => this.current !== undefined || !this.#canElect || undefined;
    await this.#poller.waitFor(isOver, FAILURE).catch(() => undefined);
  }

  /** Whether a voter is awake and reaches a majority that is awake. */
  get #canElect(): boolean {
    const awake = this.#nodes.all.filter(({ isRunning, isPaused }) => isRunning && !isPaused);
    return awake.some((candidate) => {
      const voters = candidate.running?.voterIds ?? [];
      const reached = awake.filter(
        (node) => voters.includes(node.id) && (node === candidate || !this.#isCut(node, candidate)),
      );
      return reached.includes(candidate) && reached.length > voters.length / 2;
    });
  }

  /** A leader that is paused or cut off from a majority considers itself the leader for a while, but can do nothing. */
  #hasQuorum(leader: ClusterNode): boolean {
    const voters = leader.running?.voterIds ?? [];
    const followers = this.#nodes.all.filter(
      (node) =>
        voters.includes(node.id) &&
        !node.isPaused &&
        // Each term has at most one leader, so a member in the same term follows this leader.
        node.running?.term === leader.running?.term &&
        (node === leader || !this.#isCut(node, leader)),
    );
    // A leader that has been removed keeps running for a moment, but accepts no proposals.
    return !leader.isPaused && voters.includes(leader.id) && followers.length > voters.length / 2;
  }

  #isCut({ id }: ClusterNode, leader: ClusterNode): boolean {
    const { network } = this.#environment;
    return network.isCut(id, leader.id) || network.isCut(leader.id, id);
  }
}
