/**
 * Checks whether the next minor release of etcd would start on a member's files. A member that fails to start has often
 * just been upgraded, while its files still show the old release.
 */
import { etcdutl, type FileSystem, type ShellCommand } from '../../../base/index.ts';
import { assessFiles, TARGETS } from '../../../ecosystem/upgrade/index.ts';
import { readStoredState } from '../upgrade/stored-state.ts';

export interface NextRelease {
  /** Such as `3.7`. */
  readonly release: string;
  /** The problems that block the upgrade. There is always at least one. */
  readonly obstacles: readonly string[];
  /** The command that prints how to fix the obstacles. */
  readonly command: ShellCommand;
}

/** Returns undefined if the files show no obstacle to the release after `3.<minor>`. */
export function nextReleaseOf(
  files: FileSystem,
  dataDir: string,
  walDir: string | undefined,
  minor: number,
): NextRelease | undefined {
  const release = `3.${minor + 1}`;
  if (!TARGETS.includes(release)) return undefined;
  const member = { name: dataDir, stored: readStoredState(files, dataDir, walDir) };
  // The files do not show which patch release was tried, and the first patch release has the most obstacles.
  const obstacles = assessFiles([member], [], `${release}.0`).obstacles.flatMap(({ level, text }) =>
    level === 'fail' ? text : [],
  );
  const command = etcdutl`inspect ${dataDir} ${{ walDir }} --upgrade-to=${release}`;
  return obstacles.length > 0 ? { release, obstacles, command } : undefined;
}
