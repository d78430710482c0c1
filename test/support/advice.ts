/** Prints advice and doctor's fixes without a connection, as the library does. */
import { adviceText, spansOf } from '../../src/base/advice/render.ts';
import * as fixes from '../../src/operations/doctor/fix.ts';
import type { Advice } from '../../src/base/index.ts';

export const textOf = (value: Advice): string => adviceText(value);

export const fixText = (fix: fixes.Fix): string => fixes.fixText(fix, spansOf);

export const fixLines = (fix: fixes.Fix) => fixes.fixLines(fix, spansOf);

const KINDS: unknown[] = ['sequence', 'command', 'flags', 'choice'];

/** Copies a result, with text in the place of all its advice. */
export function withText(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withText);
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  if ('kind' in value && KINDS.includes(value.kind)) return textOf(value as Advice);
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withText(inner)]));
}
