import { hasPrefix, utf8Encode } from '../../base/index.ts';
import { isKubernetes, registryRoots } from '../../ecosystem/kubernetes/index.ts';

const OPENING_BRACE = 0x7b;
const ROOTS = registryRoots.map((root) => utf8Encode(root));

export const isInRegistry = (key: Uint8Array): boolean => ROOTS.some((root) => hasPrefix(key, root));

/**
 * Whether a value is an object that Kubernetes' API server has stored under this key. Only the API server writes the
 * binary and encrypted formats, but a manifest in JSON may be stored under any key.
 */
export const isApiServerObject = (key: Uint8Array, value: Uint8Array): boolean =>
  (value[0] !== OPENING_BRACE || isInRegistry(key)) && isKubernetes(value);
