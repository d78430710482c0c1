import { randomFillSync } from 'node:crypto';
import { messageOf, sleep } from '../../../base/index.ts';
import type { Init, PutRequest } from '../../../protocol/wire/index.ts';
import { Latencies, type LoadResult } from './latencies.ts';
import { RateLimiter } from './rate-limiter.ts';

const randomBytes = 10;
const pool = new Uint8Array(randomBytes * 1024);
let used = pool.length;

/** Creates a unique key under the prefix: random bytes, padded with zero bytes to `length`. */
function randomKey(prefix: Uint8Array, length: number): Uint8Array {
  if (used === pool.length) {
    randomFillSync(pool);
    used = 0;
  }
  const key = new Uint8Array(prefix.length + length);
  key.set(prefix);
  key.set(pool.subarray(used, used + randomBytes), prefix.length);
  used += randomBytes;
  return key;
}

/** How many puts to send: at a fixed rate for a given time, or a fixed number as fast as possible. */
export type Supply = Rate | { readonly kind: 'count'; readonly total: number };
type Rate = { readonly kind: 'rate'; readonly perSecond: number; readonly forMs: number };

/** Describes a load of puts. Plain data, so that it can be sent to worker threads. */
export interface LoadPlan {
  readonly prefix: Uint8Array;
  /** Length of a key without the prefix. */
  readonly keyBytes: number;
  readonly valueBytes: number;
  /** Maximum number of concurrent puts. */
  readonly clients: number;
  readonly supply: Supply;
}

export interface LoadHooks {
  /** Sends one put for the client with the given index. */
  put(request: Init<PutRequest>, client: number): Promise<unknown>;
  /** Called after each put, whether it succeeded or failed. */
  answered(): void;
  /** When aborted, no further puts are started. */
  readonly stop: AbortSignal;
}

/** Puts random keys with zero-filled values according to the plan, and returns the measurements. */
export async function runLoad(plan: LoadPlan, hooks: LoadHooks): Promise<LoadResult> {
  const latencies = new Latencies();
  const value = new Uint8Array(plan.valueBytes);
  const putOne = async (client: number): Promise<void> => {
    const request = { key: randomKey(plan.prefix, plan.keyBytes), value };
    const startMs = performance.now();
    try {
      await hooks.put(request, client);
      latencies.took(performance.now() - startMs);
    } catch (error) {
      latencies.failed(messageOf(error));
    }
    hooks.answered();
  };
  const startMs = performance.now();
  const { supply } = plan;
  await (supply.kind === 'count'
    ? putAll(plan, supply.total, hooks.stop, putOne)
    : putAtRate(plan, supply, hooks.stop, putOne));
  return latencies.result(performance.now() - startMs);
}

type PutOne = (client: number) => Promise<void>;

async function putAll({ clients }: LoadPlan, total: number, stop: AbortSignal, putOne: PutOne): Promise<void> {
  let left = total;
  const client = async (_: unknown, index: number): Promise<void> => {
    for (; left > 0 && !stop.aborted; await putOne(index)) left -= 1;
  };
  await Promise.all(Array.from({ length: clients }, client));
}

async function putAtRate({ clients }: LoadPlan, rate: Rate, stop: AbortSignal, putOne: PutOne): Promise<void> {
  const startMs = performance.now();
  const limiter = new RateLimiter(rate.perSecond, clients, startMs);
  const free = Array.from({ length: clients }, (_, index) => index);
  const busy = new Set<Promise<void>>();
  const work = async (client: number): Promise<void> => {
    do await putOne(client);
    while (limiter.take());
    free.push(client);
  };
  const begin = (client: number): void => {
    const working = work(client).finally(() => busy.delete(working));
    busy.add(working);
  };
  for (let nowMs = startMs; nowMs - startMs < rate.forMs && !stop.aborted; nowMs = performance.now()) {
    limiter.advance(nowMs, free.length);
    while (free.length > 0 && limiter.take()) begin(free.shift() ?? 0); // round-robin, so that all connections are used
    await sleep(1);
  }
  await Promise.all(busy); // the busy clients also send the puts that are still due
}
