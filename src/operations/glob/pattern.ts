import { RE2JS } from 're2js';
import { type KeyRange, prefixRange, rawText, rawTextBytes, singleKey } from '../../base/index.ts';

export interface Glob {
  /** The text before the first wildcard. Every matching key begins with it. */
  readonly prefix: Uint8Array;
  /** The range that contains all matching keys. */
  readonly range: KeyRange;
  readonly matches: (key: Uint8Array) => boolean;
}

/** A wildcard, or one character that stands for itself. Two stars that make up a whole level may match no level. */
const TOKEN = /(?<=^|\/)(?<levels>\*{2,}\/)|(?<any>\*{2,})|(?<level>\*)|(?<one>\?)|\\?(?<literal>.)/gsu;

function expressionOf({ levels, any, level, literal }: Readonly<Record<string, string | undefined>>): string {
  if (literal !== undefined) return `\\x{${literal.codePointAt(0)?.toString(16)}}`;
  if (levels !== undefined) return '(?:.*/)?';
  if (any !== undefined) return '.*';
  return level === undefined ? '[^/]' : '[^/]*';
}

/**
 * Parses a pattern. `*` and `?` match within a level, `**` also matches slashes, and a backslash makes the next
 * character literal. A character is a code point in UTF-8, or a byte that is not valid UTF-8. RE2 matches in time that
 * is linear in the length of the key, however many wildcards the pattern has.
 * @param pattern as made by `rawText`
 */
export function parseGlob(pattern: string): Glob {
  const tokens = Array.from(pattern.matchAll(TOKEN), ({ groups = {} }) => groups);
  const wildcard = tokens.findIndex(({ literal }) => literal === undefined);
  const beginning = wildcard < 0 ? tokens : tokens.slice(0, wildcard);
  const prefix = rawTextBytes(beginning.map(({ literal }) => literal).join(''));
  const expression = RE2JS.compile(tokens.map(expressionOf).join(''), RE2JS.DOTALL);
  return {
    prefix,
    range: wildcard < 0 ? singleKey(prefix) : prefixRange(prefix),
    matches: (key) => expression.testExact(rawText(key)),
  };
}
