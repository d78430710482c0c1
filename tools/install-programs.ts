// Installs the packages of tools/package.json when they are first needed. They are separate from the main package's
// devDependencies because they are large, and npm installs all devDependencies to build from a git URL.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { npm } from './npm.ts';

/**
 * @param folder the folder of the package.json, from the project's root
 * @returns the path of their node_modules
 */
export function installPrograms(folder = 'tools'): string {
  const directory = fileURLToPath(new URL(`../${folder}/`, import.meta.url));
  const installed = `${directory}node_modules`;
  const lock = readFileSync(`${directory}package-lock.json`, 'utf8');
  // A copy of the lock file that they were installed from.
  const record = `${installed}/installed-lock.json`;
  if (existsSync(record) && readFileSync(record, 'utf8') === lock) return installed;
  process.stderr.write(`Installing the programs of ${folder}/package.json\n`);
  // Remove the npm_ variables, because they refer to the main package.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
  npm(['ci', '--no-audit', '--no-fund', '--loglevel=error'], { cwd: directory, env });
  writeFileSync(record, lock);
  return installed;
}
