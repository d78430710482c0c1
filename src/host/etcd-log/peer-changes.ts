/** Remembers, in bounded memory, which peers were added during a run, and which peers have connected. */
import type { Entry } from './entry.ts';
import { msBetween } from './events.ts';
import type { LogLine, Position } from './log.ts';
import { quoteLine } from './quote.ts';

const MAX_PEERS = 64;
/** etcd's prober reports a peer's last state, so it can complain once more after the peer is back. */
const PROBER_DELAY_MS = 35_000;

export class PeerChanges {
  /** The line of each addition, by the peer's ID. */
  readonly added = new Map<string, LogLine>();
  /** The peers that have connected, or were removed. */
  readonly settled = new Set<string>();
  /** When each peer was last seen to come back. */
  readonly #returns = new Map<string, Position>();

  noteAddition(peer: string, line: LogLine): void {
    if (this.added.size < MAX_PEERS) this.added.set(quoteLine(peer), line);
  }

  noteReturn(peer: string, position: Position): void {
    if (this.added.has(peer) || this.settled.size < MAX_PEERS) this.settled.add(quoteLine(peer));
    if (this.#returns.size === MAX_PEERS) this.#returns.clear();
    this.#returns.set(quoteLine(peer), position);
  }

  noteLoss(peer: string | undefined): void {
    this.#returns.delete(peer ?? '');
  }

  isLateProbe({ text }: Entry, peer: string | undefined, position: Position): boolean {
    const back = this.#returns.get(peer ?? '');
    return back !== undefined && /^(?:prober|health check)/.test(text) && msBetween(back, position) < PROBER_DELAY_MS;
  }
}
