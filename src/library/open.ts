import type { ClientDeps } from '../client/index.ts';
import type { Etcd } from './api.ts';
import { type Codec, text } from './codec.ts';
import { Connection } from './connection.ts';
import { EtcdClient } from './etcd.ts';
import type { ConnectOptions } from './options.ts';
import { Scope } from './scope.ts';
import { readSettings } from './settings.ts';
import { toEtcdError } from './errors.ts';

/** What a test cluster adds to the options. */
interface Embedding extends Pick<ClientDeps, 'connect'> {
  readonly closeOn?: AbortSignal;
}

/** See `connect`. It is apart from that, because the published declarations must not import the client's types. */
export async function openEtcd<Value>(
  options: ConnectOptions<unknown>,
  { closeOn, ...deps }: Embedding,
): Promise<Etcd<Value>> {
  const settings = readSettings(options);
  let connection: Connection | undefined;
  try {
    const client = await settings.open({ ...deps, onConnectivity: () => connection?.checkState() });
    connection = new Connection(client, settings.timeoutMs, options.onConnection);
  } catch (error) {
    throw toEtcdError(error, options.signal);
  }
  if (closeOn !== undefined) connection.closeOn(closeOn);
  if (options.syncEndpointsMs !== undefined) void connection.syncEndpoints(options.syncEndpointsMs);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the overloads of the callers tie Value to the option `values`
  return new EtcdClient(new Scope(connection, (options.values ?? text) as Codec<Value>));
}
