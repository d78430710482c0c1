import { setTimeout as sleep } from 'node:timers/promises';
import { watch } from '../../../src/protocol/wire/services/watch.ts';
import type { OwnCluster, Place } from '../../support/servers/own-cluster.ts';
import type { Random } from '../../support/random.ts';
import { type Revision, EventHistory } from './event-history.ts';

const FIRST_REVISION = 1n;
const PAUSE_MS = 20;
const EVERYTHING = { key: Buffer.of(0), range_end: Buffer.of(0) };

/** A client that watches every key. After losing its member, it resumes after the last revision that it saw. */
class Watcher {
  readonly history: EventHistory;
  readonly #cluster: OwnCluster;
  readonly #choose: () => Place;
  #end: (() => void) | undefined;
  #isOver = false;
  readonly #work: Promise<void>;

  constructor(cluster: OwnCluster, name: string, choose: () => Place) {
    this.history = new EventHistory(name, FIRST_REVISION);
    this.#cluster = cluster;
    this.#choose = choose;
    this.#work = this.#run();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    this.#end?.();
    await this.#work;
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      await this.#follow(this.#choose()).catch(() => undefined);
      await sleep(PAUSE_MS);
    }
  }

  async #follow(place: Place): Promise<void> {
    const channel = this.#cluster.channel(place);
    try {
      const call = channel.open(watch.watch);
      this.#end = () => call.cancel();
      await call.write({ create_request: { ...EVERYTHING, start_revision: this.history.revision + 1n } });
      for await (const response of call) {
        if (response.created) this.history.resumptions += 1;
        if (response.canceled) {
          this.history.faults.push(
            `${this.history.name} was cancelled at ${this.history.revision}, compacted at ${response.compact_revision}: ${response.cancel_reason}`,
          );
        }
        this.history.add(response.events);
      }
    } finally {
      channel.close();
    }
  }
}

/** One watcher per member, which waits for that member to return, and one watcher that uses any available member. */
export class Watchers {
  readonly #watchers: readonly Watcher[];

  constructor(cluster: OwnCluster, random: Random) {
    this.#watchers = [
      ...cluster.places.map((place) => new Watcher(cluster, `watcher of ${place.name}`, () => place)),
      new Watcher(cluster, 'roaming watcher', () => random.pick(cluster.places)),
    ];
  }

  get histories(): readonly EventHistory[] {
    return this.#watchers.map(({ history }) => history);
  }

  /** The highest revision that all watchers have seen. */
  get seenByAll(): Revision {
    return this.histories.map(({ revision }) => revision).reduce((least, each) => (each < least ? each : least));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#watchers.map((watcher) => watcher.stop()));
  }
}
