import type { JsonObject, JsonValue } from './parse-json.ts';

/** Whether a value parsed from JSON or YAML is an object with fields, and not null or an array. */
export function isObject(value: JsonValue | undefined): value is JsonObject;
export function isObject(value: unknown): value is Readonly<Record<string, unknown>>;
export function isObject(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
