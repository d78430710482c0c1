/**
 * Helpers for the lock and elect tests: a fake lease that lives until the test ends it, and waits that need no timers.
 */
import type { CallBounds } from '../../src/client/index.ts';
import type { FakeIo } from './fakes/fake-io.ts';
import { stream, type Stubs } from './fakes/fake-client.ts';
import { until } from './until.ts';

/** Returns the bytes of a text as a plain Uint8Array, as in requests. A Buffer would not compare equal. */
export const bytes = (text: string, encoding: BufferEncoding = 'utf8'): Uint8Array =>
  new Uint8Array(Buffer.from(text, encoding));

export const LEASE = 0x1669a2036add6cf8n;

/** A lease whose renewal goes on until the session is closed, or until `lost` fires. */
export function leaseStubs(lost?: AbortSignal): NonNullable<Stubs['lease']> {
  return {
    leaseGrant: ({ TTL }) => ({ ID: LEASE, TTL: TTL ?? 0n }),
    keepAlive: (_id, bounds?: CallBounds) => stream(renewals([bounds?.signal, lost])),
    leaseRevoke: {},
  };
}

async function* renewals(signals: readonly (AbortSignal | undefined)[]): AsyncGenerator<{ TTL: bigint }> {
  yield { TTL: 10n };
  await firstOf(signals);
}

/** A stream in which nothing happens until the first of several signals ends it. */
export const nothingUntil = (signals: readonly (AbortSignal | undefined)[]): AsyncIterable<never> => ({
  [Symbol.asyncIterator]: () => ({
    next: async () => {
      await firstOf(signals);
      return { done: true, value: undefined };
    },
  }),
});

/** Waits for the first of several signals. */
export function firstOf(signals: readonly (AbortSignal | undefined)[]): Promise<void> {
  return new Promise((resolve) => {
    for (const signal of signals) {
      if (signal?.aborted) resolve();
      signal?.addEventListener('abort', () => resolve());
    }
  });
}

/** Waits until the command has written `text` to stdout. */
export const written = (io: FakeIo, text: string): Promise<void> => until(() => io.out().includes(text));
