import type { Caller, Member } from '../server/member/index.ts';
import { holdingProcess } from './hold-process.ts';
import type { Leaders } from './leaders.ts';
import type { ClusterNode } from './node.ts';
import type { ClusterPoller } from './cluster-poller.ts';
import type { RootCredentials } from './api.ts';
import { rootCaller } from './root-user.ts';

/** Sends the cluster object's own requests, such as those of `clear` or `addMember`, to members as the root user. */
export class RootRequests {
  /** The root user's name and password. Undefined if authentication is disabled. */
  credentials: RootCredentials | undefined;
  readonly #leaders: Leaders;
  readonly #poller: ClusterPoller;

  constructor(leaders: Leaders, poller: ClusterPoller) {
    this.#leaders = leaders;
    this.#poller = poller;
  }

  ask<Result>(node: ClusterNode, call: (member: Member, caller: Caller) => Promise<Result>): Promise<Result> {
    return holdingProcess(this.#poller.unlessStopped(this.begin(node, call)));
  }

  /** Sends a request to a member. Unlike `ask`, it does not keep the process alive while it waits for the response. */
  async begin<Result>(node: ClusterNode, call: (member: Member, caller: Caller) => Promise<Result>): Promise<Result> {
    const { running } = node;
    if (running === undefined) throw new Error(`member ${node.name} is not running`);
    return call(running, await rootCaller(running, this.credentials));
  }

  /**
   * Sends an idempotent request to the leader. If the leader changes meanwhile, sends the request again to the new
   * leader.
   */
  askLeader<Result extends object>(call: (member: Member, caller: Caller) => Promise<Result>): Promise<Result> {
    const attempt = async (): Promise<Result | undefined> => {
      const leader = this.#leaders.current;
      if (leader === undefined) return undefined;
      try {
        return await this.ask(leader, call);
      } catch (error) {
        if (leader !== this.#leaders.current) return undefined;
        throw error;
      }
    };
    return this.#poller.waitFor(attempt, 'no leader answered');
  }
}
