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
  const { kindType, messageType, servingReleases } = await import('../schema.ts');
  const minor = release ?? Number.POSITIVE_INFINITY;
  const includesTarget = ({ first, last }: Releases): boolean => first <= minor && minor <= last;
  let proven = minor;

  const visited = new Map<MessageType, Field[]>();

  /** Most fields are scalars that the target has. */
  const fieldsToVisit = (type: MessageType): Field[] =>
    visited.getOrInsertComputed(type, () =>
      [...type.values()].filter((each) => typeof each.type !== 'string' || !includesTarget(each)),
    );

  function removeFrom(object: JsonObject, type: MessageType): string[] {
    const paths: string[] = [];
    for (const field of fieldsToVisit(type)) {
      const { name, shape } = field;
      const value = shape === 'embedded' ? object : object[name];
      if (value === undefined) continue;
      if (shape === 'embedded') paths.push(...removeBelow(value, field));
      else if (includesTarget(field)) for (const path of removeBelow(value, field)) paths.push(`${name}.${path}`);
      // A field can come back under another number.
      else if (![...type.values()].some((each) => each.name === name && includesTarget(each))) {
        remove(object, name);
        if (isEmpty(value)) continue;
        proven = Math.max(proven, field.first);
        paths.push(name);
      }
    }
    return paths;
  }

  function removeBelow(value: JsonValue, { type, shape }: Field): string[] {
    if (typeof type === 'string') return [];
    if (shape !== 'map' && isObject(value)) return removeFrom(value, messageType(type.message));
    const items = Array.isArray(value) ? value : isObject(value) ? Object.values(value) : [];
    return items.filter(isObject).flatMap((item) => removeFrom(item, messageType(type.message)));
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
      return type === undefined ? [] : [...new Set(removeFrom(object, type))];
    },
  };
}
