import { join } from 'node:path';
import type { MemberDefinition } from '../definition/definition.ts';
import type { Distribution } from '../../distributions/index.ts';
import { exists } from '../files/node-root.ts';
import type { NodeConnection } from '../member/connection.ts';
import type { DockerContainer } from '../supervisors/docker/containers.ts';

/**
 * Something on the node that may be the member for `--local`: an etcd process, a manifest, unit or settings file, or
 * just a set of certificates.
 */
export interface Candidate {
  readonly distribution: Distribution;
  /** The file, or the /proc folder of the process, in which the candidate was found. */
  readonly source: string;
  /** The settings of its process. */
  readonly running?: MemberDefinition | undefined;
  /** The settings in its manifest, unit or configuration file. */
  readonly nextStart?: MemberDefinition;
  /** The distribution's default connection, used if there is neither `running` nor `nextStart`. */
  readonly usual?: NodeConnection;
  /** The error that explains why `running`, `nextStart` and `usual` are all missing. */
  readonly error?: unknown;
  /** Why the manifest, unit or settings file of a running member cannot be read. */
  readonly nextStartError?: unknown;
  /**
   * Set if the member belongs to an additional etcd cluster, such as `events` for Kubernetes events. Such a member is
   * chosen only if the user names it.
   */
  readonly purpose?: string | undefined;
  /** Whether the candidate is chosen only if the node has no other candidate. */
  readonly isFallback?: boolean;
  /**
   * True for a process that resembles the member in a manifest or unit on this node, but was not started from that
   * file.
   */
  readonly isLookalike?: boolean;
  readonly pid?: string | undefined;
  /** The real name of its systemd unit. */
  readonly unit?: string | undefined;
  /** The ID of the Docker container that it runs in. */
  readonly containerId?: string | undefined;
  /** Docker's record of that container, if it can be read. */
  readonly container?: DockerContainer | undefined;
  /** The distribution that its process has without regard to Docker. `--local-member` accepts this name too. */
  readonly alias?: string | undefined;
  /** Whether the process runs in another network namespace, where its loopback address cannot be reached from here. */
  readonly isIsolated?: boolean | undefined;
  /** Further manifests in the kubelet's folder that run the same member, such as `etcd.yaml.bak`. */
  readonly manifestCopies?: readonly string[];
  readonly warnings?: readonly string[];
}

export const nameOf = ({ distribution, purpose }: Candidate): string =>
  purpose === undefined ? distribution : `${distribution}-${purpose}`;

/** Whether the member's data directory has data. Undefined if that directory is unknown or out of reach. */
export function hasData({ dataDir }: MemberDefinition): boolean | undefined {
  try {
    return dataDir === undefined ? undefined : exists(join(dataDir, 'member'));
  } catch {
    return undefined;
  }
}

/** Extracts the name of a secondary cluster, such as `events`, from the name of a pod, a unit or a kops member. */
export const purposeIn = (name: string): string | undefined => /^etcd-(events|cilium|leases)\b/.exec(name)?.[1];

/**
 * Runs `find`. If it throws, returns a candidate that holds the error, so that the error is reported only if that
 * candidate is chosen.
 */
export function attempt(distribution: Distribution, source: string, find: () => Candidate[]): Candidate[] {
  try {
    return find();
  } catch (error) {
    return [{ distribution, source, error }];
  }
}
