/** The kinds and fields that the cluster accepts for which a manifest is made. */
import { isObject } from '../../../base/is-object.ts';
import type { JsonObject, JsonValue } from '../../../base/text/parse-json.ts';
import { remove, textAt } from '../fields.ts';
import type { KubernetesRelease } from '../release.ts';
import type { Field, MessageType, Releases } from '../schema.ts';

export interface Target {
  /** Undefined stands for a current cluster of any release. */
  readonly release: KubernetesRelease | undefined;
  /** True for the API versions that the schema does not describe, such as the versions of custom resources. */
  serves(apiVersion: string, kind: string): boolean;
  /** Removes the fields that only other releases have. Returns the paths of those removed fields that were not empty. */
  removeForeignFields(object: JsonObject): string[];
  /** Returns the oldest release that has the kinds of these stored objects, and all fields that were removed so far. */
  provenRelease(stored: readonly JsonObject[]): KubernetesRelease;
}

const isEmpty = (value: JsonValue): boolean => value === '' || (isObject(value) && Object.keys(value).length === 0);

/** A release that is newer than the schema is treated like the schema's last release. */
export async function loadTarget(release: KubernetesRelease | undefined): Promise<Target> {
  const { kindType, servingReleases } = await import('../schema.ts');
  const minor = release ?? Number.POSITIVE_INFINITY;
  const includesTarget = ({ first, last }: Releases): boolean => first <= minor && minor <= last;
  let proven = minor;

  const visited = new Map<MessageType, readonly Field[]>();
  /** Most fields are scalars that the target has. */
  const fieldsToVisit = ({ fields }: MessageType): Field[] =>
    fields.filter((each) => typeof each.type !== 'string' || !includesTarget(each));

  /** @param paths receives the paths of the removed fields */
  function removeFrom(object: JsonValue, type: MessageType, paths: string[]): void {
    if (!isObject(object)) return;
    for (const field of visited.getOrInsertComputed(type, fieldsToVisit)) {
      const { name, shape } = field;
      const value = shape === 'embedded' ? object : object[name];
      if (value === undefined) continue;
      if (shape === 'embedded') removeBelow(value, field, paths);
      else if (includesTarget(field)) {
        const before = paths.length;
        removeBelow(value, field, paths);
        for (let i = before; i < paths.length; i++) paths[i] = `${name}.${paths[i]}`;
      }
      // A field can come back under another number.
      else if (!type.fields.some((each) => each.name === name && includesTarget(each))) {
        remove(object, name);
        if (isEmpty(value)) continue;
        proven = Math.max(proven, field.first);
        paths.push(name);
      }
    }
  }

  function removeBelow(value: JsonValue, { type, shape }: Field, paths: string[]): void {
    if (typeof type === 'string') return;
    if (shape !== 'map' && isObject(value)) return removeFrom(value, type, paths);
    const items = Array.isArray(value) ? value : isObject(value) ? Object.values(value) : [];
    for (const item of items) removeFrom(item, type, paths);
  }

  return {
    release,
    serves: (apiVersion, kind) => includesTarget(servingReleases(apiVersion, kind)),
    provenRelease: (stored) =>
      stored.reduce(
        (most, each) => Math.max(most, servingReleases(textAt(each, 'apiVersion'), textAt(each, 'kind')).first),
        proven,
      ),
    removeForeignFields(object) {
      const type = kindType(textAt(object, 'apiVersion'), textAt(object, 'kind'));
      const paths: string[] = [];
      if (type !== undefined) removeFrom(object, type, paths);
      return [...new Set(paths)];
    },
  };
}
