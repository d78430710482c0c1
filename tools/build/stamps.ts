// Records which sources a build was made from, so that it is not made twice, and so that no test runs a stale build.
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../project.ts';
import { fingerprintOf } from './fingerprint.ts';

const COMMON_SOURCES = ['src', 'tools/build', 'tools/project.ts', 'package.json', 'package-lock.json', 'tsconfig.json'];

/** Make a stamp before the build, because it reads the sources at once. An edit during the build then leaves it stale. */
export interface Stamp {
  isCurrent(): boolean;
  write(): void;
}

/** A stamp also covers the output, so that a damaged, replaced or deleted build is not current. */
function stampIn(file: string, inputs: unknown, describeOutput: () => unknown): Stamp {
  const text = (): string => JSON.stringify([inputs, describeOutput()]);
  return {
    isCurrent: () => existsSync(file) && readFileSync(file, 'utf8') === text(),
    write() {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text());
    },
  };
}

/** @param constants the values that the bundler writes into the code */
export const nodeStamp = (constants: unknown): Stamp =>
  stampIn(
    `${root}node_modules/.cache/build-stamp`,
    [constants, fingerprintOf(root, [...COMMON_SOURCES, 'tools/tour'])],
    () => fingerprintOf(root, ['dist'], ['dist/cache', 'dist/standalone']),
  );

/**
 * This build is slow, so a new commit of the same sources does not make it stale.
 * @param executable any of its names
 */
export const standaloneStamp = (executable: string, project = root): Stamp =>
  stampIn(
    join(dirname(executable), '.build-stamp'),
    fingerprintOf(project, [...COMMON_SOURCES, 'tools/standalone', 'tools/package-lock.json']),
    () => {
      const found = statSync(executable, { throwIfNoEntry: false });
      return [found?.size, Math.floor((found?.mtimeMs ?? 0) / 1000)];
    },
  );
