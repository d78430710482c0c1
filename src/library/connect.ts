import type { Etcd } from './api.ts';
import type { Codec } from './codec.ts';
import { openEtcd } from './open.ts';
import type { ConnectOptions, Login } from './options.ts';

/**
 * Creates a client for one cluster. The client connects on its first request, or immediately if it has to sign in.
 * Whenever an endpoint fails, the client switches to another endpoint.
 * @throws EtcdError for invalid options or wrong credentials, or if no endpoint answers the sign-in
 * @example
 * const client = await connect({ endpoints: 'http://127.0.0.1:2379' });
 * await client.put('greeting', 'hello');
 * await client.close();
 */
export function connect(options?: ConnectOptions<string, Login> & { readonly values?: undefined }): Promise<Etcd>;
export function connect<Value>(
  options: ConnectOptions<Value, Login> & { readonly values: Codec<Value> },
): Promise<Etcd<Value>>;
/** If the type of the options leaves `values` open, the client may have strings or the values of that codec. @hidden */
export function connect<Value = string>(options?: ConnectOptions<Value, Login>): Promise<Etcd<Value> | Etcd>;
/** This signature repeats the second, because `Parameters` and `ReturnType` see only the last signature. @hidden */
export function connect<Value>(
  options: ConnectOptions<Value, Login> & { readonly values: Codec<Value> },
): Promise<Etcd<Value>>;
export function connect<Value>(options: ConnectOptions<Value, Login> = {}): Promise<Etcd<Value> | Etcd> {
  return openEtcd<Value>(options, {});
}
