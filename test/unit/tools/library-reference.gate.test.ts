/** docs/reference/library.md and its generator. */
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import * as embedded from '../../../src/embed/index.ts';
import * as client from '../../../src/library/index.ts';
import * as operations from '../../../src/library/operations/index.ts';
import { withLibraryReference } from '../../../tools/generate/library-reference.ts';

const page = readFileSync('docs/reference/library.md', 'utf8');

it("the library's reference matches the exported types and their comments", () => {
  expect(page, 'run `npm run generate:reference`').toBe(withLibraryReference(page));
});

it('the generator writes a default again that was changed by hand', () => {
  const changed = page.replace('| `timeoutMs` | `number` | 5,000 |', '| `timeoutMs` | `number` | 6,000 |');
  expect(changed).not.toBe(page);
  expect(withLibraryReference(changed)).toBe(page);
});

it('the page names each export that the entry points have at run time', () => {
  const names = [client, embedded, operations].flatMap((exports) => Object.keys(exports));
  expect(names.filter((name) => !page.includes(`### ${name}\n`) && !page.includes(`| \`${name}\` |`))).toEqual([]);
});

it('the page describes each method that a client has at run time', async () => {
  const etcd = await client.connect({ endpoints: 'http://127.0.0.1:1' });
  onTestFinished(() => etcd.close());
  const owners = [etcd, Object.getPrototypeOf(etcd)].filter((owner) => owner !== Object.prototype);
  const methods = owners
    .flatMap((owner) => Object.getOwnPropertyNames(owner))
    .filter((name) => name !== 'constructor' && typeof Reflect.get(etcd, name) === 'function');
  expect(methods).toContain('transaction');
  expect(methods.filter((name) => !page.includes(`#### Etcd.${name}\n`))).toEqual([]);
});

it('no option hides its default in the column of meanings', () => {
  const rows = page.split('\n').filter((line) => /^\| `\S+` \| `.*` \| (none|`false`) \|/.test(line));
  expect(rows.length).toBeGreaterThan(20);
  expect(rows.filter((row) => /default/i.test(row))).toEqual([]);
});

it('a link in a comment stays a link', () => {
  expect(page).toContain('One of [the codes](doctor-codes.md)');
});
