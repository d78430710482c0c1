// Installs the packages of tools/package.json when they are first needed. They are apart from those of the main
// package because npm installs all of these to build a git URL, and the programs here are most of the bytes.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { npm } from './npm.ts';

const directory = fileURLToPath(new URL('.', import.meta.url));

/** @returns the path of their node_modules */
export function installPrograms(): string {
  const installed = `${directory}node_modules`;
  const lock = readFileSync(`${directory}package-lock.json`, 'utf8');
  // A copy of the lock file that they were installed from.
  const record = `${installed}/installed-lock.json`;
  if (existsSync(record) && readFileSync(record, 'utf8') === lock) return installed;
  process.stderr.write('Installing the programs of tools/package.json\n');
  // What npm sets for its scripts names the main package.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
  npm(['ci', '--no-audit', '--no-fund', '--loglevel=error'], { cwd: directory, env });
  writeFileSync(record, lock);
  return installed;
}
