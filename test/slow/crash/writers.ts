import { setTimeout as sleep } from 'node:timers/promises';
import { Deadline } from '../../../src/base/index.ts';
import { kv } from '../../../src/protocol/wire/services/kv.ts';
import type { OwnCluster } from '../../support/servers/own-cluster.ts';
import { Random } from '../../support/random.ts';
import type { Revision, Write } from './event-history.ts';

const KEYS_PER_WRITER = 40;
const ONE_IN_DELETES = 8;
const TIMEOUT_MS = 8_000;
const PAUSE_AFTER_FAILURE_MS = 20;

/**
 * Clients that put and delete keys and record the acknowledged writes. Each client has its own connections to all
 * members.
 */
export class Writers {
  /** The acknowledged writes, by the revision in the response. */
  readonly promised = new Map<Revision, Write>();
  /** The number of writes whose outcome is unknown. */
  failures = 0;
  readonly #faults: string[];
  readonly #end = new AbortController();
  readonly #work: Promise<unknown>;

  /** @param faults collects descriptions of impossible responses */
  constructor(cluster: OwnCluster, count: number, seed: number, faults: string[]) {
    this.#faults = faults;
    this.#work = Promise.all(Array.from({ length: count }, (_, at) => this.#write(cluster, at, new Random(seed + at))));
  }

  /** The number of acknowledged writes, for callers that wait for more writes. */
  get acknowledged(): number {
    return this.promised.size;
  }

  async stop(): Promise<void> {
    this.#end.abort();
    await this.#work;
  }

  async #write(cluster: OwnCluster, writer: number, random: Random): Promise<void> {
    const channels = cluster.places.map((place) => cluster.channel(place));
    for (let turn = 0; !this.#end.signal.aborted; turn += 1) {
      const key = `w${writer}/${random.below(KEYS_PER_WRITER)}`;
      const write: Write = { key, value: random.below(ONE_IN_DELETES) === 0 ? undefined : `${turn}` };
      const channel = random.pick(channels);
      const options = { deadline: Deadline.after(TIMEOUT_MS) };
      try {
        if (write.value === undefined) {
          const { header, deleted } = await channel.unary(kv.deleteRange, { key: Buffer.from(key) }, options);
          if (deleted > 0n) this.#keep(header?.revision, write);
        } else {
          const put = { key: Buffer.from(key), value: Buffer.from(write.value) };
          const { header } = await channel.unary(kv.put, put, options);
          this.#keep(header?.revision, write);
        }
      } catch {
        this.failures += 1;
        await sleep(PAUSE_AFTER_FAILURE_MS);
      }
    }
    for (const channel of channels) channel.close();
  }

  #keep(revision: Revision = 0n, write: Write): void {
    if (this.promised.has(revision)) this.#faults.push(`two writes were acknowledged at revision ${revision}`);
    this.promised.set(revision, write);
  }
}
