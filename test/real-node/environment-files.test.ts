/** Real systemd judges our reader of environment files. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readEnvironmentFile } from '../../src/host/machine/supervisors/systemd/environment-file.ts';
import { describeOnNode } from '../support/real-node/index.ts';

const FILES = 600;

const starts = [
  'ETCD_A=',
  'ETCD_B=',
  ' ETCD_C = ',
  'export ETCD_D=',
  'ETCD_E',
  '#',
  '; ',
  '#ETCD_F=',
  '=',
  'ETCD-G=',
  '',
];
const parts = [
  'a',
  'b c',
  ' ',
  '\t',
  '"',
  "'",
  '"d"',
  "'e'",
  '\\',
  '\\\\',
  '#',
  ' # f',
  '$g',
  '`',
  '=',
  '\u00fc',
  '\u0001',
];
const line = fc
  .tuple(
    fc.constantFrom(...starts),
    fc.array(fc.constantFrom(...parts), { maxLength: 5 }),
    fc.constantFrom('\n', '\n', '\n', '\r\n', '\r', '\\\n', '\\\r\n', ''),
  )
  .map((pieces) => pieces.flat().join(''));
const file = fc
  .tuple(
    fc.constantFrom('', '', '', '\ufeff'),
    fc.array(line, { minLength: 1, maxLength: 6 }),
    fc.oneof({ weight: 8, arbitrary: fc.constant('utf8' as const) }, fc.constantFrom('latin1', 'utf16le')),
  )
  .map(([mark, lines, encoding]) => Buffer.from(mark + lines.join(''), encoding));

describeOnNode('environment files', { kind: 'systemd' }, (node) => {
  it(`systemd and our reader give the same variables for ${FILES} generated files`, async () => {
    const files = await fc.sample(file, { numRuns: FILES });
    const script = `while read -r content; do
        base64 -d <<<"$content" >/run/sample.env
        systemd-run --quiet --pipe --collect --property=EnvironmentFile=-/run/sample.env env -0 </dev/null | base64 -w0
        echo
      done`;
    const stdin = { text: files.map((bytes) => `${bytes.toString('base64')}\n`).join('') };
    const outputs = (await node.must(script, { stdin })).trimEnd().split('\n');
    const ofSystemd = outputs.map((output) =>
      Buffer.from(output, 'base64')
        .toString()
        .split('\0')
        .filter((variable) => variable.startsWith('ETCD')),
    );
    const ours = files.map((bytes) =>
      [...(readEnvironmentFile(bytes, 'sample.env', node.root)?.env ?? [])]
        .map(([name, { value }]) => `${name}=${value}`)
        .filter((variable) => variable.startsWith('ETCD')),
    );
    const labelled = (all: string[][]) => all.map((each, at) => [files[at]?.toString('latin1'), each.toSorted()]);
    expect(labelled(ours)).toEqual(labelled(ofSystemd));
    expect(ofSystemd.filter((variables) => variables.length > 0).length).toBeGreaterThan(FILES / 3);
  });
});
