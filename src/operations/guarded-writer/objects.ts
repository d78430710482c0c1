import { rawText } from '../../base/index.ts';
import { isKubernetes, rootOf } from '../../ecosystem/kubernetes/index.ts';

const OPENING_BRACE = 0x7b;

export const isInRegistry = (key: Uint8Array): boolean => rootOf(rawText(key)) !== undefined;

/**
 * Whether a value is an object that Kubernetes' API server has stored under this key. Only the API server writes the
 * binary and encrypted formats, but a manifest in JSON may be stored under any key.
 */
export const isApiServerObject = (key: Uint8Array, value: Uint8Array): boolean =>
  (value[0] !== OPENING_BRACE || isInRegistry(key)) && isKubernetes(value);
