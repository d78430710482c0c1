import { watch } from '../../../../src/protocol/wire/services/watch.ts';
import { type Channel, GrpcError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import type { Event, WatchResponse } from '../../../../src/protocol/wire/index.ts';
import type { Random } from '../../../support/random.ts';
import { type ApiServer, isCompacted, isUnavailable } from './apiserver.ts';
import type { ListClaim } from './history.ts';

const LEAST_WATCH_MS = 300;
const WATCH_VARIES_MS = 2_000;

/**
 * Keeps a copy of some of the keys. It lists them, watches from that revision with bookmarks, and lists again when
 * necessary.
 */
export class Reflector {
  readonly faults: string[] = [];
  readonly lists: ListClaim[] = [];
  bookmarks = 0;
  resumptions = 0;
  relists = 0;
  readonly #prefix: string;
  readonly #api: ApiServer;
  readonly #channel: Channel;
  readonly #random: Random;
  readonly #copy = new Map<string, bigint>();
  /** The copy contains all changes up to this revision. */
  #revision = 0n;
  #isStopped = false;
  #cancelWatch: (() => void) | undefined;

  constructor(prefix: string, api: ApiServer, channel: Channel, random: Random) {
    this.#prefix = prefix;
    this.#api = api;
    this.#channel = channel;
    this.#random = random;
  }

  get revision(): bigint {
    return this.#revision;
  }

  get items(): string[] {
    return [...this.#copy].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([key, mod]) => `${key}@${mod}`);
  }

  /** Runs until `stop` is called, because the copy must still follow the changes that come after the last write. */
  async run(): Promise<void> {
    await this.#list();
    while (!this.#isStopped) {
      const canResume = await this.#watch();
      if (!canResume) await this.#list();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelWatch?.();
  }

  async #list(): Promise<void> {
    for (;;) {
      try {
        const claim = await this.#api.list(this.#prefix);
        this.lists.push(claim);
        this.relists += 1;
        this.#copy.clear();
        for (const item of claim.items) {
          const at = item.lastIndexOf('@');
          this.#copy.set(item.slice(0, at), BigInt(item.slice(at + 1)));
        }
        this.#revision = claim.revision;
        return;
      } catch (error) {
        if (!isCompacted(error) && !isUnavailable(error)) throw error;
      }
    }
  }

  /**
   * Watches for a limited time, to simulate broken connections.
   * @returns whether the next watch can resume from the current revision
   */
  async #watch(): Promise<boolean> {
    const call = this.#channel.open(watch.watch);
    this.#cancelWatch = () => call.cancel();
    const timer = setTimeout(this.#cancelWatch, LEAST_WATCH_MS + this.#random.below(WATCH_VARIES_MS));
    this.resumptions += 1;
    try {
      await call.write({
        create_request: {
          key: Buffer.from(this.#prefix),
          range_end: Buffer.from(this.#prefix.replace(/\/$/, '0')),
          start_revision: this.#revision + 1n,
          progress_notify: true,
          prev_kv: true,
        },
      });
      for await (const response of call) {
        if (response.canceled) {
          if (response.compact_revision <= this.#revision) {
            this.faults.push(`cancelled at ${this.#revision}: ${response.cancel_reason} ${response.compact_revision}`);
          }
          return false;
        }
        this.#take(response);
      }
    } catch (error) {
      const isOwnCancellation = error instanceof GrpcError && error.code === StatusCode.Canceled;
      if (!isOwnCancellation && !isUnavailable(error)) throw error;
    } finally {
      clearTimeout(timer);
    }
    return true;
  }

  #take(response: WatchResponse): void {
    for (const event of response.events) this.#apply(event);
    if (response.events.length > 0 || response.created) return;
    const revision = response.header?.revision ?? 0n;
    this.bookmarks += 1;
    if (revision < this.#revision) this.faults.push(`a bookmark of ${revision} after ${this.#revision}`);
    this.#revision = revision > this.#revision ? revision : this.#revision;
  }

  #apply({ type, kv, prev_kv }: Event): void {
    const key = Buffer.from(kv?.key ?? []).toString();
    const revision = kv?.mod_revision ?? 0n;
    // The end of a lease deletes several keys in one revision, and they arrive together.
    if (revision < this.#revision) this.faults.push(`${this.#prefix}: revision ${revision} after ${this.#revision}`);
    const before = this.#copy.get(key);
    // An event includes the key's previous value unless that value was compacted.
    if (prev_kv !== undefined && prev_kv.mod_revision !== before) {
      this.faults.push(`${key} at ${revision} was ${prev_kv.mod_revision} before, not ${before}`);
    }
    if (type === 0 && (kv?.create_revision === revision) !== (before === undefined)) {
      this.faults.push(`${key} at ${revision} is ${before === undefined ? 'not ' : ''}new`);
    }
    if (type === 0) this.#copy.set(key, revision);
    else if (!this.#copy.delete(key)) this.faults.push(`${key} was deleted at ${revision}, and was not there`);
    this.#revision = revision;
  }
}
