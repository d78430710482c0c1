import { randomInt } from 'node:crypto';
import { assert, attempt, type CancelSignal, type Clock, parseUint64 } from '../../base/index.ts';
import type { Identity } from './identity.ts';
import type { TokenProvider } from './token-provider.ts';

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
const PREFIX_LENGTH = 16;

/** The minimum time between two removals of expired tokens. */
const SWEEP_MS = 1000;

/** Relates the index in a token to the member's log. */
export interface TokenIndexes {
  /** Whether a new token gets the index before its login's log entry, instead of that entry's own index. */
  usesPrevious(): boolean;
  /** Resolves when this member has applied the login of a token with this index; rejects when the signal fires. */
  waitForLogin(index: bigint, signal: CancelSignal | undefined): Promise<void>;
}

interface IssuedToken {
  readonly name: string;
  expiresAtMs: number;
}

/**
 * Random tokens that are stored on every member. A token consists of sixteen letters, a dot and a log index. Depending
 * on its release, etcd uses the index of the login's entry or the index before it. Both forms are accepted.
 */
export class SimpleTokens implements TokenProvider {
  readonly #clock: Clock;
  readonly #ttlMs: number;
  readonly #indexes: TokenIndexes | undefined;
  /** The keys have the index of the login's entry. */
  readonly #tokens = new Map<string, IssuedToken>();
  #enabled = false;
  #sweptAtMs = 0;

  constructor(clock: Clock, ttlMs: number, indexes?: TokenIndexes) {
    this.#clock = clock;
    this.#ttlMs = ttlMs;
    this.#indexes = indexes;
  }

  enable(): void {
    this.#enabled = true;
  }

  disable(): void {
    this.#enabled = false;
    this.#tokens.clear();
  }

  invalidateUser(name: string): void {
    for (const [token, remembered] of this.#tokens) if (remembered.name === name) this.#tokens.delete(token);
  }

  newPrefix(): string {
    return Array.from({ length: PREFIX_LENGTH }, () => LETTERS.charAt(randomInt(LETTERS.length))).join('');
  }

  assign(name: string, _revision: bigint, prefix: string, index: bigint): () => Promise<string> {
    const token = `${prefix}.${index}`;
    this.#sweep();
    if (this.#enabled) {
      assert(!this.#tokens.has(token), `the token of ${name} at index ${index} is in use`);
      this.#tokens.set(token, { name, expiresAtMs: this.#clock.nowMs() + this.#ttlMs });
    }
    return () => Promise.resolve(this.#indexes?.usesPrevious() ? `${prefix}.${index - 1n}` : token);
  }

  /** Waits until this member has applied the token's login, so that a member that lags behind does not reject it. */
  async identify(token: string, revision: bigint, signal?: CancelSignal): Promise<Identity | undefined> {
    const known = this.recall(token, revision);
    if (known !== undefined) return known;
    const parts = parseToken(token);
    if (parts === undefined) return undefined;
    try {
      await this.#indexes?.waitForLogin(parts.index, signal);
    } catch {
      return undefined;
    }
    return this.recall(token, revision);
  }

  /** Each use of a token restarts its TTL. */
  recall(token: string, revision: bigint): Identity | undefined {
    const key = this.#tokens.has(token) ? token : withNextIndex(token);
    const remembered = this.#tokens.get(key);
    if (remembered === undefined) return undefined;
    const nowMs = this.#clock.nowMs();
    if (nowMs > remembered.expiresAtMs) {
      this.#tokens.delete(key);
      return undefined;
    }
    remembered.expiresAtMs = nowMs + this.#ttlMs;
    return { name: remembered.name, revision };
  }

  #sweep(): void {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#sweptAtMs < SWEEP_MS) return;
    this.#sweptAtMs = nowMs;
    for (const [token, { expiresAtMs }] of this.#tokens) if (nowMs > expiresAtMs) this.#tokens.delete(token);
  }
}

function parseToken(token: string): { prefix: string; index: bigint } | undefined {
  const [prefix = '', index = '', ...rest] = token.split('.');
  return rest.length === 0 ? attempt(() => ({ prefix, index: parseUint64(index, 10) })) : undefined;
}

function withNextIndex(token: string): string {
  const parts = parseToken(token);
  return parts === undefined ? token : `${parts.prefix}.${parts.index + 1n}`;
}
