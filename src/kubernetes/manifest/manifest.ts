import type { JsonObject } from '../../base/index.ts';
import { groupKindOf, objectAt, objectsAt, remove, textAt, textsAt } from '../fields.ts';
import { applyWarnings } from './apply-limits.ts';
import { type Draft, type ManifestOptions, removeAnnotations } from './draft.ts';
import { LAST_APPLIED } from './field-managers.ts';
import { resets } from './resets.ts';
import { convertToServedVersion } from './versions.ts';

/** An object that kubectl can create, or why there is none. */
type Manifest =
  | { readonly object: JsonObject; readonly warnings: readonly string[]; readonly problem?: undefined }
  | { readonly object?: undefined; readonly warnings?: undefined; readonly problem: string };

const serverMetadata = [
  'uid',
  'resourceVersion',
  'generation',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'selfLink',
  'managedFields',
];

/** They belong to a deletion or a Job of the old object. */
const staleFinalizers: ReadonlySet<string> = new Set([
  'orphan',
  'foregroundDeletion',
  'batch.kubernetes.io/job-tracking',
]);

/** Returns a copy of a stored object without what Kubernetes assigned to it or bound to a UID. */
export function manifestOf(stored: JsonObject, options: ManifestOptions): Manifest {
  const { apiVersion = null, kind = null, metadata, status: _, ...rest } = structuredClone(stored);
  const object: JsonObject = { apiVersion, kind, ...(metadata !== undefined && { metadata }), ...rest };
  const draft: Draft = { ...options, stored, object, spec: objectAt(object, 'spec'), warnings: [] };
  const problem = convertToServedVersion(draft);
  if (problem !== undefined) return { problem };
  resets.get(groupKindOf(stored))?.(draft);
  // kubectl would replace it with the whole manifest, and the next apply would remove all that its file lacks.
  removeAnnotations(draft, LAST_APPLIED);
  resetMetadata(draft);
  return {
    object,
    warnings: [...draft.warnings, ...applyWarnings(object, options.isCustom ?? options.definition !== undefined)],
  };
}

function resetMetadata({ object, warnings }: Draft): void {
  const metadata = objectAt(object, 'metadata');
  if ('deletionTimestamp' in metadata) warnings.push('it was being deleted');
  // A restored owner has a new UID, and the garbage collector deletes the dependents of the old one.
  for (const owner of objectsAt(metadata, 'ownerReferences')) {
    warnings.push(`the reference to its owner ${textAt(owner, 'kind')}/${textAt(owner, 'name')} is removed`);
  }
  const finalizers = textsAt(metadata, 'finalizers').filter((name) => !staleFinalizers.has(name));
  remove(metadata, ...serverMetadata, 'ownerReferences', 'finalizers');
  if (finalizers.length > 0) metadata['finalizers'] = finalizers;
  if (Object.keys(objectAt(metadata, 'annotations')).length === 0) remove(metadata, 'annotations');
}
