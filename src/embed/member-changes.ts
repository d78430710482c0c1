import { isError, oneAtATime } from '../base/index.ts';
import { etcdErrors } from '../protocol/wire/etcd-error.ts';
import type { Member } from '../server/member/index.ts';
import type { MemberName } from './api.ts';
import type { ClusterEnvironment } from './cluster-environment.ts';
import type { Leaders } from './leaders.ts';
import type { Beginning } from './member-process.ts';
import type { ClusterNode } from './node.ts';
import type { NodeList } from './node-list.ts';
import { StartError } from './options.ts';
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
   * Raft drops a change of members while another change or a leadership transfer is under way. A change that has to
   * wait for its member takes a turn for each attempt, so that it does not hold up the other changes.
   */
  readonly #inTurn = oneAtATime();

  constructor(parts: ChangeParts) {
    this.#parts = parts;
  }

  async moveLeader(to: MemberName): Promise<void> {
    const failure = `member ${nameOf(to)} is paused, and did not resume`;
    await this.#parts.poller.waitFor(() => this.#inTurn(() => this.#tryMove(to)), failure);
  }

  add(name: string | undefined, isLearner: boolean): Promise<ClusterNode> {
    return this.#inTurn(() => this.#add(name, isLearner));
  }

  async promote(learner: MemberName): Promise<void> {
    const failure = `learner ${nameOf(learner)} did not catch up`;
    await this.#parts.poller.waitFor(() => this.#inTurn(() => this.#tryPromote(learner)), failure);
  }

  remove(member: MemberName): Promise<void> {
    return this.#inTurn(() => this.#remove(member));
  }

  async #tryMove(to: MemberName): Promise<true | undefined> {
    const { nodes, leaders, requests } = this.#parts;
    const target = nodes.find(to);
    if (!target.isRunning) throw new StartError(`member ${target.name} is not running`);
    // A transfer to a member that cannot answer would block all writes for an election timeout.
    if (target.isPaused) return undefined;
    const leader = await leaders.wait();
    if (leader !== target)
      await requests.ask(leader, ({ maintenance }, caller) => maintenance.moveLeader({ targetID: target.id }, caller));
    return true;
  }

  async #add(name: string | undefined, isLearner: boolean): Promise<ClusterNode> {
    const { nodes, environment, leaders, requests, poller } = this.#parts;
    if (name !== undefined && !isName(name)) throw new RangeError(`${NAME_RULE}, not ${JSON.stringify(name)}`);
    if (name !== undefined && nodes.all.some((node) => node.name === name)) {
      throw new RangeError(`a member named ${name} already exists`);
    }
    const others = new Map(nodes.all.filter((node) => !node.isRemoved).map((node) => [node.name, [node.peerUrl]]));
    const join = (self: { readonly name: string; readonly peerUrl: string }): Beginning => ({
      initialCluster: new Map([...others, [self.name, [self.peerUrl]]]),
      initialClusterState: 'existing',
    });
    const node = environment.newNode(name, join, new Set(nodes.all.map((other) => other.name)));
    const leader = await leaders.waitForChange();
    const { member } = await requests.ask(leader, ({ cluster }, caller) =>
      cluster.add({ peerURLs: [node.peerUrl], isLearner }, caller),
    );
    // A new member may fetch the member list from any other member, so all members must know about it before it starts.
    await this.#untilAll(leader, (other) => other.knows(member?.ID ?? 0n), `the new member ${node.name}`);
    const started = node.start().then(() => nodes.add(node));
    await poller.unlessStuck(started, `member ${node.name} got no answer from the other members`);
    await this.#known(node);
    return node;
  }

  async #tryPromote(learner: MemberName): Promise<true | undefined> {
    const { nodes, leaders, requests, poller } = this.#parts;
    const node = nodes.find(learner);
    const leader = await leaders.waitForChange();
    try {
      await requests.ask(leader, ({ cluster }, caller) => cluster.promote({ ID: node.id }, caller));
    } catch (error) {
      if (isBehind(error)) return undefined;
      throw error;
    }
    // The learner refuses requests until it has applied its own promotion.
    const isVoter = (): true | undefined => !nodes.find(learner).isLearner || undefined;
    return poller.waitFor(isVoter, `member ${node.name} did not learn of its promotion`);
  }

  async #remove(member: MemberName): Promise<void> {
    const { nodes, environment, leaders, requests, poller } = this.#parts;
    const node = nodes.find(member);
    const leader = await leaders.waitForChange();
    await requests.ask(leader, ({ cluster }, caller) => cluster.remove({ ID: node.id }, caller));
    const discarded = node.discard().then(() => nodes.remove(node));
    const change = `the removal of member ${node.name}`;
    await poller.unlessStuck(discarded, `not all members learned of ${change}`);
    // If the leader were killed now, members that still count the removed member might never have a quorum. With network
    // faults, it is up to the test when they learn of the removal.
    if (!environment.network.faults.areActive) await this.#untilAll(leader, (other) => !other.knows(node.id), change);
    // Until the election, the members forward writes to the removed leader, so the caller's next write would time out.
    if (node === leader && !environment.clock.isVirtual) await leaders.waitForElection();
  }

  /** Waits until each member that can hear from the leader has applied a change. */
  async #untilAll(leader: ClusterNode, hasApplied: (member: Member) => boolean, change: string): Promise<void> {
    const { nodes, environment, poller } = this.#parts;
    const isKnown = (): true | undefined =>
      nodes.all.every(
        ({ id, running, isPaused }) =>
          running === undefined || isPaused || environment.network.isCut(leader.id, id) || hasApplied(running),
      ) || undefined;
    await poller.waitFor(isKnown, `not all members learned of ${change}`);
  }

  /**
   * Waits until the new member has published its name. Until then, etcd treats it as unstarted and refuses membership
   * changes.
   */
  async #known(node: ClusterNode): Promise<void> {
    const { poller } = this.#parts;
    const condition = (): true | undefined => {
      if (node.running === undefined) throw etcdErrors.stopped();
      return node.running.isPublished || undefined;
    };
    await poller.waitFor(condition, `member ${node.name} did not become part of the cluster`);
  }
}

const nameOf = (member: MemberName): string => (typeof member === 'string' ? member : member.name);

const isBehind = (error: unknown): boolean => isError(error) && hasReason(error.message, 'learner-behind');
