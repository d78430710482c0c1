/**
 * Damages valid files in small ways. import must refuse each file, or read it as an independent parser does: the package
 * `json5` for JSON, and the package `yaml` for YAML and for the bare words and `#` comments that JSON5 lacks.
 */
import * as fc from 'fast-check';
import JSON5 from 'json5';
import { expect, it } from 'vitest';
import { type Document, isAlias, isMap, isScalar, isSeq, parseAllDocuments, stringify, type YAMLMap } from 'yaml';
import { attempt } from '../../../../src/base/index.ts';
import { OperationError } from '../../../../src/base/operation-error.ts';
import { byDepth } from '../../../support/depth.ts';
import { pairsOf } from './importing.ts';

type Pairs = [key: string, value: string][];

const RUNS = byDepth({ gate: 200, full: 2000, soak: 20_000 });

const name = fc.constantFrom('/db/host', '/db/port', 'mode', 'a b', '7', '007', 'größe', 'x:y', 'on', '/u/{id}');
const words = [
  'db1',
  '',
  '0640',
  '+15550100',
  '1.10',
  'two words',
  'http://a:1/b',
  "it's",
  'say "hi"',
  'a\nb\n',
  'a # b',
  '€',
];
const leaf = fc.constantFrom<unknown>(8080, -1.5, 0, true, false, null, ...words);
const mapOf = (value: fc.Arbitrary<unknown>) => fc.dictionary(name, value, { minKeys: 1, maxKeys: 4 });
const nest = (value: fc.Arbitrary<unknown>) => fc.oneof(leaf, mapOf(value), fc.array(value, { maxLength: 3 }));
const content = mapOf(nest(nest(leaf)));

const jsonFile = fc
  .tuple(content, fc.constantFrom('', '  ', '\t'))
  .map(([value, indent]) => `${JSON.stringify(value, undefined, indent)}\n`);

const yamlFile = fc.oneof(
  { weight: 5, arbitrary: content.map((value) => stringify(value)) },
  content.map((value) => stringify(value, { indentSeq: false, defaultStringType: 'QUOTE_DOUBLE', directives: true })),
  content.map((value) => stringify(value, { collectionStyle: 'flow', lineWidth: 40 })),
  fc.constant(
    '# keys\nbase: &base\n  mode: 0640\n  zip: 01097\ncopy:\n  <<: *base\n  ids: [0x1F, 1e3, .5, True, ~]\n---\n',
  ),
);

const INSERTS = [...',:"\'{}[]#-&*!|>?\\ \t\n0x.'.split(''), '// ', '/* c */', ': ', '---\n', '  '];

/** Deletes, inserts or replaces a character, cuts the file off, or deletes, repeats or comments out a line. */
const damage = fc
  .record({ kind: fc.nat(8), place: fc.noBias(fc.nat(9999)), insert: fc.constantFrom(...INSERTS) })
  .map(({ kind, place, insert }) => (file: string): string => {
    const at = place % (file.length + 1);
    const lines = file.split('\n');
    const withLine = (change: (line: string) => string[]): string =>
      lines.flatMap((line, index) => (index === place % lines.length ? change(line) : [line])).join('\n');
    if (kind < 2) return file.slice(0, at) + file.slice(at + 1);
    if (kind < 5) return file.slice(0, at) + insert + file.slice(kind === 4 ? at + 1 : at);
    if (kind === 5) return file.slice(0, at);
    if (kind === 6) return withLine((line) => (place % 7 < 3 ? [] : [line, line]));
    return withLine((line) => [kind === 7 ? line.replace(/^\s*/, '$&// ') : `${line} // a comment`]);
  });

const orRefused = (reading: Promise<Pairs>): Promise<Pairs | undefined> =>
  reading.catch((error: unknown) => {
    if (error instanceof OperationError) return undefined;
    throw error;
  });

function checkJson(file: string, pairs: Pairs): void {
  // A line --- before or after the object is YAML's mark of a document.
  const expected = attempt(() => JSON5.parse<Record<string, unknown>>(file.replace(/^---\n|\n---\n$/, '')));
  // Numbers that JSON lacks, such as .5 and 0x80, keep their text, as they do in YAML.
  if (expected !== undefined && /: (\.\d|0x|\d+\.\D)/.test(file)) return checkYaml(file, pairs);
  // Neither parser knows both bare words and these comments, and a comment means the same as a space.
  if (expected === undefined) return checkYaml(file.replace('/* c */', ' '), pairs);
  const read = pairs.map(([key, value]) => [key, typeof expected[key] === 'string' ? value : JSON.parse(value)]);
  expect(Object.fromEntries(read)).toEqual(expected);
}

const resolved = (node: unknown, document: Document): unknown => (isAlias(node) ? node.resolve(document) : node);
const textOf = (node: unknown): string => (isScalar(node) ? (node.source ?? '') : '');

function membersOf(map: YAMLMap, document: Document): Map<string, unknown> {
  const members = new Map<string, unknown>();
  for (const { key, value } of map.items) {
    const node = resolved(value, document);
    expect(isScalar(resolved(key, document))).toBe(true);
    const sources = isSeq(node) ? node.items.map((item) => resolved(item, document)) : [node];
    if (textOf(key) !== '<<' || !sources.every(isMap)) {
      members.set(textOf(resolved(key, document)), node);
      continue;
    }
    for (const [inner, merged] of sources.flatMap((source) => [...membersOf(source, document)])) {
      members.set(inner, members.get(inner) ?? merged);
    }
  }
  return members;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function jsonOf(node: unknown, document: Document): string {
  if (isSeq(node)) return `[${node.items.map((item) => jsonOf(resolved(item, document), document)).join(',')}]`;
  if (isMap(node)) {
    const members = [...membersOf(node, document)];
    return `{${members.map(([key, value]) => `${JSON.stringify(key)}:${jsonOf(value, document)}`).join(',')}}`;
  }
  const value = isScalar(node) ? node.value : null;
  if (typeof value !== 'number') return JSON.stringify(value);
  return isJson(textOf(node)) ? textOf(node) : JSON.stringify(textOf(node));
}

/**
 * Go's and Python's parsers accept three things that YAML forbids, and so does import: a comment without a space before
 * it, a second `<<` in a map, and lines within brackets or quotes that are not indented.
 */
function documentsOf(file: string): Document[] {
  const documents = [
    ...parseAllDocuments(file, { uniqueKeys: (a, b) => textOf(a) === textOf(b) && textOf(a) !== '<<' }),
  ];
  const errors = documents
    .flatMap((document) => document.errors)
    .filter(({ message }) => !message.startsWith('Comments must'));
  const [first] = errors;
  if (first !== undefined && /^Flow .* must be sufficiently indented/.test(first.message) && file.length < 2000) {
    return documentsOf(`${file.slice(0, first.pos[0])}        ${file.slice(first.pos[0])}`);
  }
  const lineEnd = first?.message.startsWith('Missing closing') ? file.indexOf('\n', first.pos[0]) + 1 : 0;
  if (lineEnd > 0 && file.length < 2000)
    return documentsOf(file.slice(0, lineEnd) + file.slice(lineEnd).replace(/^\n*/, '$&        '));
  // The package takes an escaped quote at the end of a line for the closing quote. It also rejects a tab that indents no
  // data, and a key in the line of the first ---, although neither changes the meaning.
  const respaced = file
    .replace(/\\"\n(?=\S)/, '$&        ')
    .replace(/^\t(?=---\n)|(?<=\n)\t$/, '')
    .replace(/^---[ \t]+/, '---\n');
  if (first !== undefined && respaced !== file) return documentsOf(respaced);
  expect(errors.map(({ message }) => message)).toEqual([]);
  return documents;
}

function checkYaml(file: string, pairs: Pairs): void {
  const read = documentsOf(file).flatMap((document): unknown[] => {
    const { contents } = document;
    if (!isMap(contents)) return textOf(contents).trim() === '' && !isSeq(contents) ? [] : ['no mapping'];
    return [
      Array.from(membersOf(contents, document), ([key, node]) => [
        key,
        isMap(node) || isSeq(node) ? jsonOf(node, document) : textOf(node),
      ]),
    ];
  });
  expect([pairs]).toEqual(read);
}

it.each([
  { format: 'JSON', fileName: 'seed.json', files: jsonFile, check: checkJson },
  { format: 'JSON', fileName: '-', files: jsonFile, check: checkJson },
  { format: 'YAML', fileName: 'seed.yaml', files: yamlFile, check: checkYaml },
])(
  'damaged $format from $fileName is refused, or is read as an independent parser reads it',
  async ({ fileName, files, check }) => {
    const outcomes = { read: 0, refused: 0 };
    const property = fc.property(files, damage, async (valid, damaged) => {
      check(valid, await pairsOf(valid, { fileName }));
      const file = damaged(valid);
      const pairs = await orRefused(pairsOf(file, { fileName }));
      outcomes[pairs === undefined ? 'refused' : 'read']++;
      try {
        if (pairs !== undefined) check(file, pairs);
      } catch (cause) {
        throw new Error(`${JSON.stringify(file)} was read as ${JSON.stringify(pairs)}`, { cause });
      }
    });
    await fc.assert(property, { numRuns: RUNS });
    expect(Math.min(outcomes.read, outcomes.refused)).toBeGreaterThan(RUNS / 10);
  },
);

it.each(['"mode": "on\n"a b": []\n', 'mode: "[]\n"007":\n  - a: 1\n'])(
  'the quote in %j that is closed by the opening quote of the next key is refused',
  async (file) => {
    await expect(pairsOf(file, { fileName: 'seed.yaml' })).rejects.toThrow('a quote is not closed');
  },
);

it.each(['a:\n  -\n- x\n', 'a:\n  - - #c\n  - x\n', 'a:\n  - -\n  -\n', 'a:\n  - x\n  -\n-\n  - y\n'])(
  'the dash in %j that follows an empty item with a lower indentation is refused',
  async (file) => {
    await expect(pairsOf(file, { fileName: 'seed.yaml' })).rejects.toThrow('bad indentation of a sequence entry');
  },
);

it('a list with empty items is read, whatever dashes its anchor, comments and values contain', async () => {
  const file = 'a: &x-y # - c\n  -\n  - |\n    -\n     - z\n  - # - c\n  - - 1\n    - -2\n  -\nb: *x-y\n';
  const list = JSON.stringify([null, '-\n - z\n', null, [1, -2], null]);
  expect(await pairsOf(file, { fileName: 'seed.yaml' })).toEqual([
    ['a', list],
    ['b', list],
  ]);
});

it.each(['{"a": {"port": 808: , "b": 1}}', '{"host": db1:, "b": 1}', '{"host": db1:}'])(
  'the word that ends with a colon in %s is refused',
  async (file) => {
    await expect(pairsOf(file, { fileName: 'seed.json' })).rejects.toThrow(OperationError);
  },
);
