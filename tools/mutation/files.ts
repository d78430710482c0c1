import { readdirSync } from 'node:fs';
import { matchesGlob } from 'node:path';

const files = ['src', 'test/unit'].flatMap((directory) =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => `${directory}/${name}`),
);

/** Throws if nothing matches, so that a folder which has moved does not drop out unnoticed. */
export function matching(pattern: string): string[] {
  const found = files.filter((path) => matchesGlob(path, pattern));
  if (found.length === 0) throw new Error(`no file matches ${pattern}`);
  return found;
}
