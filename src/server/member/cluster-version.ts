import {
  isSameVersion,
  majorMinor,
  MIN_CLUSTER_VERSION,
  oneMinorLower,
  parseVersion,
  type Version,
} from './versions.ts';
import { compareVersions } from '../../storage/schema/index.ts';

export interface DowngradeState {
  readonly enabled: boolean;
  /** Such as `3.6.0`; empty unless enabled. */
  readonly target: string;
}

export interface VersionSituation {
  /** Undefined until it is decided. */
  readonly cluster: Version | undefined;
  /** The server version of every member; undefined for a member that did not answer. */
  readonly servers: readonly (string | undefined)[];
  readonly downgrade: DowngradeState;
}

/**
 * Returns the version that the leader has to set, or undefined if the cluster version stays the same. It is the lowest
 * version that a member runs, so that no member gets requests that it does not understand. It can rise by several minor
 * versions at once. It is lowered only by a downgrade, by one minor version.
 */
export function decideClusterVersion({ cluster, servers, downgrade }: VersionSituation): Version | undefined {
  const lowest = lowestVersion(servers);
  if (!cluster) return lowest ? majorMinor(lowest) : MIN_CLUSTER_VERSION;
  if (!lowest) return undefined;
  if (downgrade.enabled) {
    const target = parseVersion(downgrade.target);
    if (!target || isSameVersion(target, cluster)) return undefined;
    const isOneStep = isSameVersion(target, oneMinorLower(cluster)) && isSameVersion(target, oneMinorLower(lowest));
    return isOneStep ? majorMinor(target) : undefined;
  }
  const raised = majorMinor(lowest);
  return raised.major === cluster.major && compareVersions(cluster, raised) < 0 ? raised : undefined;
}

/** Whether every member runs the target version of a downgrade, which is then complete. */
export function isDowngraded(target: string, servers: readonly (string | undefined)[]): boolean {
  const wanted = parseVersion(target);
  if (!wanted) return false;
  return servers.every((text) => {
    const version = text === undefined ? undefined : parseVersion(text);
    return version !== undefined && isSameVersion(majorMinor(version), majorMinor(wanted));
  });
}

/** Returns undefined if a member did not answer or reported an invalid version. */
function lowestVersion(servers: readonly (string | undefined)[]): Version | undefined {
  let lowest: Version | undefined;
  for (const text of servers) {
    const version = text === undefined ? undefined : parseVersion(text);
    if (!version) return undefined;
    if (!lowest || compareVersions(version, lowest) < 0) lowest = version;
  }
  return lowest;
}
