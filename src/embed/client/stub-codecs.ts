/**
 * This is the only import of etcd3's internals here. test/unit/client/etcd3-contract.test.ts checks that it still
 * works.
 */
import { ConnectionPool } from 'etcd3/lib/connection-pool.js';
import type { Services } from 'etcd3';
import { onRelease } from '../../base/index.ts';
import type { Method } from '../../protocol/grpc/index.ts';

export type ServiceName = keyof typeof Services;

/** A method's definition, which grpc-js stores on the method of a client. */
interface StubMethod<Res> {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  readonly requestSerialize: (message: unknown) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Res;
}

const methods = new Map<string, Method<unknown, unknown>>();

/**
 * Returns a method of etcd's API with etcd3's codecs, so that responses have the types that etcd3 uses: 64-bit numbers
 * as strings, enums as names, bytes as Buffer. The codecs come from a client that never connects.
 */
export async function etcd3Method<Res = unknown>(service: ServiceName, name: string): Promise<Method<unknown, Res>> {
  const key = `${service}.${name}`;
  const known = methods.get(key);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- callers choose the response type
  if (known !== undefined) return known as Method<unknown, Res>;
  const pool = new ConnectionPool({ hosts: 'in-process:0' });
  using _pool = onRelease(() => pool.close());
  const definition: StubMethod<Res> = await pool.withConnection(service, ({ client }) => Reflect.get(client, name));
  const method: Method<unknown, Res> = {
    path: definition.path,
    requestStream: definition.requestStream,
    responseStream: definition.responseStream,
    encode: definition.requestSerialize,
    decode: (bytes) => definition.responseDeserialize(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)),
  };
  methods.set(key, method);
  return method;
}
