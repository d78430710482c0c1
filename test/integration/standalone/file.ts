/** The standalone file, built unless it is there. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Tool } from '../../support/subject.ts';

/** The names of the file. */
type Name = Tool | 'etcd';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const directory = `${root}dist/standalone`;

export function builtFile(tool: Name = 'etcdctl'): string {
  const path = `${directory}/${tool}`;
  if (!existsSync(path)) execFileSync(process.execPath, ['tools/standalone.mjs'], { cwd: root, stdio: 'ignore' });
  return path;
}

/** Builds the file with bytecode, as other targets have it, and returns its directory. */
export function buildWithBytecode(): string {
  const said = execFileSync(process.execPath, ['tools/standalone.mjs', '--bytecode'], { cwd: root, encoding: 'utf8' });
  return `${root}${/^dist\/standalone\/[\w-]+/m.exec(said)?.[0]}`;
}

/** The same tool as Node runs it. */
export const onNode = (tool: Name): string => `${root}bin/${tool}.js`;

/** Why the file has no small runtime here, if so. */
export function whyNoSmallRuntime(): string | undefined {
  if (process.platform !== 'linux' || process.arch !== 'x64') return 'this is not linux-x64';
  return spawnSync('cargo', ['--version']).status === 0 ? undefined : 'cargo, which compiles it, is not installed';
}
