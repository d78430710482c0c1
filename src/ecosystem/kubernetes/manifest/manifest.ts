import { isObject } from '../../../base/is-object.ts';
import type { JsonObject, JsonValue } from '../../../base/text/parse-json.ts';
import { formatJson } from '../../../base/go/json.ts';
import { groupKindOf, objectAt, objectsAt, remove, textAt, textsAt } from '../fields.ts';
import { releaseText } from '../release.ts';
import { type Draft, type ManifestOptions, removeAnnotations } from './draft.ts';
import { LAST_APPLIED } from './field-managers.ts';
import { resets, warnOfRollout } from './resets.ts';
import { convertToServedVersion } from './versions.ts';

/**
 * Characters that are invalid in YAML. kubectl leaves them unescaped, and the API server parses an applied object as
 * YAML.
 */
const INVALID_IN_YAML = /[\u007f-\u0084\u0086-\u009f\ufffe\uffff]/;
const YAML_LINE_BREAK = '\u0085';

/**
 * Lists whose duplicate items are rejected only by server-side apply. Each list name maps to the fields that identify
 * an item.
 */
const LIST_KEYS: ReadonlyMap<string, readonly string[]> = new Map([
  ['env', ['name']],
  ['ports', ['containerPort', 'protocol']],
  ['imagePullSecrets', ['name']],
  ['hostAliases', ['ip']],
  ['secrets', ['name']],
]);

/**
 * Returns warnings for an object that `kubectl create` accepts, but server-side apply rejects or changes.
 * @param isCustom whether the object is a custom resource, whose lists follow their own rules
 */
function applyWarnings(object: JsonObject, isCustom: boolean): string[] {
  const warnings = new Set<string>();
  const rejects = (what: string): unknown =>
    warnings.add(`kubectl apply --server-side rejects ${what}; restore this object with kubectl create`);
  const visit = (value: JsonValue | undefined): void => {
    if (typeof value === 'string') {
      if (!/[\u007f-\uffff]/.test(value)) return;
      if (INVALID_IN_YAML.test(value)) rejects('its control characters');
      else if (value.includes(YAML_LINE_BREAK))
        warnings.add('kubectl apply --server-side turns its U+0085 into a space; use kubectl create or replace');
    } else if (Array.isArray(value)) for (const item of value) visit(item);
    else if (isObject(value)) {
      for (const name in value) {
        const member = value[name];
        if (!isCustom && Array.isArray(member) && hasDuplicates(name, member)) rejects(`its duplicates in ${name}`);
        visit(name);
        visit(member);
      }
    }
  };
  visit(object);
  return [...warnings];
}

function hasDuplicates(name: string, list: readonly JsonValue[]): boolean {
  const keys = LIST_KEYS.get(name);
  if (keys === undefined || list.length < 2) return false;
  const [first = ''] = keys;
  const items = list.filter(isObject).filter((item) => first in item);
  return new Set(items.map((item) => formatJson(keys.map((key) => item[key] ?? null)))).size < items.length;
}

/** A manifest that kubectl can create, or the reason why no manifest can be made. */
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

/** These finalizers belong to the old object's deletion or Job, and must not be restored. */
const staleFinalizers: ReadonlySet<string> = new Set([
  'orphan',
  'foregroundDeletion',
  'batch.kubernetes.io/job-tracking',
]);

const without = (object: JsonObject, names: readonly string[]): JsonObject =>
  Object.fromEntries(Object.entries(object).filter(([name]) => !names.includes(name)));

/** `structuredClone` takes several times as long. */
const copyOf = (value: JsonValue): JsonValue =>
  Array.isArray(value) ? value.map(copyOf) : isObject(value) ? copyOfObject(value) : value;

function copyOfObject(object: JsonObject): JsonObject {
  // Spreading defines the fields, so that a field `__proto__` stays a field.
  const copy = { ...object };
  for (const name in object) {
    const member = object[name];
    if (typeof member === 'object') copy[name] = copyOf(member);
  }
  return copy;
}

/** Returns a copy of a stored object without the fields that Kubernetes assigned or that refer to a UID. */
export function manifestOf(stored: JsonObject, options: ManifestOptions): Manifest {
  const { apiVersion = null, kind = null, metadata, status: _, ...rest } = stored;
  const ownMetadata = isObject(metadata) ? without(metadata, serverMetadata) : metadata;
  const object = copyOfObject({
    apiVersion,
    kind,
    ...(ownMetadata !== undefined && { metadata: ownMetadata }),
    ...rest,
  });
  const draft: Draft = { ...options, stored, object, spec: objectAt(object, 'spec'), warnings: [] };
  const problem = convertToServedVersion(draft);
  if (problem !== undefined) return { problem };
  resets.get(groupKindOf(stored))?.(draft);
  warnOfRollout(draft);
  // Drop the last-applied annotation. Otherwise kubectl would set it to the whole manifest, and the user's next apply
  // would remove every field that is missing from the user's own file.
  removeAnnotations(draft, LAST_APPLIED);
  resetMetadata(draft);
  removeForeignFields(draft);
  return {
    object,
    warnings: [...draft.warnings, ...applyWarnings(object, options.isCustom ?? options.definition !== undefined)],
  };
}

function removeForeignFields({ object, target, warnings }: Draft): void {
  const paths = target?.removeForeignFields(object) ?? [];
  if (paths.length === 0) return;
  const which = target?.release === undefined ? "today's Kubernetes" : `Kubernetes ${releaseText(target.release)}`;
  warnings.push(`the fields ${paths.join(', ')} are left out, because ${which} does not have them`);
}

function resetMetadata({ stored, object, warnings }: Draft): void {
  const metadata = objectAt(object, 'metadata');
  if ('deletionTimestamp' in objectAt(stored, 'metadata')) warnings.push('it was being deleted');
  // Drop owner references, because a restored owner has a new UID and the garbage collector would delete this object.
  for (const owner of objectsAt(metadata, 'ownerReferences')) {
    warnings.push(`the reference to its owner ${textAt(owner, 'kind')}/${textAt(owner, 'name')} is removed`);
  }
  const finalizers = textsAt(metadata, 'finalizers').filter((name) => !staleFinalizers.has(name));
  remove(metadata, 'ownerReferences', 'finalizers');
  if (finalizers.length > 0) metadata['finalizers'] = [...new Set(finalizers)];
  if (Object.keys(objectAt(metadata, 'annotations')).length === 0) remove(metadata, 'annotations');
}
