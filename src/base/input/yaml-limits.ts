/** The limits of YAML input. Aliases and merge keys let a small file stand for a document of any size. */
import { isObject } from '../is-object.ts';
import { checkLimit } from './limits.ts';
import { TextError } from '../text/text-error.ts';

/** The options for js-yaml. Its type declarations lack the limits. */
export const yamlLimits: object = { maxDepth: 100, maxTotalMergeKeys: 1_000_000 };
const MAX_EXPANDED_DEPTH = 500;

/** Says which limit a text exceeds, if that is the reason for an error of js-yaml. */
export function exceededYamlLimit(reason: string): string | undefined {
  if (reason.startsWith('nesting exceeded')) return 'a value is nested deeper than 100 levels';
  if (reason.startsWith('merge keys exceeded')) return 'more than 1,000,000 keys are merged with <<';
  return reason.startsWith('abnormal merge sequence') ? 'more than 100 mappings are merged with one <<' : undefined;
}

/** A schema may turn a scalar into an instance of a class. */
const isCollection = (value: unknown): value is object =>
  Array.isArray(value) || (isObject(value) && Object.getPrototypeOf(value) === Object.prototype);

/**
 * Limits the size of a document with its aliases expanded. Each shared value is measured only once.
 * @param maxBytes by default, enough for any file of settings without aliases
 */
export function checkExpansion(document: unknown, path?: string, maxBytes = 2 * 1024 * 1024): void {
  const sizes = new Map<object, number>();
  const sizeOf = (value: unknown, depth: number): number => {
    if (!isCollection(value)) return String(value).length + 1;
    if (depth > MAX_EXPANDED_DEPTH) throw new TextError(`aliases nest a YAML value deeper than ${depth - 1} levels`);
    const known = sizes.get(value);
    if (known !== undefined) return known;
    let size = 1;
    if (Array.isArray(value)) for (const item of value) size += sizeOf(item, depth + 1);
    else for (const [key, item] of Object.entries(value)) size += key.length + sizeOf(item, depth + 1);
    sizes.set(value, size);
    return size;
  };
  checkLimit(sizeOf(document, 0), { name: 'the document with its aliases expanded', maxBytes }, path);
}
