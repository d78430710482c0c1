import type { JsonObject } from '../../../base/text/parse-json.ts';
import { objectAt, objectsAt, remove, valueAt } from '../fields.ts';
import type { Target } from './target.ts';

export interface ManifestOptions {
  /** The CustomResourceDefinition of a custom resource. */
  readonly definition?: JsonObject | undefined;
  /** Whether the object is a custom resource. This can be true even if its CustomResourceDefinition is unknown. */
  readonly isCustom?: boolean;
  /** If true, applying the manifest of a PersistentVolume detaches the existing volume from its deleted claim. */
  readonly rebind?: boolean;
  /** Without a target, the manifest is for a current cluster, and keeps even the fields that have been retired. */
  readonly target?: Target;
}

/** A manifest that is being built. */
export interface Draft extends ManifestOptions {
  /** The object as stored. */
  readonly stored: JsonObject;
  /** The copy that is edited, and its `spec`. */
  readonly object: JsonObject;
  readonly spec: JsonObject;
  readonly warnings: string[];
}

export function removeAnnotations({ object }: Draft, ...names: readonly string[]): void {
  remove(objectAt(object, 'metadata', 'annotations'), ...names);
}

/** Whether a client set a field of `spec`. Values that Kubernetes assigns have no entry in the managed fields. */
export const isSetByClient = ({ stored }: Draft, ...path: readonly string[]): boolean =>
  objectsAt(stored, 'metadata', 'managedFields').some(
    (entry) => valueAt(entry, 'fieldsV1', 'f:spec', ...path) !== undefined,
  );
