/** What the documentation says of this repository: links, paths, modules and variables that exist. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { version } from '../../tools/project.ts';
import { anchorOf } from '../../tools/site/anchors.ts';
import { tierOf } from '../tiers.ts';

const pages = [
  'README.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  ...readdirSync('docs', { recursive: true, encoding: 'utf8' }).map((name) => join('docs', name)),
]
  .filter((path) => path.endsWith('.md'))
  .map((path) => ({ path, text: readFileSync(path, 'utf8') }));
const textOf = (path: string): string => pages.find((page) => page.path === path)?.text ?? '';

const anchors = (text: string): string[] =>
  [...text.matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) => anchorOf(heading));

describe.each(pages)('$path', ({ path, text }) => {
  it('a documentation page links only to files and headings that exist', () => {
    const links = [...text.matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]*))?\)/g)];
    const broken = links.filter(([, file = '', anchor]) => {
      const target = file === '' ? path : join(dirname(path), file);
      return !existsSync(target) || (anchor !== undefined && !anchors(readFileSync(target, 'utf8')).includes(anchor));
    });
    expect(broken.map(([link]) => link)).toEqual([]);
  });

  it('a documentation page mentions only files and folders that exist', () => {
    const named = [...text.matchAll(/(?:^|[\s`(])((?:src|test|tools|\.ci)\/[\w./-]*[\w/])/gm)].map(
      ([, name]) => name ?? '',
    );
    expect(named.filter((name) => !existsSync(name))).toEqual([]);
  });
});

it('the changelog begins with the release number of package.json, and its headings are falling release numbers', () => {
  const headings = [...textOf('CHANGELOG.md').matchAll(/^## (?!Unreleased)(.*)$/gm)].map(([, heading = '']) => heading);
  expect(headings[0]).toBe(version);
  expect(headings.filter((heading) => !/^\d+\.(\d+\.\d+|x)$/.test(heading))).toEqual([]);
  expect(headings).toEqual([...new Set(headings)].sort((a, b) => b.localeCompare(a, 'en', { numeric: true })));
});

it('the index lists every page, except the pages that the list of commands links to', () => {
  const isInIndex = (path: string): boolean =>
    textOf('docs/README.md').includes(`](${relative('docs', path)})`) ||
    textOf('docs/reference/commands.md').includes(`](${relative('docs/reference', path)}`);
  expect(pages.map(({ path }) => path).filter((path) => /^docs\/(?!README)/.test(path) && !isInIndex(path))).toEqual(
    [],
  );
});

it('docs/internals/architecture.md lists each module', () => {
  const [table = ''] = /^\| module \|.*\n(\|.*\n)+/m.exec(textOf('docs/internals/architecture.md')) ?? [];
  const folders: string[] = table.match(/(?<=^\| `)[\w/-]+/gm) ?? [];
  const modules = readdirSync('src').flatMap((name) =>
    folders.includes(name) ? name : readdirSync(`src/${name}`).map((module) => `${name}/${module}`),
  );
  expect(folders.sort()).toEqual(modules.sort());
});

it('each safety rule in docs/internals/architecture.md names a test that npm test runs', () => {
  const [table = ''] =
    /(?<=^## Safety rules\n[^]*?\|---\|\n)(\|.*\n)+/m.exec(textOf('docs/internals/architecture.md')) ?? [];
  const hasQuickTest = (row: string): boolean =>
    (row.match(/test\/[\w./-]+\.test\.ts/g) ?? []).some((file) => tierOf(file) === 'quick');
  expect(
    table
      .trimEnd()
      .split('\n')
      .filter((row) => !hasQuickTest(row)),
  ).toEqual([]);
});

it('docs/internals/test-suites.md lists every environment variable that the tests read', () => {
  const sources = readdirSync('test', { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  const read = sources.flatMap((name) =>
    [...readFileSync(join('test', name), 'utf8').matchAll(/process\.env(?:\.|\[')([A-Z_\d]+)/g)].map(
      ([, variable]) => variable,
    ),
  );
  const others = ['PATH', 'HOME', 'NODE_EXTRA_CA_CERTS'];
  const documented = textOf('docs/internals/test-suites.md');
  const missing = new Set(read.filter((name = '') => !others.includes(name) && !documented.includes(`\`${name}\``)));
  expect([...missing]).toEqual([]);
});
