import { childController, Deadline, Timer } from '../../base/index.ts';
import { type Client, type ClientConfig, openClient } from '../../client/index.ts';
import type { ClusterAccess } from '../../operations/index.ts';
import { EtcdError, toEtcdError } from '../errors.ts';
import type { CallOptions, ConnectOptions, Login } from '../options.ts';
import { readSettings } from '../settings.ts';
import { toOperationError } from './errors.ts';

/** Runs an operation on its own connections, and closes them afterwards. `limits` apply to the whole operation. */
export async function withCluster<T>(
  cluster: ConnectOptions<unknown, Login>,
  limits: CallOptions,
  operation: (access: ClusterAccess, signal: AbortSignal, config: ClientConfig) => Promise<T>,
): Promise<T> {
  const { config, timeoutMs } = readSettings(cluster);
  using stop = childController(limits.signal, cluster.signal);
  const { signal } = stop;
  signal.throwIfAborted();
  const { timeoutMs: limitMs } = limits;
  const expire = (): void => stop.abort(new EtcdError('timeout', `the operation did not finish within ${limitMs} ms`));
  using _timer = limitMs === undefined ? undefined : new Timer(limitMs, expire);
  async function connect(changes: Partial<ClientConfig>): Promise<Client> {
    const client = await openClient({ ...config, ...changes }, { signal });
    if (signal.aborted) client.close();
    signal.addEventListener('abort', () => client.close());
    return client;
  }
  let shared: Promise<Client> | undefined;
  const access = {
    endpoints: config.endpoints,
    requestTimeoutMs: timeoutMs,
    client: () => (shared ??= connect({})),
    connect,
    freshBounds: () => ({ deadline: Deadline.after(timeoutMs), signal }),
  };
  try {
    return await operation(access, signal, config);
  } catch (error) {
    throw toOperationError(toEtcdError(error, signal));
  }
}
