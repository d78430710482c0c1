import { isError } from '../base/index.ts';
import type { MemberName } from './api.ts';
import type { ClusterEnvironment } from './cluster-environment.ts';
import type { Leaders } from './leaders.ts';
import type { Beginning } from './member-process.ts';
import type { ClusterNode } from './node.ts';
import type { NodeList } from './node-list.ts';
import type { ClusterPoller } from './cluster-poller.ts';
import type { RootRequests } from './root-requests.ts';
import { isName, NAME_RULE } from './settings.ts';
import { hasReason } from '../client/index.ts';

export interface ChangeParts {
  readonly nodes: NodeList;
  readonly environment: ClusterEnvironment;
  readonly leaders: Leaders;
  readonly requests: RootRequests;
  readonly poller: ClusterPoller;
}

/** Adds, promotes and removes members, and moves leadership. Each call resolves when the change is complete. */
export class MemberChanges {
  readonly #parts: ChangeParts;
  /**
   * New members that are still starting. They are not in the cluster's list of members yet, but must be stopped if the
   * cluster stops.
   */
  readonly joining = new Set<ClusterNode>();

  constructor(parts: ChangeParts) {
    this.#parts = parts;
  }

  async moveLeader(to: MemberName): Promise<void> {
    const { nodes, leaders, requests, poller } = this.#parts;
    const target = nodes.find(to);
    const leader = await leaders.wait();
    if (leader === target) return;
    leaders.report(target);
    let failure: Error | undefined;
    // Not awaited, because the old leader responds only after its next heartbeat, which never comes on a stopped
    // virtual clock.
    requests
      .begin(leader, ({ maintenance }, caller) => maintenance.moveLeader({ targetID: target.id }, caller))
      .catch((error: Error) => (failure = error));
    const condition = (): true | undefined => {
      if (failure !== undefined) throw failure;
      return target.isLeader || undefined;
    };
    await poller.waitFor(condition, `member ${target.name} did not become leader`);
  }

  async add(name: string | undefined, isLearner: boolean): Promise<ClusterNode> {
    const { nodes, environment, leaders, requests } = this.#parts;
    if (name !== undefined && !isName(name)) throw new RangeError(`${NAME_RULE}, not ${JSON.stringify(name)}`);
    if (name !== undefined && nodes.all.some((node) => node.name === name)) {
      throw new RangeError(`a member named ${name} already exists`);
    }
    const others = new Map(nodes.all.map((node) => [node.name, [node.peerUrl]]));
    const join = (self: { readonly name: string; readonly peerUrl: string }): Beginning => ({
      initialCluster: new Map([...others, [self.name, [self.peerUrl]]]),
      initialClusterState: 'existing',
    });
    const node = environment.newNode(name, join, new Set(others.keys()));
    this.joining.add(node);
    try {
      const leader = await leaders.waitForChange();
      const { member } = await requests.ask(leader, ({ cluster }, caller) =>
        cluster.add({ peerURLs: [node.peerUrl], isLearner }, caller),
      );
      await this.#heardOf(node, member?.ID ?? 0n, leader);
      await node.start();
      nodes.add(node);
    } finally {
      this.joining.delete(node);
    }
    await this.#known(node);
    return node;
  }

  async promote(learner: MemberName): Promise<void> {
    const { nodes, leaders, requests, poller } = this.#parts;
    const node = nodes.find(learner);
    const promoted = async (): Promise<true | undefined> => {
      const leader = await leaders.waitForChange();
      leaders.report(node);
      try {
        await requests.ask(leader, ({ cluster }, caller) => cluster.promote({ ID: node.id }, caller));
        return true;
      } catch (error) {
        if (isBehind(error)) return undefined;
        throw error;
      }
    };
    await poller.waitFor(promoted, `learner ${node.name} did not catch up`);
    // The learner refuses requests until it has applied its own promotion.
    const isVoter = (): true | undefined => !nodes.find(learner).isLearner || undefined;
    await poller.waitFor(isVoter, `member ${node.name} did not learn of its promotion`);
  }

  async remove(member: MemberName): Promise<void> {
    const { nodes, leaders, requests } = this.#parts;
    const node = nodes.find(member);
    const leader = await leaders.waitForChange();
    await requests.ask(leader, ({ cluster }, caller) => cluster.remove({ ID: node.id }, caller));
    await node.discard();
    nodes.remove(node);
  }

  /**
   * A new member may fetch the member list from any other member, so all members must know about it before it starts.
   */
  async #heardOf(node: ClusterNode, newId: bigint, leader: ClusterNode): Promise<void> {
    const { nodes, environment, poller } = this.#parts;
    const isKnown = (): true | undefined =>
      nodes.all.every(
        ({ id, running, isPaused }) =>
          running === undefined || isPaused || environment.network.isCut(leader.id, id) || running.knows(newId),
      ) || undefined;
    await poller.waitFor(isKnown, `not all members learned of the new member ${node.name}`);
  }

  /**
   * Waits until the new member has published its name. Until then, etcd treats it as unstarted and refuses membership
   * changes.
   */
  async #known(node: ClusterNode): Promise<void> {
    const { leaders, poller } = this.#parts;
    let isKnown = false;
    let failure: Error | undefined;
    node.running?.whenReady.then(
      () => (isKnown = true),
      (error: Error) => (failure = error),
    );
    const condition = (): true | undefined => {
      if (failure !== undefined) throw failure;
      if (!isKnown) leaders.report(node);
      return isKnown || undefined;
    };
    await poller.waitFor(condition, `member ${node.name} did not become part of the cluster`);
  }
}

const isBehind = (error: unknown): boolean => isError(error) && hasReason(error.message, 'learner-behind');
