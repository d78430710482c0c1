import { messageOf, rawText } from '../base/index.ts';
import type { KeyValue } from '../protocol/wire/index.ts';
import { check, CODEC, isBytes, typeName } from './check.ts';
import { type Codec, text } from './codec.ts';
import type { Connection } from './connection.ts';
import type { Entry, Key, KeyRange } from './data.ts';
import { EtcdError } from './errors.ts';
import { keyIn, rangeIn, type WireRange } from './keys.ts';

/** A connection with a namespace and a codec: converts keys and values to what etcd stores, and back. */
export class Scope<Value> {
  readonly connection: Connection;
  readonly #codec: Codec<Value>;
  readonly #prefix: Uint8Array;

  constructor(connection: Connection, codec: Codec<Value>, prefix: Uint8Array = new Uint8Array(0)) {
    this.connection = connection;
    this.#codec = codec;
    this.#prefix = prefix;
  }

  withValues<Other>(codec: Codec<Other>): Scope<Other> {
    check('values', codec, CODEC);
    return new Scope(this.connection, codec, this.#prefix);
  }

  namespace(prefix: Key): Scope<Value> {
    return new Scope(this.connection, this.#codec, this.key(prefix));
  }

  key(key: Key): Uint8Array {
    return keyIn(this.#prefix, key);
  }

  range(keys: KeyRange): WireRange {
    return rangeIn(this.#prefix, keys);
  }

  /** Converts a stored key to a string without the namespace prefix. */
  name(key: Uint8Array): string {
    return rawText(this.#prefix.length === 0 ? key : key.subarray(this.#prefix.length));
  }

  encode(key: Uint8Array, value: Value): Uint8Array {
    try {
      const encoded = this.#codec.encode(value);
      if (!isBytes(encoded)) throw new TypeError(`the codec returned ${typeName(encoded)}, not a Uint8Array`);
      // Copy the bytes, because the program may reuse its buffer before the request is sent.
      return Object.is(this.#codec, text) ? encoded : Buffer.from(encoded);
    } catch (error) {
      throw this.#codecError('encode', key, error, false);
    }
  }

  /** Decodes a value for an update. The bytes are copied first, because the program may change the result in place. */
  decodeCopy(key: Uint8Array, value: Uint8Array): Value {
    return this.#decode(key, Buffer.from(value), false);
  }

  /** @param isApplied whether `kv` is from the response to a write */
  entry(kv: KeyValue, isApplied = false): Entry<Value> {
    return {
      key: this.name(kv.key),
      value: this.#decode(kv.key, kv.value, isApplied),
      createRevision: kv.create_revision,
      modRevision: kv.mod_revision,
      version: kv.version,
      lease: kv.lease,
    };
  }

  #decode(key: Uint8Array, value: Uint8Array, isApplied: boolean): Value {
    try {
      // The client shares one empty array, which a program must not get: it may transfer the buffer to a worker.
      return this.#codec.decode(value.length === 0 ? Buffer.alloc(0) : value);
    } catch (error) {
      throw this.#codecError('decode', key, error, isApplied);
    }
  }

  #codecError(verb: string, stored: Uint8Array, cause: unknown, mayHaveBeenApplied: boolean): EtcdError {
    const key = this.name(stored);
    const message = `cannot ${verb} the value of ${JSON.stringify(key)}: ${messageOf(cause)}`;
    return new EtcdError('options', message, [], cause, { key, mayHaveBeenApplied });
  }
}
