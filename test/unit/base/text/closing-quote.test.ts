import { expect, it } from 'vitest';
import { closingQuote } from '../../../../src/base/text/closing-quote.ts';
import { openQuote } from '../../../../src/cli/command-parts/split-shell-args.ts';
import { JsonTokens } from '../../../../src/protocol/wire/json-tokens.ts';

it.each([
  ['a"b"', 0, 1],
  [String.raw`a\"b"`, 0, 4],
  [String.raw`a\\"b"`, 0, 3],
  [String.raw`\\\"`, 0, -1],
  [String.raw`\"`, 1, 1],
])('in %s, the string that begins at index %i has its closing quote at index %i', (text, from, end) => {
  expect(closingQuote(text, from)).toBe(end);
});

it('a string with more escapes than a regular expression has stack for is read as a word of txn and as JSON', () => {
  const quoted = `"${'\\n'.repeat(4e6)}"`;
  expect(openQuote(`put key ${quoted}`)).toBeUndefined();
  expect(openQuote(`put key ${quoted.slice(0, -1)}`)).toBe('"');
  expect(new JsonTokens(quoted).value().text).toHaveLength(4e6);
});
