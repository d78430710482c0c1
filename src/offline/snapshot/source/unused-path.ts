import { dirname, join, resolve, sep } from 'node:path';
import type { FileSystem } from '../../../base/index.ts';

/**
 * A path for the output of a suggested command, which must not replace a file.
 * @param sources directories that must not be changed. If the working directory is inside one, the path is beside it.
 */
export function unusedPath(
  files: FileSystem,
  name: string,
  extension: string,
  sources: readonly string[] = [],
): string {
  const source = sources.find((each) => (resolve('.') + sep).startsWith(resolve(each) + sep));
  const directory = source === undefined ? '' : dirname(resolve(source));
  for (let count = 1; ; count++) {
    const path = join(directory, `${name}${count > 1 ? `-${count}` : ''}${extension}`);
    if (!files.stat(path)) return path;
  }
}
