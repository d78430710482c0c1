/** docs/reference/json.md and its generator. test/integration/cli/json-reference.test.ts compares the page with real output. */
import { readFileSync } from 'node:fs';
import * as ts from 'typescript/ast';
import { expect, it } from 'vitest';
import { connectionFlags } from '../../../src/cli/connection/contexts/connection.ts';
import { flagName } from '../../../src/cli/flags/index.ts';
import { withJsonTables } from '../../../tools/generate/json-reference.ts';
import { pathOf, placeOf, sourceNodes } from '../../support/source-nodes.ts';

const page = readFileSync('docs/reference/json.md', 'utf8');

it('the tables of docs/reference/json.md match the types of the documents', () => {
  expect(page, 'run `npm run generate:reference`').toBe(withJsonTables(page));
});

it('the generator writes a table again that was changed by hand', () => {
  const changed = page.replace('| `took_ms` | number |', '| `took_ms` | string |');
  expect(changed).not.toBe(page);
  expect(withJsonTables(changed)).toBe(page);
});

it('the generator refuses a page that lacks the table of a document', () => {
  expect(() => withJsonTables(page.replace('<!-- fields of WalJson -->', ''))).toThrow('needs a table for WalJson');
});

it('docs/reference/json.md lists each setting of a context', () => {
  const names = connectionFlags.map((flag) => flagName(flag).replaceAll('-', '_'));
  const table = /<!-- fields of ContextJson -->.*?<!-- end -->/s.exec(page)?.[0] ?? '';
  expect(names.filter((name) => !new RegExp(`^\\| \`${name}\\??\` `, 'm').test(table))).toEqual([]);
});

it("our own reports name each field of an object, so that the type checker compares it with the manual's types", () => {
  const calls = sourceNodes(/\b(jsonObject|structOf)[<(]/)
    .filter(ts.isCallExpression)
    .filter((call) => pathOf(call).startsWith('src/cli/command'));
  const isUnchecked = ({ expression, arguments: [fields] }: ts.CallExpression): boolean =>
    fields !== undefined &&
    ts.isObjectLiteralExpression(fields) &&
    (expression.getText() === 'structOf' ||
      (expression.getText() === 'jsonObject' && fields.properties.some(ts.isSpreadAssignment)));
  expect(calls.filter(({ expression }) => expression.getText() === 'jsonObject').length).toBeGreaterThan(30);
  expect(calls.filter(isUnchecked).map(placeOf)).toEqual([]);
});
