/** Access to objects of any kind and version. A field that is missing or has another type reads as empty. */
import { isObject } from '../../base/is-object.ts';
import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';

type Value = JsonValue | undefined;

export const valueAt = (root: Value, ...path: readonly string[]): Value => follow(root, path);

function follow(root: Value, path: readonly string[]): Value {
  let value = root;
  for (const name of path) {
    if (!isObject(value) || !Object.hasOwn(value, name)) return undefined;
    value = value[name];
  }
  return value;
}

export function textAt(root: Value, ...path: readonly string[]): string {
  const value = follow(root, path);
  return typeof value === 'string' ? value : '';
}

export function objectAt(root: Value, ...path: readonly string[]): JsonObject {
  const value = follow(root, path);
  return isObject(value) ? value : {};
}

export function objectsAt(root: Value, ...path: readonly string[]): JsonObject[] {
  const value = follow(root, path);
  return Array.isArray(value) ? value.filter(isObject) : [];
}

export function textsAt(root: Value, ...path: readonly string[]): string[] {
  const value = follow(root, path);
  return Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];
}

/** Removes fields from an object and returns them. */
export function remove(object: JsonObject, ...names: readonly string[]): JsonObject {
  const removed: JsonObject = {};
  for (const name of Object.keys(object)) {
    if (!names.includes(name)) continue;
    removed[name] = object[name] ?? null;
    Reflect.deleteProperty(object, name);
  }
  return removed;
}

export const nameOf = (object: Value): string => textAt(object, 'metadata', 'name');

/** Whether the object's deletion has begun. Kubernetes removes such an object as soon as its finalizers are done. */
export const isTerminating = (object: Value): boolean => textAt(object, 'metadata', 'deletionTimestamp') !== '';

/** The kind with its API group, because custom resources reuse names: `Service`, `Service.serving.knative.dev`. */
export function groupKindOf(object: Value): string {
  const [group, version] = textAt(object, 'apiVersion').split('/');
  return textAt(object, 'kind') + (version === undefined ? '' : `.${group}`);
}
