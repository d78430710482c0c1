import { tmpdir } from 'node:os';
import { dirname } from 'node:path';

/** Splits a command line at its spaces, except for the spaces in the paths of the checkout and of the run's own folders. */
export function wordsOf(line: string): string[] {
  // This character is for private use, so no command line has it.
  const kept = '\uf8f0';
  return [dirname(tmpdir()), process.cwd()]
    .reduce((text, folder) => text.replaceAll(folder, () => folder.replaceAll(' ', kept)), line)
    .split(' ')
    .map((word) => word.replaceAll(kept, ' '));
}
