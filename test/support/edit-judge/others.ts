/** The other clients of the judge, and its view of the history. They use etcd's JSON gateway, not our client. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdCluster } from '../servers/etcd-server.ts';
import { base64, type Header } from '../servers/gateway.ts';

export interface Version {
  readonly value: string;
  /** In decimal; `0` if the key has no lease. */
  readonly lease: string;
  readonly revision: number;
}

/** The keys of a trial at one revision, by their names without the trial's root. */
export type State = ReadonlyMap<string, Version>;

/** One revision that changed keys of the trial. */
export interface Step {
  readonly revision: number;
  readonly before: State;
  readonly after: State;
  readonly changed: readonly string[];
  /** Whether one of the other clients wrote it. Any other revision was written by the command. */
  readonly isTheirs: boolean;
}

interface RangeAnswer {
  readonly header: Header;
  readonly kvs?: { key: string; value?: string; lease?: string; mod_revision: string }[];
}

/** Every transaction of the other clients also writes this key, so it is recognized even if its answer was lost. */
const SIGNATURE = '~signature';
const ATTEMPTS = 10;

const plain = (encoded = ''): string => Buffer.from(encoded, 'base64').toString();

export class OtherClients {
  readonly root: string;
  readonly #cluster: EtcdCluster;
  readonly #revoked: { readonly lease: string; readonly after: number; readonly until: number }[] = [];

  /** @param root the prefix of all keys of the trial. It ends with a slash. */
  constructor(cluster: EtcdCluster, root: string) {
    this.#cluster = cluster;
    this.root = root;
  }

  /** Writes or deletes keys in one transaction, and returns its revision. */
  async write(changes: Readonly<Record<string, Omit<Version, 'revision'> | undefined>>): Promise<number> {
    const success = Object.entries({ ...changes, [SIGNATURE]: { value: '', lease: '0' } }).map(([name, version]) => {
      const key = base64(this.root + name);
      return version
        ? { request_put: { key, value: base64(version.value), lease: version.lease } }
        : { request_delete_range: { key } };
    });
    return Number((await this.#call<{ header: Header }>('kv/txn', { success })).header.revision);
  }

  async grant(): Promise<string> {
    return (await this.#call<{ ID: string }>('lease/grant', { TTL: 3600 })).ID;
  }

  /** Renews a lease, and returns whether it still exists. */
  async renew(ID: string): Promise<boolean> {
    const { result } = await this.#call<{ result?: { TTL?: string } }>('lease/keepalive', { ID });
    // During an election, the stream has an error instead of a result.
    return result === undefined ? this.hasLease(ID) : Number(result.TTL) > 0;
  }

  async hasLease(ID: string): Promise<boolean> {
    return Number((await this.#call<{ TTL?: string }>('lease/timetolive', { ID })).TTL) >= 0;
  }

  async revoke(lease: string): Promise<void> {
    const after = await this.write({});
    await this.#call('lease/revoke', { ID: lease }, /lease not found/);
    this.#revoked.push({ lease, after, until: await this.write({}) });
  }

  /** Asks the leader to hand over to another member. */
  async changeLeader(offset: number): Promise<void> {
    const { gateways } = this.#cluster;
    type Status = { readonly header: Header; readonly leader?: string };
    const statuses = await Promise.all(gateways.map((gateway) => gateway.call<Status>('maintenance/status')));
    const leader = statuses.findIndex(({ header, leader: id }) => header.member_id === id);
    const targetID = statuses.at((leader + offset) % statuses.length)?.header.member_id;
    await gateways[leader]?.call('maintenance/transfer-leadership', { targetID }).catch(() => undefined);
  }

  /** @param revision 0 for the current revision */
  async stateAt(revision = 0): Promise<State> {
    const range = { key: base64(this.root), range_end: base64(`${this.root.slice(0, -1)}0`), revision };
    const { kvs = [] } = await this.#call<RangeAnswer>('kv/range', range);
    return new Map(
      kvs.map(({ key, value, lease = '0', mod_revision }) => [
        plain(key).slice(this.root.length),
        { value: plain(value), lease, revision: Number(mod_revision) },
      ]),
    );
  }

  /** Returns the steps after the revision `first`, up to and including the revision `last`. */
  async stepsBetween(first: number, last: number): Promise<Step[]> {
    const steps: Step[] = [];
    let before = await this.stateAt(first);
    for (let revision = first + 1; revision <= last; revision++) {
      const step = { revision, before, after: await this.stateAt(revision) };
      const names = new Set([...before.keys(), ...step.after.keys()]);
      const changed = [...names].filter((name) => step.before.get(name)?.revision !== step.after.get(name)?.revision);
      const isTheirs = changed.includes(SIGNATURE) || this.#isRevocation({ ...step, changed });
      if (changed.length > 0) steps.push({ ...step, changed, isTheirs });
      before = step.after;
    }
    return steps;
  }

  #isRevocation({ revision, before, after, changed }: Omit<Step, 'isTheirs'>): boolean {
    return this.#revoked.some(
      (revoked) =>
        revision > revoked.after &&
        revision < revoked.until &&
        changed.every((name) => before.get(name)?.lease === revoked.lease && !after.has(name)),
    );
  }

  /** Repeats a call, because an election may drop it. @param isDone matches an error that counts as a success */
  async #call<Answer extends object>(path: string, body: object, isDone?: RegExp): Promise<Answer> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#cluster.gateway.call<Answer>(path, body);
      } catch (error) {
        if (isDone?.test(String(error))) return Object({});
        if (attempt === ATTEMPTS) throw error;
        await sleep(100);
      }
    }
  }
}
