/** Writes uneven histories: bursts of large values, imports, mass deletions and compactions between small writes. */
import { prefixRange } from '../../../../src/base/index.ts';
import type { Client } from '../../../../src/client/index.ts';
import { forEachParallel } from '../../../../src/operations/keys/index.ts';
import type { Init, PutRequest } from '../../../../src/protocol/wire/index.ts';
import type { Random } from '../../../support/random.ts';
import { eventually } from '../../../support/until.ts';

const MB = 1_000_000;
const TXN_OPS = 128;

const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at);

/** On a busy machine, etcd applies a large request for longer than it lets the client wait. */
function ignoreTimeout(error: Error): void {
  if (!error.message.includes('request timed out')) throw error;
}

/** The revisions of one episode, with the changes that etcd has acknowledged. */
export interface Episode {
  readonly name: string;
  readonly first: bigint;
  readonly last: bigint;
  readonly puts: number;
  readonly deletes: number;
}

export class Shape {
  readonly episodes: Episode[] = [];
  /** The prefixes of the large data. Some sort before the small keys below /m/, and some after them. */
  readonly prefixes: string[] = [];
  revision = 1n;
  compacted = 0n;
  readonly #client: Client;
  readonly #random: Random;
  #puts = 0;
  #deletes = 0;

  constructor(client: Client, random: Random) {
    this.#client = client;
    this.#random = random;
  }

  get text(): string {
    return this.episodes.map(({ name }) => name).join(', ');
  }

  async write(): Promise<void> {
    const random = this.#random;
    await this.#smallWrites();
    for (let left = 1 + random.below(2); left > 0; left--) {
      const prefix = `/${random.pick(['a', 'z'])}${left}/`;
      this.prefixes.push(prefix);
      const largeKeys = () => this.#largeKeys(prefix);
      const others = [() => this.#burst(prefix), () => this.#tinyKeys(prefix), () => this.#evenKeys(prefix)];
      await random.pick([largeKeys, largeKeys, ...others])();
      if (random.below(3) === 0) await this.#smallWrites();
      if (random.below(3) === 0) await this.#compact();
      if (random.below(2) === 0) await (random.below(3) === 0 ? this.#shrink(prefix) : this.#delete(prefix));
      if (random.below(6) === 0) await this.#compact();
      await this.#smallWrites();
    }
  }

  #smallWrites(): Promise<void> {
    const count = this.#random.pick([1, 3, 17, 70, 300, 1050, 2500]);
    const value = Buffer.alloc(this.#random.pick([10, 200, 1500]), 's');
    return this.#episode(`${count} writes of ${value.length} B`, () =>
      forEachParallel(numbers(count), 32, (at) => this.#put([{ key: Buffer.from(`/m/${at % 700}`), value }])),
    );
  }

  /** Without a value in the requests, etcd's log stays small. */
  #burst(prefix: string): Promise<void> {
    const bytes = this.#random.pick([100_000, MB, 1.4 * MB]);
    const count = Math.ceil((120 * MB) / bytes);
    const key = Buffer.from(`${prefix}report`);
    return this.#episode(`a burst of ${count} × ${bytes} B`, async () => {
      await this.#put([{ key, value: Buffer.alloc(bytes, 'b') }]);
      await forEachParallel(numbers(count - 1), 8, () => this.#put([{ key, ignore_value: true }]));
    });
  }

  #largeKeys(prefix: string): Promise<void> {
    const bytes = this.#random.pick([50_000, MB, 1.4 * MB]);
    return this.#keys(prefix, Math.ceil((120 * MB) / bytes), bytes, Math.floor((1.4 * MB) / bytes));
  }

  #tinyKeys(prefix: string): Promise<void> {
    return this.#keys(prefix, this.#random.pick([30_000, 80_000, 200_000]), 1, TXN_OPS);
  }

  #evenKeys(prefix: string): Promise<void> {
    return this.#keys(prefix, 40_000, 1500, this.#random.pick([16, TXN_OPS]));
  }

  #keys(prefix: string, count: number, bytes: number, perTxn: number): Promise<void> {
    const value = Buffer.alloc(bytes, 'k');
    const keysOf = (txn: number) =>
      numbers(Math.min(perTxn, count - txn * perTxn)).map((at) => Buffer.from(`${prefix}${txn * perTxn + at}`));
    return this.#episode(`${count} keys of ${bytes} B`, () =>
      forEachParallel(numbers(Math.ceil(count / perTxn)), 8, (txn) =>
        this.#put(keysOf(txn).map((key) => ({ key, value }))),
      ),
    );
  }

  #delete(prefix: string): Promise<void> {
    return this.#episode('their deletion', async () => {
      const range = prefixRange(Buffer.from(prefix));
      const count = () => this.#client.kv.range({ ...range, count_only: true, serializable: true });
      this.#deletes += Number((await count()).count);
      await this.#client.kv.deleteRange(range).catch(ignoreTimeout);
      await eventually(async () => (await count()).count === 0n);
      this.revision++;
    });
  }

  /** One small transaction replaces much data. */
  #shrink(prefix: string): Promise<void> {
    const puts = numbers(TXN_OPS).map((at) => ({ key: Buffer.from(`${prefix}${at}`) }));
    return this.#episode('empty values for them', () => this.#put(puts));
  }

  #compact(): Promise<void> {
    return this.#episode('a compaction', async () => {
      if (this.compacted < this.revision)
        await this.#client.kv.compact({ revision: this.revision, physical: true }).catch(ignoreTimeout);
      this.compacted = this.revision;
    });
  }

  async #episode(name: string, write: () => Promise<void>): Promise<void> {
    const first = this.revision + 1n;
    [this.#puts, this.#deletes] = [0, 0];
    await write();
    this.episodes.push({ name, first, last: this.revision, puts: this.#puts, deletes: this.#deletes });
  }

  async #put(puts: readonly Init<PutRequest>[]): Promise<void> {
    const { header } = await this.#client.kv.txn({ success: puts.map((put) => ({ request_put: put })) });
    this.#puts += puts.length;
    if (header!.revision > this.revision) this.revision = header!.revision;
  }
}
