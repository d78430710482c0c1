/** Keeps the tests from running a build that is older than the source. */
import { execFileSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { standaloneStamp } from '../../tools/build/stamps.ts';
import { root } from '../../tools/project.ts';

/** Does the same as `npm run build`, which ends at once if the build is current. */
export function buildForNode(): void {
  execFileSync(process.execPath, ['tools/build/main.ts'], { cwd: root, stdio: 'inherit' });
}

const checked = new Set<string>();

/**
 * Returns the absolute path of a program. A program outside dist/standalone is taken as it is.
 * @throws if it is a missing or stale standalone executable. Its build is too slow to be made in passing.
 */
export function currentProgram(path: string, project = root): string {
  const file = existsSync(path) ? realpathSync(path) : resolve(path);
  const needsCheck = !checked.has(file) && file.startsWith(join(project, 'dist', 'standalone', sep));
  if (needsCheck && !standaloneStamp(file, project).isCurrent())
    throw new Error(`${path} is missing, or was not built from the present source. Run: npm run build:standalone`);
  checked.add(file);
  return resolve(path);
}
