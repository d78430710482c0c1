import { assert, onAbort, onRelease } from '../../../base/index.ts';
import type { Client, ClientConfig } from '../../../client/index.ts';
import type { LoadResult } from './latencies.ts';
import { zeroByte } from '../../command-parts/ranges.ts';
import { type LoadPlan, runLoad } from './load.ts';

/** One thread's part of a load. Plain data, so that it can be sent to the thread. */
export interface Share {
  readonly plan: LoadPlan;
  readonly config: ClientConfig;
}

/** The callback and signals through which the caller controls a load. */
export interface LoadControl {
  /** When aborted, no further puts are started. */
  readonly stop: AbortSignal;
  /** When aborted, the connections are closed without waiting for responses. */
  readonly abandon: AbortSignal;
  /** Called with the number of puts completed since the last call. */
  readonly answered: (puts: number) => void;
}

export type ShareHooks = LoadControl & { readonly openClient: (config: ClientConfig) => Promise<Client> };

/**
 * The number of simulated clients per connection. Sharing a connection lets several puts travel in one packet, which is
 * cheaper for both sides.
 */
const clientsPerConnection = 50;

/**
 * Runs one thread's part of a load on its own connections.
 * @throws {ClientError} if the cluster is unreachable at the start
 */
export async function runShare({ plan, config }: Share, hooks: ShareHooks): Promise<LoadResult> {
  const count = Math.max(Math.ceil(plan.clients / clientsPerConnection), config.endpoints.length);
  const connections = await Promise.all(Array.from({ length: count }, () => connect(config, plan.prefix, hooks)));
  const close = (): void => {
    for (const connection of connections) connection.close();
  };
  using _connections = onRelease(close);
  using _listener = onAbort(hooks.abandon, close);
  return await runLoad(plan, {
    put: (request, client) => {
      const connection = connections[client % count];
      assert(connection !== undefined, 'a load without connections');
      return connection.kv.put(request);
    },
    answered: () => hooks.answered(1),
    stop: hooks.stop,
  });
}

/**
 * Opens a connection to any of the endpoints and sends one read, so that the first put does not
 * include the connection setup.
 */
async function connect(config: ClientConfig, prefix: Uint8Array, hooks: ShareHooks): Promise<Client> {
  const client = await hooks.openClient(config);
  await client.kv.range({ key: prefix.length > 0 ? prefix : zeroByte, serializable: true }, { signal: hooks.stop });
  return client;
}

/** Divides a plan into one part for each thread. */
export function divide(plan: LoadPlan, parts: number): LoadPlan[] {
  const { supply } = plan;
  return Array.from({ length: parts }, (_, index) => ({
    ...plan,
    clients: part(plan.clients, parts, index),
    supply:
      supply.kind === 'count'
        ? { kind: 'count', total: part(supply.total, parts, index) }
        : { ...supply, perSecond: supply.perSecond / parts },
  }));
}

/** Divides `whole` into `parts` integers that add up exactly, and returns the integer at `index`. */
const part = (whole: number, parts: number, index: number): number =>
  Math.floor((whole * (index + 1)) / parts) - Math.floor((whole * index) / parts);
