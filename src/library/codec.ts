import { utf8DecodeStrict, utf8Encode } from '../base/index.ts';
import { isBytes, typeName } from './check.ts';

/** Converts values to the bytes that etcd stores, and back. Both functions throw if they cannot convert their input. */
export interface Codec<Value> {
  /** Returns the bytes to store for a value. */
  encode(value: Value): Uint8Array;
  /** Returns the value of stored bytes. */
  decode(bytes: Uint8Array): Value;
}

/** Strings in UTF-8, the default. A value that is not UTF-8 is rejected, and needs the codec `bytes`. */
export const text: Codec<string> = {
  encode(value) {
    if (typeof value !== 'string') {
      const codec = isBytes(value) ? 'bytes' : 'json()';
      const cure = value === undefined ? '' : `; to store this value, use withValues(${codec})`;
      throw new TypeError(`expected a string, not ${typeName(value)}${cure}`);
    }
    if (/[\ud800-\udfff]/u.test(value)) throw new TypeError('UTF-8 cannot store a lone surrogate');
    return utf8Encode(value);
  },
  decode(value) {
    const decoded = utf8DecodeStrict(value);
    if (decoded === undefined) throw new TypeError('not valid UTF-8; to read this value, use withValues(bytes)');
    return decoded;
  },
};

/** Bytes as they are. */
export const bytes: Codec<Uint8Array> = {
  encode(value) {
    if (!isBytes(value)) throw new TypeError(`expected a Uint8Array, not ${typeName(value)}`);
    return value;
  },
  decode: (value) => value,
};

/**
 * Stores values as JSON. The type `Value` is not checked at run time. If other programs also write these keys, use your
 * own codec that validates a schema.
 */
export const json = <Value>(): Codec<Value> => ({
  encode(value) {
    const encoded: string | undefined = JSON.stringify(value, rejectLossy);
    if (encoded === undefined) throw new TypeError(`JSON cannot store ${typeName(value)}`);
    return utf8Encode(encoded);
  },
  decode(value) {
    try {
      return JSON.parse(utf8DecodeStrict(value) ?? '');
    } catch {
      // The parser's message quotes the value, which may be a secret.
      throw new SyntaxError('not valid JSON in UTF-8');
    }
  },
});

/** Rejects values that JSON.stringify would silently turn into null or into an object without their contents. */
function rejectLossy(_key: string, value: unknown): unknown {
  if (typeof value === 'number' && !Number.isFinite(value)) throw new TypeError(`JSON cannot store ${value}`);
  if (typeof value === 'object' && /^(Map|Set|Error|Promise|RegExp|ArrayBuffer|\w+Array)$/.test(typeName(value))) {
    throw new TypeError(`JSON cannot store ${typeName(value)}`);
  }
  return value;
}
