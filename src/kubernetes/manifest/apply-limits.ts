/** Objects that `kubectl create` accepts, but server-side apply rejects or changes. */
import { formatJson, type JsonObject, type JsonValue } from '../../base/index.ts';
import { isObject, objectsAt } from '../fields.ts';

/** The API server reads an applied object as YAML, in which kubectl leaves these characters unescaped. */
const INVALID_IN_YAML = /[\u007f-\u0084\u0086-\u009f\ufffe\uffff]/;
const YAML_LINE_BREAK = '\u0085';

/** The lists in which only server-side apply forbids duplicates, with the fields that identify an item. */
const LIST_KEYS: ReadonlyMap<string, readonly string[]> = new Map([
  ['env', ['name']],
  ['ports', ['containerPort', 'protocol']],
  ['imagePullSecrets', ['name']],
  ['hostAliases', ['ip']],
]);

/** @param isCustom whether it is a custom resource, whose lists have rules of their own */
export function applyWarnings(object: JsonObject, isCustom: boolean): string[] {
  const warnings = new Set<string>();
  const rejects = (what: string): unknown =>
    warnings.add(`kubectl apply --server-side rejects ${what}; restore this object with kubectl create`);
  const visit = (value: JsonValue | undefined): void => {
    if (typeof value === 'string') {
      if (INVALID_IN_YAML.test(value)) rejects('its control characters');
      else if (value.includes(YAML_LINE_BREAK))
        warnings.add('kubectl apply --server-side turns its U+0085 into a space; use kubectl create or replace');
    } else if (Array.isArray(value)) value.forEach(visit);
    else if (isObject(value)) {
      for (const [name, child] of Object.entries(value)) {
        if (!isCustom && hasDuplicates(value, name)) rejects(`its duplicates in ${name}`);
        visit(name);
        visit(child);
      }
    }
  };
  visit(object);
  return [...warnings];
}

function hasDuplicates(parent: JsonObject, list: string): boolean {
  const [first, ...others] = LIST_KEYS.get(list) ?? [];
  if (first === undefined) return false;
  const items = objectsAt(parent, list).filter((item) => first in item);
  return (
    new Set(items.map((item) => formatJson([first, ...others].map((key) => item[key] ?? null)))).size < items.length
  );
}
