import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { fingerprintOf } from '../../../tools/build/fingerprint.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it("the build's fingerprint changes when a file is edited, renamed or deleted, unless that file is ignored", () => {
  const folder = temporaryFolder('fingerprint-');
  const at = (name: string): string => join(folder, 'src/deep', name);
  mkdirSync(at(''), { recursive: true });
  const changes = [
    () => writeFileSync(at('a'), '1'),
    () => writeFileSync(at('ignored'), '1'),
    () => writeFileSync(at('a'), '2'),
    () => renameSync(at('a'), at('b')),
    () => rmSync(at('b')),
  ];
  const prints = changes.map((change) => {
    change();
    return fingerprintOf(folder, ['src', 'missing'], ['src/deep/ignored']);
  });
  expect(prints.map((print) => prints.indexOf(print))).toEqual([0, 0, 2, 3, 4]);
});
