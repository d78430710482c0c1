import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { standaloneStamp } from '../../../tools/build/stamps.ts';
import { currentProgram } from '../../support/current-build.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function builtProject() {
  const project = temporaryFolder('project-');
  const executable = join(project, 'dist/standalone/etcdctl');
  for (const folder of ['src', 'dist/standalone']) mkdirSync(join(project, folder), { recursive: true });
  writeFileSync(executable, 'built');
  standaloneStamp(executable, project).write();
  return { project, executable };
}

it('a test may run a current standalone executable, and any program outside dist', () => {
  const { project, executable } = builtProject();
  expect(currentProgram(executable, project)).toBe(executable);
  expect(currentProgram(join(project, 'other'), project)).toBe(join(project, 'other'));
});

it.each(['src/put.ts', 'dist/standalone/etcdctl'])('a test cannot run the executable after a change of %s', (file) => {
  const { project, executable } = builtProject();
  writeFileSync(join(project, file), 'changed');
  symlinkSync(executable, join(project, 'link'));
  expect(() => currentProgram(join(project, 'link'), project)).toThrow('Run: npm run build:standalone');
  rmSync(executable);
  expect(() => currentProgram(executable, project)).toThrow('Run: npm run build:standalone');
});
