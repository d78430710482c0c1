import { expect, it } from 'vitest';
import { adviceText, spansOf } from '../../../../src/base/advice/render.ts';
import { advice, type Advice, etcdctl, inline, pipeline } from '../../../../src/base/index.ts';
import { wrapHints } from '../../../../src/cli/io/wrap-hints.ts';

const wrapped = (hint: Advice): string => wrapHints(spansOf(hint), 30);

it.each<[string, Advice, string]>([
  [
    'an ID',
    '  hint: write the lease as 694d8b1f2a3c4e05 instead',
    '  hint: write the lease as\n    694d8b1f2a3c4e05 instead',
  ],
  [
    'a final command',
    advice`hint: to see them: ${etcdctl`lease list --cacert=a.crt`}`,
    'hint: to see them:\n  etcdctl lease list --cacert=a.crt',
  ],
  [
    'a pipe',
    advice`hint: as one line: ${pipeline('cat all keys', 'sort', 'head')}`,
    'hint: as one line:\n  cat all keys | sort | head',
  ],
  [
    'a command in backticks',
    advice`hint: first run ${inline(etcdctl`user add root`)} now`,
    'hint: first run\n  `etcdctl user add root` now',
  ],
  [
    'a path with a space',
    'cause: cannot read /mnt/my disk/ca.crt here',
    'cause: cannot read\n  /mnt/my disk/ca.crt here',
  ],
  ['a quoted path', "hint: the member's file is 'my own.crt' now", "hint: the member's file is\n  'my own.crt' now"],
  [
    'a sentence after a colon',
    'hint: wait: the member is still starting',
    'hint: wait: the member is\n  still starting',
  ],
])('a hint is broken between its words, and not inside %s', (_, hint, expected) => {
  expect(wrapped(hint)).toBe(expected);
});

it.each([
  'Error: a first line that scripts may search for\n',
  '  hint: a line that fits\n',
  advice`  hint: ${etcdctl`member add m4 --peer-urls=URL`}\n`,
])('a line stays as it is if it is no hint, fits, or is only a command: %j', (text) => {
  expect(wrapped(text)).toBe(adviceText(text));
});
