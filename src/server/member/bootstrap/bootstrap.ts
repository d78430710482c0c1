import { messageOf } from '../../../base/index.ts';
import { parsePeerUrls } from '../../../base/etcd/peer-urls.ts';
import { clusterId, formatId, memberId } from '../../../base/etcd/member-ids.ts';
import { MemberStartError } from '../errors.ts';
import { fromInfo } from '../membership/record.ts';
import type { PeerLink, PeerNetwork } from '../network.ts';
import type { MemberOptions } from '../options.ts';
import { majorMinor, MIN_CLUSTER_VERSION, parseVersion, type Version } from '../versions.ts';
import { compareVersions, type MemberRecord } from '../../../storage/schema/index.ts';

/** The identity of a member without data, and the members of its cluster. */
export interface Bootstrap {
  readonly memberId: bigint;
  readonly clusterId: bigint;
  /** All initial members, this one included; empty if this member joins an existing cluster. */
  readonly initialMembers: readonly MemberRecord[];
  /** The members of the cluster that this member joins; empty for a new cluster. */
  readonly existing: readonly MemberRecord[];
}

const DEFAULT_TOKEN = 'etcd-cluster';

/**
 * Determines the member id and the cluster id from the options or, when joining, from the existing cluster.
 * @throws MemberStartError
 */
export async function bootstrapMember(options: MemberOptions): Promise<Bootstrap> {
  const members = initialMembers(options);
  const self = members.find(({ name }) => name === options.name);
  if (!self)
    throw new MemberStartError(`couldn't find local name "${options.name}" in the initial cluster configuration`);
  checkAdvertised(self, options.peerUrls);
  const others = members.filter((member) => member !== self).flatMap(({ peerUrls }) => peerUrls);
  if (options.initialClusterState === 'existing') return join(options.network, self, members, others);
  await checkNotBootstrapped(options.network, self, others);
  return {
    memberId: self.id,
    clusterId: clusterId(members.map(({ id }) => id)),
    initialMembers: members,
    existing: [],
  };
}

function initialMembers({ initialCluster, initialClusterToken = DEFAULT_TOKEN }: MemberOptions): MemberRecord[] {
  const members = [...initialCluster].map(([name, urls]): MemberRecord => {
    const peerUrls = parsePeerUrls(urls).map(({ text }) => text);
    return { id: memberId(peerUrls, initialClusterToken), name, peerUrls, clientUrls: [], isLearner: false };
  });
  members.sort((a, b) => (a.id < b.id ? -1 : 1));
  for (const [i, { id }] of members.entries()) {
    if (id === 0n) throw new MemberStartError('cannot use 0 as member id');
    if (id === members[i + 1]?.id) throw new MemberStartError(`member exists with identical ID ${formatId(id)}`);
  }
  return members;
}

/** Checks that the member's advertised peer URLs match its URLs in `--initial-cluster`. */
function checkAdvertised(self: MemberRecord, advertised: readonly string[]): void {
  const urls = parsePeerUrls(advertised).map(({ text }) => text);
  if (urls.length === self.peerUrls.length && urls.every((url, i) => url === self.peerUrls[i])) return;
  throw new MemberStartError(
    `--initial-cluster has ${self.name}=${self.peerUrls.join(',')} but missing from ` +
      `--initial-advertise-peer-urls=${urls.join(',')}`,
    'peerUrls',
  );
}

/**
 * Refuses to start a member without data if the cluster already knows it as started, which means that it has lost its
 * data. Raft relies on a member to remember the votes and entries that it has acknowledged.
 */
async function checkNotBootstrapped(
  network: PeerNetwork,
  self: MemberRecord,
  others: readonly string[],
): Promise<void> {
  if (others.length === 0) return;
  let members: readonly MemberRecord[];
  try {
    members = (await network.clusterAt(others)).members.map(fromInfo);
  } catch {
    return; // no other member is running yet
  }
  const known = members.find(({ id }) => id === self.id);
  if (known && known.clientUrls.length > 0) {
    throw new MemberStartError(`member ${formatId(self.id)} has already been bootstrapped`);
  }
}

/**
 * Joins an existing cluster and asks it for the cluster id and this member's id. The member id cannot be computed
 * locally, because it depends on the time at which the member was added.
 */
async function join(
  network: PeerNetwork,
  self: MemberRecord,
  members: readonly MemberRecord[],
  others: readonly string[],
): Promise<Bootstrap> {
  let remote: Awaited<ReturnType<PeerNetwork['clusterAt']>>;
  try {
    remote = await network.clusterAt(others);
  } catch (error) {
    throw new MemberStartError(`cannot fetch cluster info from peer urls: ${messageOf(error)}`);
  }
  const existing = remote.members.map(fromInfo);
  if (existing.length !== members.length) {
    throw new MemberStartError(
      'error validating peerURLs: member count is unequal: was the member added, and is the initial cluster complete?',
    );
  }
  for (const member of existing) {
    if (members.some(({ peerUrls }) => haveSame(peerUrls, member.peerUrls))) continue;
    const text = `(${formatId(member.id)}, ${member.peerUrls.join(',')})`;
    throw new MemberStartError(`error validating peerURLs: no match found for existing member ${text}`);
  }
  const own = existing.find(({ peerUrls }) => haveSame(peerUrls, self.peerUrls));
  if (!own)
    throw new MemberStartError(`error validating peerURLs: the cluster does not know ${self.peerUrls.join(',')}`);
  return { memberId: own.id, clusterId: remote.clusterId, initialMembers: [], existing };
}

const haveSame = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((url) => b.includes(url));

/**
 * Checks that this release supports the current version of the cluster. A newer cluster may use requests that this
 * release does not know. Members that do not answer are ignored.
 * @throws MemberStartError
 */
export async function checkCompatible(
  link: Pick<PeerLink, 'ask'>,
  { memberId: self, existing }: Bootstrap,
  version: string,
): Promise<void> {
  const own = parseVersion(version);
  const others = existing.filter(({ id }) => id !== self);
  const answers = await Promise.allSettled(others.map(({ id }) => link.ask(id).versions()));
  for (const [i, answer] of answers.entries()) {
    const cluster = answer.status === 'fulfilled' ? parseVersion(answer.value.cluster) : undefined;
    if (!own || !cluster) continue;
    if (compareVersions(cluster, MIN_CLUSTER_VERSION) >= 0 && compareVersions(cluster, majorMinor(own)) <= 0) continue;
    const { major, minor } = cluster;
    throw new MemberStartError(
      `incompatible with current running cluster: member ${formatId(others[i]?.id ?? 0n)} reports cluster version ` +
        `${major}.${minor}, but this server is etcd ${version}`,
    );
  }
}

/**
 * Refuses to start if this server's release is older than the cluster version, because the server may not understand
 * the log. The cluster must be downgraded first.
 * @throws MemberStartError
 */
export function refuseDowngrade(cluster: Version | undefined, version: string): void {
  const own = parseVersion(version);
  if (!own || !cluster || compareVersions(cluster, majorMinor(own)) <= 0) return;
  throw new MemberStartError(
    `invalid downgrade; server version ${version} is lower than determined cluster version ${cluster.major}.${cluster.minor}`,
  );
}
