/** Stands between a command and its client. It lets other clients act between the command's requests, and injects faults. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, ClientError } from '../../../src/client/index.ts';
import { StatusCode } from '../../../src/protocol/grpc/index.ts';
import type { Init, KeyValue, TxnRequest } from '../../../src/protocol/wire/index.ts';
import type { Random } from '../random.ts';

export const FAULTS = [
  'request lost',
  'answer lost',
  /** The call fails, and the request reaches the cluster later. */
  'request late',
  /** The request is lost, and another client makes the same change. */
  'twin',
  /** The real connections are reset while the request is on its way. */
  'connection cut',
  'leader change',
  /** From the cluster's side, a killed process is a client that sends nothing more. */
  'killed before',
  'killed after',
] as const;

export type Fault = (typeof FAULTS)[number];

export interface FaultActions {
  /** Another client does something. A racing client only writes and deletes keys. */
  readonly disturb: (isRacing: boolean) => Promise<void>;
  readonly imitate: (request: Init<TxnRequest>) => Promise<void>;
  readonly cutConnections: () => void;
  readonly changeLeader: () => Promise<void>;
}

export interface Script {
  readonly fault: Fault | undefined;
  /** The probability that another client acts before a write of the command. */
  readonly busyness: number;
}

const timedOut = (): ClientError =>
  new ClientError('rpc', 'context deadline exceeded', { code: StatusCode.DeadlineExceeded });

/** The checks before the first write are transactions too, but they cannot write. */
const canWrite = ({ compare = [], success = [] }: Init<TxnRequest>): boolean =>
  success.some((op) => op.request_put ?? op.request_delete_range) && compare.every((each) => each.mod_revision !== -1n);

export class Interference {
  /** The fault that has happened. */
  fault: Fault | undefined;
  isKilled = false;
  /** For each key, the mod revision that the command saw first. */
  readonly firstSeen = new Map<string, number>();
  readonly grantedLeases: string[] = [];
  readonly #script: Script;
  readonly #random: Random;
  readonly #actions: FaultActions;
  #late: (() => Promise<unknown>) | undefined;
  /** The other clients act one after another, although the command reads in parallel. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(script: Script, random: Random, actions: FaultActions) {
    this.#script = script;
    this.#random = random;
    this.#actions = actions;
  }

  /** @param direct delivers a late request, also after the command has closed its own client */
  wrap(client: Client, direct: Client): Client {
    const { kv, lease } = client;
    const reading =
      <Args extends unknown[], Answer extends { readonly kvs: Iterable<KeyValue> }>(
        read: (...args: Args) => Promise<Answer>,
      ) =>
      async (...args: Args): Promise<Answer> => {
        await this.pause(0.1);
        const answer = await read(...args);
        this.#see(answer.kvs);
        return answer;
      };
    const txn: typeof kv.txn = async (request, bounds) => {
      await this.pause(canWrite(request) ? 1 : 0.1);
      const send = () => kv.txn(request, bounds);
      if (canWrite(request)) return this.#write(request, send, () => direct.kv.txn(request));
      const answer = await send();
      this.#see(answer.responses.flatMap((response) => response.response_range?.kvs ?? []));
      return answer;
    };
    const leaseGrant: typeof lease.leaseGrant = async (...args) => {
      const granted = await lease.leaseGrant(...args);
      this.grantedLeases.push(String(granted.ID));
      return granted;
    };
    const leaseRevoke: typeof lease.leaseRevoke = (...args) => this.pause(0).then(() => lease.leaseRevoke(...args));
    const unguarded = () => Promise.reject(new Error('the command has sent a write without a comparison'));
    return {
      ...client,
      kv: {
        ...kv,
        txn,
        range: reading(kv.range),
        packedRange: reading(kv.packedRange),
        put: unguarded,
        deleteRange: unguarded,
      },
      lease: { ...lease, leaseGrant, leaseRevoke },
    };
  }

  /** Gives the other clients and a late request a chance. @param weight scales the probability */
  async pause(weight: number): Promise<void> {
    if (this.isKilled) throw new Error('killed');
    if (this.#random.next() < this.#script.busyness * weight) await this.#inTurn(() => this.#actions.disturb(false));
    if (this.#late !== undefined && this.#random.next() < 0.2) await this.finish();
  }

  /** Delivers a late request, and waits for the other clients. */
  async finish(): Promise<void> {
    const late = this.#late;
    this.#late = undefined;
    await this.#inTurn(async () => late?.().catch(() => undefined));
  }

  #see(kvs: Iterable<KeyValue>): void {
    for (const { key, mod_revision } of kvs) {
      const name = Buffer.from(key).toString();
      if (!this.firstSeen.has(name)) this.firstSeen.set(name, Number(mod_revision));
    }
  }

  #inTurn(act: () => Promise<unknown>): Promise<unknown> {
    return (this.#turn = this.#turn.then(act));
  }

  async #write<Answer>(request: Init<TxnRequest>, send: () => Promise<Answer>, sendLate: () => Promise<unknown>) {
    const { disturb, imitate, cutConnections, changeLeader } = this.#actions;
    const beside = async (act: () => Promise<unknown>, delayMs = 0): Promise<Answer> => {
      const acting = this.#inTurn(act);
      await sleep(delayMs);
      const answer = send();
      await Promise.allSettled([answer, acting]);
      return answer;
    };
    const fault = this.fault === undefined && this.#random.next() < 0.7 ? this.#script.fault : undefined;
    if (fault === undefined)
      return this.#random.next() < this.#script.busyness / 2 ? beside(() => disturb(true)) : send();
    this.fault = fault;
    if (fault === 'leader change') return beside(changeLeader, this.#random.below(8));
    if (fault === 'connection cut') return beside(() => sleep(1 + this.#random.below(4)).then(cutConnections));
    // A request that the server has rejected, as for too many operations, is without effect like a lost request.
    if (fault === 'answer lost' || fault === 'killed after') await send().catch(() => undefined);
    if (fault === 'request late') this.#late = sendLate;
    if (fault === 'twin') await this.#inTurn(() => imitate(request));
    await this.pause(1);
    this.isKilled = fault === 'killed before' || fault === 'killed after';
    throw this.isKilled ? new Error('killed') : timedOut();
  }
}
