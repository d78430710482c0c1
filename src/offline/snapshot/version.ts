import { messageOf, quote } from '../../base/index.ts';
import { SnapshotError } from './errors.ts';
import { compareVersions, parseVersion, type VersionOf } from '../../storage/schema/index.ts';

/** The version of a release, for comparing storage versions. */
export type Version = VersionOf<bigint>;

export const version = (major: number, minor: number): Version => ({
  major: BigInt(major),
  minor: BigInt(minor),
  patch: 0n,
});

/** The first release that stores its storage version in the database. */
export const V3_6 = version(3, 6);
const V3_5 = version(3, 5);

/**
 * Parses the target version of a migration, such as `3.6`.
 * @throws SnapshotError `argument`
 */
export function parseTargetVersion(text: string): Version {
  if (text.split('.').length !== 2) {
    throw new SnapshotError('argument', `wrong target version format, expected "X.Y", got ${quote(text)}`);
  }
  let target: Version;
  try {
    target = parseVersion(`${text}.0`);
  } catch (cause) {
    const reason = messageOf(cause);
    throw new SnapshotError('argument', `failed to parse target version: ${reason}`, { cause });
  }
  if (compareVersions(target, V3_5) < 0) {
    throw new SnapshotError('argument', `target version "${formatMinor(target)}" not supported. Minimal "3.5"`);
  }
  return target;
}

/** Returns a version such as `3.6`. */
export const formatMinor = ({ major, minor }: Version): string => `${major}.${minor}`;
