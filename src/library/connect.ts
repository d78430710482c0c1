import type { Etcd } from './api.ts';
import { type Codec, text } from './codec.ts';
import { Connection } from './connection.ts';
import { EtcdClient } from './etcd.ts';
import type { ConnectOptions } from './options.ts';
import { Scope } from './scope.ts';
import { readSettings } from './settings.ts';
import { toEtcdError } from './errors.ts';

/**
 * Makes a client of one cluster. It connects at its first request, or at once to sign a user in. When an endpoint
 * fails, it goes on with another, for as long as the program runs.
 * @throws EtcdError for unusable options, wrong credentials, or if no endpoint answers the sign-in
 */
export function connect(options?: ConnectOptions & { readonly values?: undefined }): Promise<Etcd>;
export function connect<Value>(
  options: ConnectOptions<Value> & { readonly values: Codec<Value> },
): Promise<Etcd<Value>>;
export function connect<Value>(options: ConnectOptions<Value> = {}): Promise<Etcd<Value> | Etcd> {
  return options?.values === undefined ? open(options, text) : open(options, options.values);
}

async function open<Value>(options: ConnectOptions<unknown>, values: Codec<Value>): Promise<Etcd<Value>> {
  const settings = readSettings(options);
  try {
    return new EtcdClient(new Scope(new Connection(await settings.open(), settings.timeoutMs), values));
  } catch (error) {
    throw toEtcdError(error, options.signal);
  }
}
