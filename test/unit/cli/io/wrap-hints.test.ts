import { expect, it } from 'vitest';
import { pipeline } from '../../../../src/base/advice/printed-chain.ts';
import { cause, type Detail, etcdctl, explained, hint, inline } from '../../../../src/base/index.ts';
import { textOf } from '../../../support/advice.ts';
import { fakeIo, fakeRun } from '../../../support/fakes/fake-io.ts';

function wrapped(message: Detail): string {
  const io = fakeIo({ tty: true });
  fakeRun({ ...io, stderr: { ...io.stderr, hintWidth: () => 30 } }).reporter.report(message);
  return io.err().slice(0, -1);
}

it.each<[string, Detail, string]>([
  [
    'an ID',
    explained('Error: x', [hint`write the lease as 694d8b1f2a3c4e05 instead`]),
    'Error: x\n  hint: write the lease as\n    694d8b1f2a3c4e05 instead',
  ],
  [
    'a final command',
    hint`to see them: ${etcdctl`lease list --cacert=a.crt`}`,
    'hint: to see them:\n  etcdctl lease list --cacert=a.crt',
  ],
  [
    'a pipe',
    hint`as one line: ${pipeline('cat all keys', 'sort', 'head')}`,
    'hint: as one line:\n  cat all keys | sort | head',
  ],
  [
    'a command in backticks',
    hint`first run ${inline(etcdctl`user add root`)} now`,
    'hint: first run\n  `etcdctl user add root` now',
  ],
  [
    'a path with a space',
    cause`cannot read /mnt/my disk/ca.crt here`,
    'cause: cannot read\n  /mnt/my disk/ca.crt here',
  ],
  ['a quoted path', hint`the member's file is 'my own.crt' now`, "hint: the member's file is\n  'my own.crt' now"],
  ['a sentence after a colon', hint`wait: the member is still starting`, 'hint: wait: the member is\n  still starting'],
])('a hint is broken between its words, and not inside %s', (_, message, expected) => {
  expect(wrapped(message)).toBe(expected);
});

it.each([
  'Error: a first line that scripts may search for',
  hint`a line that fits`,
  hint`${etcdctl`member add m4 --peer-urls=URL`}`,
  hint`it fits\nand a later line has a layout of its own`,
])('a line stays as it is if it is no hint, fits, or is only a command: %j', (text) => {
  expect(wrapped(text)).toBe(textOf(text));
});
