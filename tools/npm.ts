import type { SpawnSyncOptions } from 'node:child_process';
import { spawnSync } from 'cross-spawn';

/**
 * Runs npm, which is a .cmd file on Windows.
 * @returns its output
 * @throws Error if it fails
 */
export function npm(args: readonly string[], options: Pick<SpawnSyncOptions, 'cwd' | 'env'>): string {
  const { status, stdout, error } = spawnSync('npm', args, {
    ...options,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0) throw new Error(`npm ${args.join(' ')} failed`, { cause: error });
  return stdout;
}

/** Returns the archive's name from the output of `npm pack --json`, which is an array before npm 12 and then an object. */
export function packedName(output: string): string {
  const [packed] = Object.values<{ readonly filename?: string }>(JSON.parse(output));
  if (packed?.filename === undefined) throw new Error(`npm pack has named no archive: ${output}`);
  return packed.filename;
}
