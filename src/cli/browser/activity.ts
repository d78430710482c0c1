import { messageOf, sleep } from '../../base/index.ts';
import type { Event } from '../../protocol/wire/index.ts';
import { entryOf, idOf, type LiveSource } from './source.ts';

const RATE_SECONDS = 10;
const MAX_RECENT = 1000;
const RETRY_MS = 2000;
const DELETE = 1;

export interface Change {
  /** The key as a string with one character per byte, as `idOf` returns it. */
  readonly key: string;
  /** Added, changed or deleted. */
  readonly sign: '+' | '~' | '-';
  readonly revision: bigint;
  readonly atMs: number;
}

export const signOf = ({ type, kv }: Event): Change['sign'] => (type === DELETE ? '-' : kv?.version === 1n ? '+' : '~');

/** Watches the keys on the screen. Keeps the latest changes, without their values. */
export class Activity {
  /** Oldest first. Holds all changes of the last `RATE_SECONDS`, and always the latest `MAX_RECENT` changes. */
  #changes: Change[] = [];
  /** The error that prevents the watch from running, if there is one. */
  problem: string | undefined;
  #watch: { readonly prefix: string; readonly stop: AbortController } | undefined;
  #shown: Uint8Array = new Uint8Array(0);
  #startMs = 0;
  readonly #source: LiveSource;
  readonly #onChange: (change?: Change) => void;

  /** @param onChange is called for each change, and without an argument if changes may have been missed */
  constructor(source: LiveSource, onChange: (change?: Change) => void) {
    this.#source = source;
    this.#onChange = onChange;
  }

  /** Starts watching a prefix, unless it is already being watched. */
  follow(prefix: Uint8Array): void {
    this.#shown = prefix;
    if (this.#watch && this.problem === undefined && idOf(prefix).startsWith(this.#watch.prefix)) return;
    this.stop();
    this.#watch = { prefix: idOf(prefix), stop: new AbortController() };
    void this.#run(prefix, this.#watch.stop.signal);
  }

  stop(): void {
    this.#watch?.stop.abort();
    this.#watch = undefined;
  }

  /** The latest changes below a prefix, the newest first. */
  recent(prefix: string): Change[] {
    return this.#changes
      .filter(({ key }) => key.startsWith(prefix))
      .slice(-MAX_RECENT)
      .reverse();
  }

  /** The oldest change below a prefix that is still kept, and since which the watch has run without a break. */
  firstOfWatch(prefix: string): Change | undefined {
    return this.#changes.find(({ key, atMs }) => atMs >= this.#startMs && key.startsWith(prefix));
  }

  /**
   * For each recently written entry (a key or a longer prefix) directly below `prefix`, returns its writes per second.
   */
  rates(prefix: string, delimiter: string): Map<string, number> {
    const nowMs = Date.now();
    const sinceMs = Math.max(this.#startMs, nowMs - RATE_SECONDS * 1000);
    const share = 1000 / Math.max(1000, nowMs - sinceMs);
    const rates = new Map<string, number>();
    for (const { key, atMs } of this.#changes) {
      if (atMs < sinceMs || !key.startsWith(prefix)) continue;
      const entry = entryOf(key, prefix, delimiter);
      rates.set(entry, (rates.get(entry) ?? 0) + share);
    }
    return rates;
  }

  dropOld(): void {
    const sinceMs = Date.now() - RATE_SECONDS * 1000;
    this.#changes = this.#changes.filter(({ atMs }, at, all) => atMs >= sinceMs || at >= all.length - MAX_RECENT);
  }

  async #run(prefix: Uint8Array, signal: AbortSignal): Promise<void> {
    this.#startMs = Date.now();
    try {
      for await (const events of this.#source.watch(prefix, signal)) {
        if (this.problem !== undefined) this.#onChange();
        this.problem = undefined;
        for (const event of events) this.#add(event);
      }
    } catch (error) {
      if (signal.aborted) return;
      this.problem = messageOf(error);
      await sleep(RETRY_MS, signal);
      if (!signal.aborted) this.follow(this.#shown);
    }
  }

  #add(event: Event): void {
    if (event.kv === undefined) return;
    const change = { key: idOf(event.kv.key), sign: signOf(event), revision: event.kv.mod_revision, atMs: Date.now() };
    this.#changes.push(change);
    this.#onChange(change);
  }
}
