/** No test runs on macOS here, so LLVM's tools judge the structure of the executable for darwin-x64. */
import { execFileSync, spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { buildStandalone } from '../../../../tools/standalone/build.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

it('the executable for darwin-x64 is a valid Mach-O file without a signature', ({ skip }) => {
  skip(spawnSync('llvm-objdump', ['--version']).error !== undefined, 'llvm-objdump is not installed');
  const directory = temporaryFolder('darwin-');
  buildStandalone({ target: 'darwin-x64', directory });
  const file = join(directory, 'etcdctl');

  // llvm-objdump refuses a file whose load commands or tables lie outside the file.
  const headers = execFileSync('llvm-objdump', ['--macho', '--private-headers', file], { encoding: 'utf8' });
  expect(headers).not.toContain('LC_CODE_SIGNATURE');
  const [, offset, size] = /__LINKEDIT[^]*?fileoff (\d+)\s+filesize (\d+)/.exec(headers) ?? [];
  expect(Number(offset) + Number(size)).toBe(statSync(file).size);
  // install.md names this release.
  expect(headers).toMatch(/minos 13\.0\n/);
});
