/** Builds folders of backups, and runs snapshot verify on them. */
import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Members } from '../../../../support/archives.ts';
import { runOffline } from '../../../../support/cli.ts';
import { ClusterModel } from '../../../operations/backup/cluster-model.ts';
import { useScratch } from '../../../../support/offline/scratch.ts';

const NOW_MS = Date.now();
export const ago = (hours: number): Date => new Date(NOW_MS - hours * 3_600_000);
export const stamp = (hours: number): string =>
  ago(hours)
    .toISOString()
    .replace(/[-:]|\.\d+/g, '');
export const named = (hours: number, suffix = '.db'): string => `etcd-${stamp(hours)}${suffix}`;
export const clusterOf = (release: '3.3' | '3.5' = '3.5', id?: string): ClusterModel =>
  new ClusterModel(release, id).write('a', '1');

export function useBackupChecks() {
  const scratch = useScratch();
  let count = 0;

  /** A folder whose files were all written a minute ago, or at `modified`. */
  function folderOf(members: Members, modified = ago(1 / 60)): string {
    const name = `folder${++count}`;
    for (const [path, bytes] of Object.entries(members))
      utimesSync(scratch.put(join(name, path), bytes), modified, modified);
    return scratch.path(name);
  }

  const run = (argv: readonly string[], options: { tty?: boolean; env?: Record<string, string> } = {}) =>
    runOffline('etcdutl', ['snapshot', 'verify', '--max-age=26h', ...argv], {
      env: { TMPDIR: scratch.directory },
      ...options,
    });

  /** Returns the codes of the problems, followed by the codes of the warnings, each with `?` appended. */
  async function verdict(...argv: string[]): Promise<string[]> {
    const { code, out, err } = await run([...argv, '-w', 'json']);
    const { problems, warnings }: Record<'problems' | 'warnings', { code: string; message: string }[]> =
      JSON.parse(out);
    expect(code).toBe(problems.length > 0 ? 1 : 0);
    for (const { message } of warnings) expect(err).toContain(`Warning: ${message}\n`);
    return [...problems.map((problem) => problem.code), ...warnings.map((warning) => `${warning.code}?`)];
  }

  return { scratch, folderOf, run, verdict };
}
