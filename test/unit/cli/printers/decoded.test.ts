import * as fc from 'fast-check';
import { load } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { valueChanges } from '../../../../src/cli/printers/decoded/changes.ts';
import { type Decoder, decoderForAny } from '../../../../src/ecosystem/kubernetes/index.ts';
import type { KeyValue } from '../../../../src/protocol/wire/index.ts';
import { yamlText } from '../../../../src/cli/printers/decoded/yaml-text.ts';
import { diffLines } from '../../../../src/cli/printers/decoded/line-diff.ts';

/** Strings that YAML readers would take for another type unless they are quoted, mixed with ordinary strings. */
const texts = fc.oneof(
  fc.string({ unit: 'grapheme' }),
  fc.string({
    unit: fc.constantFrom('a', ' ', '\n', ':', '#', '-', '"', '\t', '1', '.', '|', '\r', '\u0085', '\ufeff'),
  }),
  fc.constantFrom('true', 'No', 'null', '~', '1e3', '0x1f', '1_000', '12:30', '2026-12-01', '.5', '-', '- a', 'a: b'),
  fc.constantFrom(
    '10.1.2.3/24',
    '100m',
    '64Mi',
    '1.2',
    'nginx:1.29',
    'a #b',
    '<<',
    '=',
    '?',
    '',
    '\n',
    'a\n\n',
    ' a\nb',
  ),
);

describe('yamlText', () => {
  it('a YAML parser reads the output of yamlText as the original value', async () => {
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { depthSize: 'small' },
        texts,
        fc.integer(),
        fc.boolean(),
        fc.constant(null),
        fc.array(tie('value'), { maxLength: 4 }),
        fc.dictionary(texts, tie('value'), { maxKeys: 4 }),
      ),
    }));
    const property = fc.property(value, (any) => {
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- all that the arbitrary makes is JSON
      expect(load(yamlText(any as string))).toEqual(any);
    });
    await fc.assert(property, { seed: 15, numRuns: 3000 });
  });

  it('yamlText formats objects as kubectl does', () => {
    const containers = [{ name: 'web', image: 'nginx:1.29', args: ['-v', '--port=80'], env: [] }, 'x'];
    const data = {
      'rules.yaml': 'a: 1\n\nb: 2\n',
      plain: 'a\nb',
      empty: {},
      size: 9007199254740993n,
      at: '2026-12-01',
    };
    expect(yamlText({ containers, data })).toBe(`containers:
- name: web
  image: nginx:1.29
  args:
  - "-v"
  - "--port=80"
  env: []
- x
data:
  rules.yaml: |
    a: 1

    b: 2
  plain: |-
    a
    b
  empty: {}
  size: 9007199254740993
  at: "2026-12-01"
`);
  });
});

describe('diffLines', () => {
  const lines = (text: string): string[] => text.split('\n');
  const before = lines(
    'spec:\n  replicas: 3\n  containers:\n  - name: web\n    image: nginx:1.28\n    tty: true\nkind: A',
  );

  it('a diff shows each changed line below its parent YAML keys', () => {
    const after = lines(
      'spec:\n  replicas: 5\n  containers:\n  - name: web\n    image: nginx:1.29\n    tty: true\nkind: B',
    );
    expect(diffLines(before, after)).toEqual(
      lines(`  spec:
-   replicas: 3
+   replicas: 5
    containers:
    - name: web
-     image: nginx:1.28
+     image: nginx:1.29
- kind: A
+ kind: B`),
    );
  });

  it('a diff reads each line of a long text only a fixed number of times', () => {
    let reads = 0;
    const text = ['data:', '  hosts: |', ...Array.from({ length: 3000 }, (_, n) => `    host-${n}`)];
    const counted = new Proxy(text, { get: (...args) => (reads++, Reflect.get(...args)) });
    expect(diffLines(text.slice(0, 2), counted)).toHaveLength(text.length + 2);
    expect(reads).toBeLessThan(10 * text.length);
  });

  it('applying a diff to the first text gives the second text', async () => {
    const text = fc.array(fc.constantFrom('a:', '  b: 1', '  c: 2', '- d', ''), { maxLength: 12 });
    const property = fc.property(text, text, (first, second) => {
      const changes = diffLines(first, second);
      const removed = changes.filter((line) => line.startsWith('- ')).map((line) => line.slice(2));
      const added = changes.filter((line) => line.startsWith('+ ')).map((line) => line.slice(2));
      expect([...second, ...removed].sort()).toEqual([...first, ...added].sort());
      if (JSON.stringify(first) === JSON.stringify(second)) expect(changes).toEqual([]);
    });
    await fc.assert(property, { seed: 12 });
  });
});

const pairOf = (value: string): KeyValue => ({
  key: Buffer.from('k'),
  value: Buffer.from(value),
  create_revision: 2n,
  mod_revision: 3n,
  version: 2n,
  lease: 0n,
});
const objectWith = (metadata: object, indent = 0): KeyValue =>
  pairOf(JSON.stringify({ apiVersion: 'v1', kind: 'A', metadata }, undefined, indent));
const managedAt = (time: string): KeyValue =>
  objectWith({ managedFields: [{ manager: 'idle' }, { manager: 'loop', time }] });

describe('valueChanges', () => {
  const encodingOnly = ['# only the encoding or the encryption of the value changed'];

  it.each([
    ['nothing', managedAt('1'), managedAt('1'), []],
    ['one entry', managedAt('1'), managedAt('2'), ['# only managedFields changed, in the entry of loop']],
    ['a nameless entry', objectWith({}), objectWith({ managedFields: [{}] }), ['# only managedFields changed']],
    ['resourceVersion', objectWith({}), objectWith({ resourceVersion: '2' }), ['# only resourceVersion changed']],
    ['the spaces in an object', objectWith({}), objectWith({}, 2), encodingOnly],
    ['the spaces in other JSON', pairOf('{"a":1}'), pairOf('{ "a": 1 }'), encodingOnly],
  ])('a diff is empty only for equal bytes: a write that changes %s', async (_, before, after, expected) => {
    expect(valueChanges(before, after, await decoderForAny())).toEqual(expected);
  });

  it('a diff does not say "only managedFields" of an object that was not decoded completely', async () => {
    const decode = await decoderForAny();
    const partly: Decoder = (kv) => ({ ...decode(kv), notice: 'unknown fields: spec.42' });
    expect(valueChanges(managedAt('1'), managedAt('2'), partly)).toEqual([
      '# managedFields changed, in the entry of loop; the fields that cannot be decoded were not compared',
    ]);
  });
});
