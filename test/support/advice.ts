/** Prints advice and doctor's fixes without a connection, as the library does. */
import { expect } from 'vitest';
import { messageText, spansOf as spansWith } from '../../src/base/advice/render.ts';
import * as fixes from '../../src/operations/doctor/fix.ts';
import { type Advice, asMessage, type Detail, detailsOf, type Message } from '../../src/base/index.ts';

export const textOf = (value: Detail): string => messageText(asMessage(value), {});

export const spansOf = (value: Advice) => spansWith(value, {});

/** The lines below the message of an error. */
export const linesOf = (error: unknown): string[] => detailsOf(error).map(textOf);

/** Matches the details of an error by their printed lines, which may be matchers too. */
export const printedAs = (lines: readonly unknown[]): unknown =>
  expect.toSatisfy((details: readonly Detail[]) => {
    expect(details.map(textOf)).toEqual(lines);
    return true;
  });

export const fixText = (fix: fixes.Fix): string => fixes.fixText(fix, spansOf);

export const fixLines = (fix: fixes.Fix) => fixes.fixLines(fix, spansOf);

const KINDS: unknown[] = ['sequence', 'command', 'flags', 'choice', 'cause', 'warning', 'hint', 'note'];

/** Copies a result, with text in the place of all its advice. */
export function withText(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withText);
  if (typeof value !== 'object' || value === null || Object.getPrototypeOf(value) !== Object.prototype) return value;
  if ('kind' in value && KINDS.includes(value.kind)) return textOf(value as Detail);
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withText(inner)]));
}

/** Returns the text of each warning in the calls of a mock, followed by its details if it has any. */
export const warningsIn = (calls: readonly (readonly [Message])[]): (string | string[])[][] =>
  calls.map(([{ kind, text, details }]) => {
    if (kind !== 'warning') throw new Error(`a ${kind} was reported as a warning`);
    return details === undefined ? [textOf(text)] : [textOf(text), details.map(textOf)];
  });

/** Matches a warning by its text, which may be a matcher too. */
export const warningOf = (text: unknown): unknown => ({ kind: 'warning', text });
