import type { JsonObject } from './text/parse-json.ts';

/** Whether a value parsed from JSON or YAML is an object, and not null or an array. Its fields are not checked. */
export const isObject = (value: unknown): value is JsonObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
