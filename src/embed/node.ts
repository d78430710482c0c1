import { nextTurn, oneAtATime } from '../base/index.ts';
import type { Channel } from '../protocol/grpc/index.ts';
import type { Member } from '../server/member/index.ts';
import type { ClusterMember } from './api.ts';
import { type Beginning, MemberProcess, type ProcessSetup } from './member-process.ts';
import { holdingProcess } from './hold-process.ts';
import { StartError } from './options.ts';

/** A member of an embedded cluster. The same object represents the member across restarts. */
export class ClusterNode implements ClusterMember {
  readonly name: string;
  readonly #setup: ProcessSetup;
  readonly #beginning: () => Beginning;
  #process: MemberProcess | undefined;
  #id = 0n;
  #clientUrl: string | undefined;
  /** The port from the first start, which is reused after a restart. */
  #port: number | undefined;
  /** Runs start, stop, kill and restart one after the other. */
  readonly #queue = oneAtATime();
  /** If set, the member must not start again, and this is the error message. */
  #startRefusal: string | undefined;
  #runs = 0;
  #isRemoved = false;

  /** @param beginning returns the cluster to create or join on the first start */
  constructor(setup: ProcessSetup, beginning: () => Beginning) {
    this.name = setup.name;
    this.#setup = setup;
    this.#beginning = beginning;
  }

  get id(): bigint {
    return this.#id;
  }

  get clientUrl(): string | undefined {
    return this.#clientUrl;
  }

  get peerUrl(): string {
    return this.#setup.peerUrl;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  get isPaused(): boolean {
    return this.#process?.isPaused ?? false;
  }

  get isLeader(): boolean {
    return this.#process !== undefined && this.#process.member.leaderId === this.#id;
  }

  get isLearner(): boolean {
    return this.#process?.member.isLearner() ?? false;
  }

  /** Whether the member has learned that it was removed from the cluster. */
  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** The running member, to which the cluster object sends its own requests. Undefined while the member is stopped. */
  get running(): Member | undefined {
    return this.#process?.member;
  }

  /** Breaks the connections of all clients. */
  disconnect(): void {
    this.#process?.served.disconnect();
  }

  /** Opens a connection within this process. @throws Error if the member is not running */
  openConnection(): ReturnType<MemberProcess['served']['connect']> {
    if (this.#process === undefined) throw Object.assign(new Error('connection refused'), { code: 'ECONNREFUSED' });
    return this.#process.served.connect();
  }

  get channel(): Channel | undefined {
    return this.#process?.channel;
  }

  /** First step of a start: opens the listener. */
  async listen(): Promise<MemberProcess> {
    const { listen } = this.#setup;
    const process = await MemberProcess.listen({
      ...this.#setup,
      ...(listen && this.#port !== undefined && { listen: { ...listen, port: this.#port } }),
    });
    this.#clientUrl = process.clientUrl;
    this.#port = process.port;
    return process;
  }

  /** Second step of a start: starts the member. */
  async begin(process: MemberProcess): Promise<void> {
    try {
      await process.begin(this.#beginning(), this.#runs++, () => this.#exit());
    } catch (error) {
      await process.kill();
      throw error;
    }
    this.#id = process.member.id;
    this.#process = process;
  }

  /** @throws StartError if the cluster was stopped or the member removed */
  start(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#startRefusal !== undefined) throw new StartError(this.#startRefusal);
      if (this.#process !== undefined) return;
      await this.begin(await this.listen());
      const { network, clock, contactPeers } = this.#setup;
      network.reportRemoval(this.#id);
      contactPeers();
      if (clock.isVirtual) await clock.catchUp();
    });
  }

  stop(): Promise<void> {
    return this.#inTurn(() => this.#finish((process) => process.stop()));
  }

  kill(): Promise<void> {
    // Kill immediately, without waiting for operations in progress.
    const killed = this.#process?.kill();
    return this.#inTurn(async () => {
      await killed;
      await this.#finish((process) => process.kill());
    });
  }

  /** Makes every later start fail with this reason, including a restart that is already under way. */
  forbidStart(reason: string): void {
    this.#startRefusal ??= reason;
  }

  /** Stops the member gracefully, but without a leadership transfer, because the other members stop too. */
  stopWithCluster(): Promise<void> {
    this.#process?.skipHandover();
    return this.#inTurn(() => {
      this.#process?.skipHandover();
      return this.#finish((process) => process.stop());
    });
  }

  /** Stops a member that was removed from the cluster, and deletes its data. */
  async discard(): Promise<void> {
    await this.#leave();
    this.#setup.files.removeTree(this.#setup.directory);
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  pause(): void {
    if (this.#process === undefined) throw new Error(`member ${this.name} is not running`);
    this.#process.pause();
  }

  resume(): void {
    if (this.#process === undefined) throw new Error(`member ${this.name} is not running`);
    this.#process.resume();
    this.#setup.contactPeers();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Like etcd's process, a member exits when it learns of its removal, whoever has removed it. */
  #exit(): void {
    // No caller is waiting, and the data of a removed member does not matter any more.
    this.#leave().catch(() => undefined);
  }

  #leave(): Promise<void> {
    this.#isRemoved = true;
    this.forbidStart(`member ${this.name} was removed from the cluster`);
    return this.stop();
  }

  async #finish(how: (process: MemberProcess) => Promise<void>): Promise<void> {
    const process = this.#process;
    if (process === undefined) return;
    try {
      await how(process);
    } finally {
      this.#process = undefined;
    }
    if (this.#clientUrl !== undefined) await letClientsSeeClose();
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    return holdingProcess(this.#queue(work));
  }
}

/**
 * Waits until clients in this process have noticed that a member closed their connections. Otherwise a client could
 * send a write on a dead connection, and writes cannot be retried. Clients notice when the event loop polls their
 * sockets, which always happens between two `setImmediate` callbacks.
 */
async function letClientsSeeClose(): Promise<void> {
  await nextTurn();
  await nextTurn();
}
