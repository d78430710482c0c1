import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { commitOf } from '../../../tools/build/commit.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const date = '2024-03-01T10:20:30Z';
let clone: string;
let id: string;

function git(...args: readonly string[]): string {
  const env = { PATH: process.env.PATH, GIT_COMMITTER_DATE: '2024-03-01T12:20:30+02:00' };
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  return execFileSync('git', [...identity, ...args], { cwd: clone, env, encoding: 'utf8' }).trim();
}

beforeEach(({ skip }) => {
  clone = temporaryFolder('commit-');
  skip(spawnSync('git', ['--version']).status !== 0, 'git is not installed');
  mkdirSync(join(clone, 'tools/build'), { recursive: true });
  cpSync('.gitattributes', join(clone, '.gitattributes'));
  // Restore the placeholder, because it is already filled in when this project itself comes from an archive.
  writeFileSync(join(clone, 'tools/build/archived-commit.txt'), '$Format:%H %ct$\n');
  git('init', '--quiet');
  git('add', '.');
  git('commit', '--quiet', '--message=first');
  id = git('rev-parse', 'HEAD');
});

it('for a git clone, commitOf returns the commit, its date in UTC, and whether the source was modified', () => {
  writeFileSync(join(clone, 'package-lock.json'), '{}');
  expect(commitOf(clone)).toEqual({ id, date, isModified: false });
  writeFileSync(join(clone, 'tools/new.ts'), '');
  expect(commitOf(clone)).toEqual({ id, date, isModified: true });
});

it('for a git archive, commitOf returns the archived commit, not the commit of an enclosing repository', () => {
  git('archive', '--prefix=unpacked/', '--output=source.tar', 'HEAD');
  execFileSync('tar', ['-xf', 'source.tar'], { cwd: clone });
  git('commit', '--quiet', '--allow-empty', '--message=second');
  expect(commitOf(join(clone, 'unpacked'))).toEqual({ id, date, isModified: false });
});

it('a plain copy of the source has no commit', () => {
  cpSync(join(clone, 'tools'), join(clone, 'copy/tools'), { recursive: true });
  expect(commitOf(join(clone, 'copy'))).toBeUndefined();
});
