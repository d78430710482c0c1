/** Checks whether the API server could read a stored value when it lists the value's resource. */
import type { JsonObject } from '../../base/text/parse-json.ts';
import { builtInGroupOf } from './built-in-resources.ts';
import { type EncryptionConfig, type Providers, providersFor } from './encryption/config.ts';
import { decryptValue, type EncryptedBy, encryptedBy, looksStored } from './encryption/decrypt.ts';
import { nameOf, textAt } from './fields.ts';
import { DEFAULT_ROOT, OPENSHIFT_ROOT, rootOf } from './registry-keys.ts';
import { namesResource } from './resource-names.ts';
import { isComplete, isJson, isWellFormed } from './unreadable.ts';
import { type DecodedValue, decoderOfAllFormats, isKubernetes } from './value.ts';

export type Readability = { readonly encryptedBy: EncryptedBy | undefined } & (
  | { readonly state: 'readable'; readonly object: JsonObject }
  /**
   * The value is encrypted and cannot be checked, because its key is in a KMS plugin or no encryption configuration was
   * given. With `isOfOtherServer`, a configuration was given, but the value may belong to another API server.
   */
  | { readonly state: 'not-decrypted'; readonly isOfOtherServer?: true }
  /** Our decoder refuses the value, but the API server's more lenient decoder may accept it. */
  | { readonly state: 'not-decoded'; readonly reason: string }
  | { readonly state: 'damaged'; readonly reason: string }
  /**
   * The value does not look like a Kubernetes value. It is damaged if its key belongs to the API server, and otherwise
   * belongs to another program.
   */
  | { readonly state: 'foreign' }
  /**
   * No configured provider matches the value. Either the key name in its header is unknown, or it is unencrypted and
   * `identity` is not configured.
   */
  | { readonly state: 'no-provider' }
  /** The configuration has a key with the name in the value's header, but that key does not decrypt the value. */
  | { readonly state: 'wrong-key' }
);

/** @param resource the `kind` of the key's RegistryKey */
type ReadabilityCheck = (key: Uint8Array, value: Uint8Array, resource: string) => Readability;

/** @param customResources the names of the cluster's CustomResourceDefinitions */
export async function readabilityChecker(
  encryption: EncryptionConfig | undefined,
  customResources: ReadonlySet<string>,
): Promise<ReadabilityCheck> {
  const decode = await decoderOfAllFormats();
  const known = new Map<string, Coverage>();
  return (key, value, resource) => {
    const root = rootOf(Buffer.from(key).toString('latin1')) ?? '';
    const { providers, isCovered, isBuiltIn } = known.getOrInsertComputed(root + resource, () =>
      coverageOf(encryption, root, resource, customResources.has(resource)),
    );
    const by = encryptedBy(value);
    const judge = (plain: Uint8Array): Readability =>
      judgeDecoded(decode(plain), Buffer.from(plain), by, isBuiltIn ? resource : undefined);
    if (by === undefined) {
      const result = judge(value);
      return result.state === 'readable' && providers?.hasIdentity === false
        ? { state: 'no-provider', encryptedBy: by }
        : result;
    }
    if (!isWellFormed(Buffer.from(value)))
      return { state: 'damaged', reason: 'the encrypted data has an invalid length', encryptedBy: by };
    if (providers === undefined) return { state: 'not-decrypted', encryptedBy: by };
    const failed = (state: 'no-provider' | 'wrong-key'): Readability =>
      isCovered ? { state, encryptedBy: by } : { state: 'not-decrypted', isOfOtherServer: true, encryptedBy: by };
    if (by.provider === 'kms')
      return providers.kmsPlugins.some((name) => isNamed(by, name))
        ? { state: 'not-decrypted', encryptedBy: by }
        : failed('no-provider');
    if (!providers.keys.some(({ provider, name }) => provider === by.provider && isNamed(by, name)))
      return failed('no-provider');
    const plain = decryptValue(key, value, providers).value;
    // aescbc has no checksum, so a wrong key sometimes gives random bytes instead of an error.
    if (plain === undefined || !looksStored(plain)) return failed('wrong-key');
    const result = judge(plain);
    return isCovered || result.state === 'readable' ? result : failed('wrong-key');
  };
}

/** A key name may contain a colon, but the name parsed from a value's header ends at the first colon. */
const isNamed = ({ key }: EncryptedBy, name: string): boolean => name.split(':')[0] === key;

const isOpenShiftName = (resource: string): boolean => resource.endsWith('.openshift.io');

interface Coverage {
  /** The providers to try. Undefined without an encryption configuration. */
  readonly providers: Providers | undefined;
  /** Whether the API server that stores the resource is known to be the one that the configuration belongs to. */
  readonly isCovered: boolean;
  readonly isBuiltIn: boolean;
}

/**
 * Finds out whether an encryption configuration applies to a resource. Several API servers can share one etcd, each with
 * its own configuration: OpenShift has three, and an extension API server may be added to any cluster. Their keys may
 * even have the same names.
 */
function coverageOf(
  encryption: EncryptionConfig | undefined,
  root: string,
  resource: string,
  isCustom: boolean,
): Coverage {
  const isOfOpenShift = root === OPENSHIFT_ROOT;
  const builtInGroup = isOfOpenShift ? undefined : builtInGroupOf(resource);
  const isBuiltIn = builtInGroup !== undefined;
  if (encryption === undefined) return { providers: undefined, isCovered: false, isBuiltIn };
  const [plural = '', ...domain] = resource.split('.');
  const names = encryption.rules.flatMap(({ resources }) => resources).filter((name) => typeof name === 'string');
  const isNamedInFile = names.some((name) =>
    domain.length > 0 ? name === resource : name.split('.')[0] === plural && isOpenShiftName(name) === isOfOpenShift,
  );
  // The configuration of one of OpenShift's own API servers names only OpenShift's resources.
  const isOfKubernetes = !isOfOpenShift && (isBuiltIn || isCustom);
  const isCovered = isNamedInFile || (isOfKubernetes && !(root !== DEFAULT_ROOT && names.every(isOpenShiftName)));
  // The group of events is left undefined, because the configuration may list them under the core group or under
  // events.k8s.io.
  const group = isCustom ? domain.join('.') : resource === 'events' ? undefined : builtInGroup;
  if (group !== undefined) return { providers: providersFor(encryption, plural, group), isCovered, isBuiltIn };
  // Without the resource's API group, no rule can be matched, so all providers of the configuration are tried.
  const kmsPlugins = encryption.rules.flatMap((rule) => rule.kmsPlugins);
  return { providers: { keys: encryption.keys, kmsPlugins, hasIdentity: true }, isCovered, isBuiltIn };
}

function judgeDecoded(
  decoded: DecodedValue,
  bytes: Buffer,
  by: EncryptedBy | undefined,
  builtInResource: string | undefined,
): Readability {
  const damaged = (reason: string): Readability => ({ state: 'damaged', reason, encryptedBy: by });
  if (decoded.type === 'damaged') {
    const mayBeValid = decoded.limit === 'json' || (decoded.limit !== undefined && isComplete(bytes));
    return mayBeValid ? { state: 'not-decoded', reason: decoded.reason, encryptedBy: by } : damaged(decoded.reason);
  }
  if (decoded.type !== 'kubernetes') {
    if (!isKubernetes(bytes)) return by ? damaged('it decrypts to no object') : { state: 'foreign', encryptedBy: by };
    if (!isJson(bytes)) return damaged('it is not valid JSON');
    if (decoded.type === 'json') return { state: 'foreign', encryptedBy: by };
    const limit = decoded.type === 'text' ? decoded.reason : undefined;
    return { state: 'not-decoded', reason: limit ?? 'it is not UTF-8', encryptedBy: by };
  }
  const object = decoded.value;
  const kind = textAt(object, 'kind');
  if (builtInResource !== undefined && !namesResource(kind, builtInResource))
    return damaged(`it has the kind "${kind}"`);
  if (builtInResource !== undefined && nameOf(object) === '') return damaged('the object has no name');
  return { state: 'readable', object, encryptedBy: by };
}
