import { message } from '../server/raft/index.ts';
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
   * Returns the leader when it has applied an entry of its own term. Before that, raft drops changes of the members, and
   * the request for one times out.
   */
  waitForChange(): Promise<ClusterNode> {
    const condition = (): ClusterNode | undefined => {
      const { current } = this;
      return current?.running?.header().raft_term === current?.running?.term ? current : undefined;
    };
    return this.#poller.waitFor(condition, FAILURE);
  }

  /**
   * On a virtual clock, tells the leader that this member answers its heartbeats. It would otherwise hear of a member that
   * has just started when the time moves on, and send it nothing before.
   */
  report(node: ClusterNode): void {
    // A leader that waits for this very member has no majority.
    const leader = this.current ?? this.#nodes.all.find(({ isLeader }) => isLeader);
    if (!this.#environment.clock.isVirtual || leader?.running === undefined || this.#isCut(node, leader)) return;
    const { term } = leader.running;
    const answer = message('MsgHeartbeatResp', { to: leader.id, from: node.id, term });
    this.#environment.network.at(leader.id)?.receiver.message(answer);
  }

  /** A leader that is paused or cut off from a majority considers itself the leader for a while, but can do nothing. */
  #hasQuorum(leader: ClusterNode): boolean {
    const voters = leader.running?.voterIds ?? [];
    const followers = this.#nodes.all.filter(
      (node) =>
        voters.includes(node.id) &&
        !node.isPaused &&
        // A term has one leader at most.
        node.running?.term === leader.running?.term &&
        (node === leader || !this.#isCut(node, leader)),
    );
    return !leader.isPaused && followers.length > voters.length / 2;
  }

  #isCut({ id }: ClusterNode, leader: ClusterNode): boolean {
    const { network } = this.#environment;
    return network.isCut(id, leader.id) || network.isCut(leader.id, id);
  }
}
