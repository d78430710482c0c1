/**
 * kubernetes/: decodes the values that Kubernetes' API server stores in etcd: objects in protobuf, JSON or CBOR, and
 * encrypted values. Decoding never throws: a value that cannot be read is reported as damaged. Nothing here talks to a
 * cluster.
 */
export { type DecodedValue, type Decoder, decoderFor, decoderForAny, isKubernetes } from './value.ts';
export { differOnlyInBookkeeping, managerOfWrite, withoutBookkeeping } from './changes.ts';
export { whyUnreadable } from './unreadable.ts';
export { type Readability, readabilityChecker } from './readability.ts';
export { groupKindOf, isTerminating, nameOf, objectsAt, textAt, textsAt } from './fields.ts';
export { fieldManagerCall, fieldManagerScript, isApplied, RESTORE_MANAGER } from './manifest/field-managers.ts';
export { manifestOf } from './manifest/manifest.ts';
export { namespaceOmissions, omissionDoubts, whyNotRestorable } from './manifest/omissions.ts';
export { loadTarget } from './manifest/target.ts';
export {
  type KubernetesRelease,
  parseRelease,
  releaseHas,
  releaseOfImage,
  releaseOfKubeadmConfig,
  releaseOfNodes,
  releaseText,
} from './release.ts';
export { creationRankOf } from './manifest/order.ts';
export { builtInGroupOf, builtInResources } from './built-in-resources.ts';
export { namesDefinition, namesResource } from './resource-names.ts';
export { type EncryptionConfig, parseEncryptionConfig } from './encryption/config.ts';
export { decryptValue, encryptedBy } from './encryption/decrypt.ts';
export {
  DEFAULT_ROOT,
  definitionsPath,
  parseRegistryKey,
  type RegistryKey,
  registryRoots,
  rootOf,
} from './registry-keys.ts';
