// `npm run test:heavy -- [PATH...] [FLAG...]`: runs the heavy test files, or only the heavy files below the paths.
// vitest cannot select them itself: it runs a file that contains any one of its filters anywhere in its path.
import { readdirSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import process from 'node:process';
import { spawnSync } from 'cross-spawn';
import { isHeavy } from '../test/tiers.ts';

const words = process.argv.slice(2);
const firstFlag = words.findIndex((word) => word.startsWith('-'));
const flags = firstFlag < 0 ? [] : words.splice(firstFlag);
const heavyFiles = readdirSync('test', { recursive: true, encoding: 'utf8' })
  .filter(isHeavy)
  .map((name) => join('test', name));

const files = (words.length > 0 ? words : ['test']).flatMap((path) => {
  const below = heavyFiles.filter((file) => `${resolve(file)}${sep}`.startsWith(`${resolve(path)}${sep}`));
  if (below.length > 0) return below;
  console.error(`test:heavy: no file below ${path} is named *.heavy.test.ts`);
  return process.exit(1);
});
const args = ['run', '--silent', 'test:without-etcd', '--', ...files, ...flags];
process.exit(spawnSync('npm', args, { stdio: 'inherit' }).status ?? 1);
