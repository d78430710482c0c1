import { compareVersions, parseVersion as parseRelease, type VersionOf } from '../../storage/schema/index.ts';
import { IMITATED } from '../../base/etcd/releases.ts';

/** The etcd release whose behavior this server implements. */
export const SERVER_VERSION: string = IMITATED.version;

export type Version = VersionOf<number>;

/** The cluster version before the members have reported their versions. */
export const MIN_CLUSTER_VERSION: Version = { major: 3, minor: 0, patch: 0 };

/** Parses `3.7.0`, `3.7.0-alpha.1` or `3.7.0+git`; returns undefined if the text is not a version. */
export function parseVersion(text: string): Version | undefined {
  try {
    const { major, minor, patch } = parseRelease(text);
    return { major: Number(major), minor: Number(minor), patch: Number(patch) };
  } catch {
    return undefined;
  }
}

/** Removes the patch number, which cluster versions do not have. */
export const majorMinor = ({ major, minor }: Version): Version => ({ major, minor, patch: 0 });

export const isSameVersion = (a: Version, b: Version): boolean => compareVersions(a, b) === 0;

/** Returns the previous minor version, which is the only valid target of a downgrade. */
export const oneMinorLower = ({ major, minor }: Version): Version => ({ major, minor: minor - 1, patch: 0 });

/** Parses the target of a downgrade, `3.6` or `3.6.0`; returns undefined for any other form. */
export function parseDowngradeTarget(text: string): Version | undefined {
  const version = parseVersion(text) ?? parseVersion(`${text}.0`);
  return version && majorMinor(version);
}
