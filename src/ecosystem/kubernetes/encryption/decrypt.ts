import { isUtf8 } from 'node:buffer';
import { createDecipheriv, type KeyObject } from 'node:crypto';
import { encryptTemporaryFiles } from '../../../base/files/temporary-space.ts';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import { asBuffer, attempt, quote } from '../../../base/index.ts';
import type { EncryptionConfig, KeyProvider } from './config.ts';

/** The provider and key that encrypted a value, according to its prefix, such as `k8s:enc:aescbc:v1:key1:`. */
export interface EncryptedBy {
  /** `aescbc`, `aesgcm`, `secretbox` or `kms`. */
  readonly provider: string;
  readonly version: string;
  /** The name of the key, or for `kms` the name of the KMS plugin. */
  readonly key: string;
}

/** The decrypted value, or the reason why it cannot be decrypted. */
export type Decryption =
  | { readonly value: Uint8Array; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: string };

const marker = 'k8s:enc:';
/** A generous limit for the header, far longer than any real key or plugin name. */
const longestHeader = 1024;

/** Reads the header that the API server puts before a value that it encrypts: `k8s:enc:aescbc:v1:key1:`. */
export function encryptedBy(value: Uint8Array): EncryptedBy | undefined {
  // An object in protobuf begins with `k8s` too.
  if (value[0] !== marker.charCodeAt(0) || value[3] !== marker.charCodeAt(3)) return undefined;
  const header = asBuffer(value.subarray(0, longestHeader)).toString('latin1');
  const [, provider, version, key] = /^k8s:enc:([^:]+):([^:]+):([^:]+):/.exec(header) ?? [];
  if (provider === undefined || version === undefined || key === undefined) return undefined;
  return { provider, version, key: Buffer.from(key, 'latin1').toString() };
}

/**
 * Decrypts a value of Kubernetes' API server. A value that is not encrypted is returned unchanged.
 * @param etcdKey the full etcd key at which the API server wrote the value. aesgcm authenticates it along with the
 * value.
 */
export function decryptValue(
  etcdKey: Uint8Array,
  value: Uint8Array,
  config: Pick<EncryptionConfig, 'keys'>,
): Decryption {
  const by = encryptedBy(value);
  if (by === undefined) return { value };
  const { provider, version, key } = by;
  if (provider === 'kms') {
    return { problem: `the key is in the KMS plugin ${quote(key)}: only the API server can read the value` };
  }
  if (!isCipher(provider) || version !== 'v1') return { problem: `unknown encryption ${provider} ${version}` };
  const named = config.keys.flatMap((candidate) => {
    const header = Buffer.from(`${marker}${provider}:${version}:${candidate.name}:`);
    const isNamed = candidate.provider === provider && asBuffer(value.subarray(0, header.length)).equals(header);
    return isNamed ? [{ secret: candidate.secret, payload: value.subarray(header.length) }] : [];
  });
  if (named.length === 0) return { problem: `the encryption configuration has no key ${quote(key)} of ${provider}` };
  encryptTemporaryFiles();
  const results = named.flatMap(({ secret, payload }) => ciphers[provider](payload, secret, etcdKey) ?? []);
  // With aescbc, a wrong key passes the padding check for one in 256 values, so prefer a result that looks like an
  // object. Its result is then random bytes, which must not pass for a decrypted value.
  const found = results.find(looksStored) ?? results.find((result) => provider !== 'aescbc' || isUtf8(result));
  if (found !== undefined) return { value: found };
  const moved = provider === 'aesgcm' ? ', or the value was copied from another etcd key' : '';
  return { problem: `the key ${quote(key)} of ${provider} is the wrong key, or the value is damaged${moved}` };
}

/** Returns undefined if the key is wrong or the payload is damaged. */
type Cipher = (payload: Uint8Array, secret: KeyObject, etcdKey: Uint8Array) => Buffer | undefined;

/** Decryption throws if the payload is too short or was encrypted with another key. */
const ciphers: Readonly<Record<KeyProvider, Cipher>> = {
  aescbc: (payload, secret) =>
    attempt(() => {
      const decipher = createDecipheriv(`aes-${bitsOf(secret)}-cbc`, secret, payload.subarray(0, 16));
      return Buffer.concat([decipher.update(payload.subarray(16)), decipher.final()]);
    }),
  aesgcm: (payload, secret, etcdKey) =>
    attempt(() => {
      const decipher = createDecipheriv(`aes-${bitsOf(secret)}-gcm`, secret, payload.subarray(0, 12), {
        authTagLength: 16,
      });
      decipher.setAAD(etcdKey).setAuthTag(payload.subarray(Math.max(12, payload.length - 16)));
      return Buffer.concat([decipher.update(payload.subarray(12, -16)), decipher.final()]);
    }),
  secretbox: (payload, secret) =>
    attempt(() => asBuffer(xsalsa20poly1305(secret.export(), payload.subarray(0, 24)).decrypt(payload.subarray(24)))),
};

const isCipher = (provider: string): provider is KeyProvider => Object.hasOwn(ciphers, provider);

const bitsOf = (secret: KeyObject): '128' | '192' | '256' => {
  const { symmetricKeySize } = secret;
  return symmetricKeySize === 16 ? '128' : symmetricKeySize === 24 ? '192' : '256';
};

/**
 * Whether a decrypted value begins like a format that the API server stores: protobuf (`k8s\0`), JSON, CBOR, or another
 * layer of encryption.
 */
export const looksStored = (value: Uint8Array): boolean =>
  /^(k8s[\0:]|\{\s*"|\xd9\xd9\xf7)/.test(asBuffer(value).toString('latin1', 0, 16));
