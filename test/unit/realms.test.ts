/** Jest runs the package in a realm whose built-in classes differ from the classes that Node's own modules use. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { isAggregateError, isError, messageOf } from '../../src/base/index.ts';

const source = join(import.meta.dirname, '../../src');
const files = readdirSync(source, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .map((file) => ({ name: file.replaceAll(sep, '/'), text: readFileSync(join(source, file), 'utf8') }));

const filesWith = (pattern: RegExp): string[] => files.filter(({ text }) => pattern.test(text)).map(({ name }) => name);

it('only isError uses instanceof with a class that each realm has for itself', () => {
  const globals: string[] = runInNewContext('Object.getOwnPropertyNames(globalThis)');
  // Jest gives its realm the Uint8Array of Node.js.
  const classes = globals.filter((name) => name !== 'Uint8Array');
  expect(filesWith(new RegExp(String.raw`instanceof\s+(${classes.join('|')})\b`))).toEqual(['base/text/text-error.ts']);
});

it("only reportError calls process.emitWarning, which refuses another realm's errors", () => {
  expect(filesWith(/emitWarning\(/)).toEqual(['library/errors.ts']);
});

it("another realm's errors count as errors", () => {
  const errors: unknown[] = runInNewContext("[new RangeError('a'), new AggregateError([], 'b')]");
  expect(Array.from(errors, (error) => [isError(error), isAggregateError(error), messageOf(error)])).toEqual([
    [true, false, 'a'],
    [true, true, 'b'],
  ]);
});

it.each([null, undefined, 'Error', { name: 'AggregateError', message: '' }])(
  '%j does not count as an error',
  (value) => {
    expect([isError(value), isAggregateError(value)]).toEqual([false, false]);
  },
);
