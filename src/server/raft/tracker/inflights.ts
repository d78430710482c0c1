import { fail } from '../errors.ts';

/** The limits for unacknowledged append messages to one follower. `Infinity` means no limit. */
export interface InflightLimits {
  maxMessages: number;
  readonly maxBytes: number;
}

interface InflightMessage {
  readonly lastIndex: bigint;
  readonly bytes: number;
}

/**
 * The unacknowledged append messages to one follower, oldest first. No more
 * messages with entries are sent while this window is full.
 */
export class Inflights {
  readonly #limits: InflightLimits;
  readonly #messages: InflightMessage[] = [];
  #bytes = 0;

  constructor(limits: InflightLimits) {
    this.#limits = limits;
  }

  get count(): number {
    return this.#messages.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  isFull(): boolean {
    return this.count >= this.#limits.maxMessages || this.#bytes >= this.#limits.maxBytes;
  }

  /** Adds a message whose last entry is `lastIndex`. Call this in ascending order of indexes. */
  add(lastIndex: bigint, bytes: number): void {
    if (this.isFull()) {
      fail('cannot add into a full inflights window');
    }
    this.#messages.push({ lastIndex, bytes });
    this.#bytes += bytes;
  }

  /** Removes all messages whose last entry is at or before `index`. */
  freeUpTo(index: bigint): void {
    let freed = 0;
    for (const message of this.#messages) {
      if (index < message.lastIndex) {
        break;
      }
      this.#bytes -= message.bytes;
      freed++;
    }
    this.#messages.splice(0, freed);
  }

  reset(): void {
    this.#messages.length = 0;
    this.#bytes = 0;
  }

  copy(): Inflights {
    const copy = new Inflights(this.#limits);
    copy.#messages.push(...this.#messages);
    copy.#bytes = this.#bytes;
    return copy;
  }
}
