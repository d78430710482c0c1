/** What two consecutive versions of an object say about the write between them. */
import { isDeepStrictEqual } from 'node:util';
import { isObject } from '../../base/is-object.ts';
import { type JsonObject, type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { formatJson } from '../../base/go/json.ts';
import { attempt } from '../../base/index.ts';
import { objectAt, objectsAt, textAt, valueAt } from './fields.ts';
import type { DecodedValue } from './value.ts';

type Value = JsonValue | undefined;

/** The API server invents these managers for fields whose real manager it does not know. */
const PLACEHOLDERS: ReadonlySet<string> = new Set(['before-first-apply', 'ancient-changes']);

/** Removes managedFields and resourceVersion, which the API server maintains and which say nothing about the state. */
export function withoutBookkeeping(object: JsonObject): JsonObject {
  const { metadata } = object;
  if (!isObject(metadata)) return object;
  const { managedFields: _, resourceVersion: __, ...kept } = metadata;
  return { ...object, metadata: kept };
}

/** Whether both values are objects that were decoded completely, and that are equal apart from their bookkeeping. */
export function differOnlyInBookkeeping(before: DecodedValue, after: DecodedValue): boolean {
  if (before.type !== 'kubernetes' || after.type !== 'kubernetes') return false;
  if (before.notice !== undefined || after.notice !== undefined) return false;
  return isDeepStrictEqual(withoutBookkeeping(before.value), withoutBookkeeping(after.value));
}

/**
 * Returns the field manager that wrote `after`, or undefined if the objects do not show it. The API server records no
 * manager for a write that only removes fields, binds a Pod or begins a deletion, so the newest entry of managedFields
 * may belong to an earlier write.
 * @param before `created` for the first version of a key, and undefined if the previous version is compacted
 */
export function managerOfWrite(before: DecodedValue | 'created' | undefined, after: DecodedValue): string | undefined {
  if (after.type !== 'kubernetes') return undefined;
  const entries = entriesOf(after.value);
  if (before === 'created') return onlyManager(entries);
  if (before?.type !== 'kubernetes') return undefined;
  const known = new Set(entriesOf(before.value).map(identityOf));
  const renewed = entries.filter((entry) => !known.has(identityOf(entry)));
  if (renewed.length > 0) return onlyManager(renewed);
  // Times are whole seconds, so a manager's second write within a second renews no entry. But a manager owns the fields
  // that it has just changed. The entry of a write through the subresource `scale` has no time at all.
  const newest = entries.map(timeOf).toSorted().at(-1);
  return onlyManager(
    entries.filter(
      (entry) => [newest, ''].includes(timeOf(entry)) && ownsChange(entry['fieldsV1'], before.value, after.value),
    ),
  );
}

const entriesOf = (object: JsonObject): JsonObject[] =>
  objectsAt(object, 'metadata', 'managedFields').filter((entry) => !PLACEHOLDERS.has(textAt(entry, 'manager')));

const timeOf = (entry: JsonObject): string => textAt(entry, 'time');

const identityOf = (entry: JsonObject): string =>
  ['manager', 'operation', 'apiVersion', 'subresource', 'time'].map((name) => textAt(entry, name)).join('\n');

function onlyManager(entries: readonly JsonObject[]): string | undefined {
  const [name, ...others] = new Set(entries.map((entry) => textAt(entry, 'manager')));
  return others.length === 0 && name !== '' ? name : undefined;
}

/**
 * Whether a set of fields includes a value that was added or changed.
 * @param fields a tree in the format FieldsV1: `f:NAME` is a field, `k:JSON` is the item of a list that has these
 * fields, and `v:JSON` is an item of a set
 */
function ownsChange(fields: Value, before: Value, after: Value): boolean {
  if (after === undefined || isDeepStrictEqual(before, after)) return false;
  const children = Object.entries(objectAt(fields));
  // An object without listed children may contain the fields of other managers.
  if (children.length === 0) return !isObject(after);
  const [childBefore, childAfter] = [childFinder(before), childFinder(after)];
  return children.some(([step, below]) => ownsChange(below, childBefore(step), childAfter(step)));
}

/** Returns a function that follows one step of FieldsV1. It indexes a list once, so that long lists take linear time. */
function childFinder(parent: Value): (step: string) => Value {
  if (!Array.isArray(parent)) return (step) => (step.startsWith('f:') ? valueAt(parent, step.slice(2)) : undefined);
  let items: Map<string, JsonValue> | undefined;
  return (step) => {
    const wanted = itemOfStep(step);
    if (wanted === undefined) return undefined;
    // All items of a list are identified by the same fields.
    const names = step.startsWith('k:') ? Object.keys(objectAt(wanted)) : undefined;
    const idOf = (item: JsonValue): string => formatJson(names?.map((name) => valueAt(item, name) ?? null) ?? item);
    items ??= new Map(parent.map((item) => [idOf(item), item]));
    return items.get(idOf(wanted));
  };
}

function itemOfStep(step: string): Value {
  return /^[kv]:/.test(step) ? attempt(() => parseJson(step.slice(2))) : undefined;
}
