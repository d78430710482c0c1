/** Checks that YAML 1.1 readers (Python's, and Go's in kubectl) read back what both of our YAML writers print. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { yamlText } from '../../../../src/cli/printers/decoded/yaml-text.ts';
import { yamlPrinter } from '../../../../src/cli/printers/yaml.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { skipped } from '../../../support/skipped.ts';

const known =
  `2026_01_15 1_000 1_ 1__0 0_7 010 08 0x_1f 0X1F 0o17 0O17 0b1_0 0B11 -0b1 +1_0 1_0.5 1. .5 ._5 1e3 1_0e3 1E+3
  12:30 1_0:30 190:20:30.15 2026-01-15 2026-1-5 2026-01-15T10:00:00Z 2026-1-5t1:2:3Z .inf -.INF .NaN yes No ON off y N ~
  null = << 1.2.3 100m 64Mi 1.5G 8e9e05c52164694d 12345678e0123456`.split(/\s+/);
const texts = [
  ...known,
  '',
  '2026-01-15 10:00:00',
  ...(await fc.sample(fc.string({ unit: fc.constantFrom(...'0011789__..::-+eExXobT'.split('')), maxLength: 6 }), {
    seed: 1,
    numRuns: 4000,
  })),
  ...(await fc.sample(fc.string({ unit: fc.constantFrom(...'a1 \n\t:#-"\'|\u0085\u2028é'.split('')) }), {
    seed: 2,
    numRuns: 500,
  })),
];

/** An object that kubectl accepts, with each text as a value and as a name. */
const fields = Object.fromEntries(texts.map((text) => [`k${text}`, text]).concat(known.map((text) => [text, text])));
const header = 'apiVersion: example.test/v1\nkind: Texts\nmetadata: {name: texts}\n';

const writers = {
  'the writer of responses': (): string => {
    const io = fakeIo();
    yamlPrinter({ out: io.stdout, err: io.stderr, hex: false, columns: undefined }).outcome?.('', fields);
    return io.out();
  },
  'the writer of decoded values': (): string => yamlText(fields),
};

const { UNPACKED_ROOT, KUBE_BIN = '/nowhere' } = process.env;
const env = {
  ...process.env,
  ...(UNPACKED_ROOT && { PYTHONPATH: join(UNPACKED_ROOT, 'usr/lib/python3/dist-packages') }),
};
const python = 'import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin.buffer), sys.stdout, default=repr)';
const kubectl = join(KUBE_BIN, 'kubectl');

const readers = [
  {
    name: 'PyYAML',
    isThere: spawnSync('python3', ['-c', 'import yaml'], { env }).status === 0,
    read: (input: string) => execFileSync('python3', ['-c', python], { input, env }),
  },
  {
    name: 'kubectl in KUBE_BIN',
    isThere: existsSync(kubectl),
    read: (input: string) =>
      execFileSync(kubectl, ['label', '--local', '--kubeconfig=/dev/null', '-f', '-', '-o', 'json', 'a=b'], { input }),
  },
];

for (const { name, isThere, read } of readers) {
  for (const [writer, write] of Object.entries(writers)) {
    const title = `${name} reads every text of ${writer} as the same text`;
    if (!isThere) {
      skipped(title, `needs ${name}`);
      continue;
    }
    it(title, () => {
      const result: Record<string, unknown> = JSON.parse(read(header + write()).toString());
      const changed = Object.entries(fields).filter(([field, text]) => result[field] !== text);
      expect(changed).toEqual([]);
    });
  }
}
