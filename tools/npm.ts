import type { SpawnSyncOptions } from 'node:child_process';
import spawn from 'cross-spawn';

/**
 * Runs npm, which is a .cmd file on Windows.
 * @returns its output
 * @throws Error if it fails
 */
export function npm(args: readonly string[], options: Pick<SpawnSyncOptions, 'cwd' | 'env'>): string {
  const { status, stdout, error } = spawn.sync('npm', args, {
    ...options,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0) throw new Error(`npm ${args.join(' ')} failed`, { cause: error });
  return stdout;
}
