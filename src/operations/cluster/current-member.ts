import { childController, sleep, type Warning, warning } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { type Client, ClientError } from '../../client/index.ts';
import type { ResponseHeader } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { OperationError } from '../../base/operation-error.ts';
import { requestFailure } from './failures.ts';
import type { Probe } from './probe.ts';
import { byRevision, isCurrent, isProbe, probeAddress, revisionOf } from './probe-address.ts';
import type { MemberStatus } from './status.ts';
import { corruptIds, hasOwnCorruptAlarm } from './status-alarms.ts';

/** The member to read a backup or an export from. */
export interface SourceMember {
  readonly endpoint: string;
  /** The connection that was probed. A new connection to the same endpoint may lead to another member. */
  readonly client: Client;
  /**
   * Whether the member has applied everything that was committed before it was picked. A member that is not current is
   * picked only if no current member was found.
   */
  readonly isCurrent: boolean;
  /** Whether a fault, such as a lost quorum or any CORRUPT alarm, leaves unproved that it has all committed writes. */
  readonly isUnconfirmed?: boolean;
  /**
   * Whether this member is a fallback because all members that serve linearizable reads were rejected, for example for
   * having lost data.
   */
  readonly hasRejectedOthers: boolean;
  /**
   * Whether this was the only one of several endpoints that answered. With nothing to compare, lost data cannot be
   * detected.
   */
  readonly isAlone: boolean;
  /** Cluster ID, member ID, term and revision. Undefined if the user may read neither the status nor `key`. */
  readonly header: ResponseHeader | undefined;
  /** Undefined if the user may not read the member's status. */
  readonly status: MemberStatus | undefined;
  /** Warnings to show to the user. Never empty if `isCurrent` is false. */
  readonly warnings: readonly Warning[];
}

interface SourceOptions {
  readonly signal?: AbortSignal | undefined;
  /** A key that the user may read, so that revisions can be compared without the role root. */
  readonly key?: Uint8Array | undefined;
  /**
   * Whether the cluster's other members are tried if no configured endpoint leads to an up-to-date member. Default:
   * true.
   */
  readonly discover?: boolean;
}

/** How long to wait for the remaining endpoints once enough endpoints are known to be up to date. */
const GRACE_MS = 1000;

/**
 * Picks a member that is proved to be current, which means that it has applied all committed writes. Prefers
 * `access.preferredEndpoint`, and then a follower, to keep the load off the leader. If no member is current,
 * picks the member with the highest revision.
 * @throws ClientError if no endpoint answers
 * @throws OperationError `mixed-clusters` if the endpoints belong to several clusters and none has a majority
 */
export async function pickCurrentMember(access: ClusterAccess, options: SourceOptions = {}): Promise<SourceMember> {
  const results = await probeConfigured(access, options);
  const answers = results.filter(isProbe);
  const probes = ofOneCluster(answers);
  const [newest] = probes.toSorted(byRevision);
  if (newest === undefined) throw noAnswer(results.filter((result) => result instanceof ClientError));
  const warnings = answers
    .filter((probe) => !probes.includes(probe))
    .map(({ endpoint }) => warning`${endpoint} belongs to another cluster and is not used`);
  let current = probes.filter(isCurrent);
  if (current.length === 0 && options.discover !== false) current = await discoverCurrent(access, newest, options);
  const highest = await highestRevision(access, current, probes, options, warnings);
  const complete = await firstComplete(access, current, highest, options, warnings);
  const picked = complete ?? newest;
  if (!probes.includes(picked) && !probes.some(isCurrent))
    warnings.push(warning`${newest.endpoint} is not used: ${String(newest.doubt)}`);
  const { endpoint, client, header, status, doubt } = picked;
  const isAlone = access.endpoints.length > 1 && answers.length === 1 && answers.includes(picked);
  if (doubt !== undefined) warnings.push(warning`${endpoint} may lack recent writes: ${doubt}`);
  else if (isAlone) warnings.push(warning`only ${endpoint} answered: its data was not compared with another member's`);
  // Warn about any CORRUPT alarm, because the alarm does not always name the member whose data is wrong.
  const hasCorruptAlarm = corruptIds(status).length > 0;
  if (hasCorruptAlarm) warnings.push(warning`the cluster has a CORRUPT alarm: the data of ${endpoint} may be wrong`);
  const hasRejectedOthers = complete === undefined && current.length > 0;
  const isUnconfirmed = hasCorruptAlarm || (doubt !== undefined && !picked.isDoubtUsual);
  return {
    endpoint,
    client,
    isCurrent: isCurrent(picked),
    isUnconfirmed,
    isAlone,
    hasRejectedOthers,
    header,
    status,
    warnings,
  };
}

const clusterOf = ({ header }: Probe): bigint => header?.cluster_id ?? 0n;
const leads = ({ status, header }: Probe): number => Number(status?.leader === header?.member_id);

/**
 * Probes the configured endpoints. If only one endpoint answers, and it serves a linearizable read, the cluster has a
 * quorum and other members must be running. Their endpoints may just have timed out on an overloaded host, so they are
 * probed again.
 */
async function probeConfigured(
  access: ClusterAccess,
  options: SourceOptions,
): Promise<(Probe | ClientError | undefined)[]> {
  const results = await probeAll(access, access.endpoints, options);
  const answers = results.filter(isProbe);
  if (answers.length !== 1 || !answers.every(isCurrent)) return results;
  const failed = access.endpoints.filter((_, at) => results[at] instanceof ClientError);
  return [...answers, ...(await probeAll(access, failed, options))];
}

/**
 * Probes endpoints in parallel, without waiting long for an endpoint that is down. The result for such an endpoint is
 * undefined.
 */
async function probeAll(
  access: ClusterAccess,
  endpoints: readonly string[],
  options: SourceOptions,
): Promise<(Probe | ClientError | undefined)[]> {
  using done = childController(options.signal);
  const { signal } = done;
  const pending = endpoints.map((endpoint) => probeAddress(access, endpoint, { ...options, signal }));
  // If there are more than two endpoints, wait for two up-to-date members, because only comparing two members reveals
  // that one has lost data.
  let missing = endpoints.length > 2 ? 2 : 1;
  const grace = new Promise<undefined>((resolve, reject) => {
    const start = async (result: Probe | ClientError): Promise<void> => {
      if (!isProbe(result) || !isCurrent(result) || --missing > 0) return;
      await sleep(GRACE_MS, signal);
      resolve(undefined);
    };
    for (const probe of pending) probe.then(start, reject);
  });
  return await Promise.all(pending.map((probe) => Promise.race([probe, grace])));
}

/**
 * Keeps the probes of the cluster that most endpoints belong to. A member that was started without its data can form a
 * cluster of its own.
 */
function ofOneCluster(probes: readonly Probe[]): readonly Probe[] {
  const known = probes.filter(({ header }) => header !== undefined);
  if (known.length === 0) return probes;
  const groups = known.map((probe) => known.filter((other) => clusterOf(other) === clusterOf(probe)));
  const majority = groups.find((group) => group.length > known.length / 2);
  if (majority !== undefined) return probes.filter((probe) => majority.includes(probe) || !known.includes(probe));
  throw new OperationError('mixed-clusters', 'the endpoints belong to different clusters', {
    details: known.map((probe) => `${probe.endpoint}: cluster ${formatId(clusterOf(probe))}`),
  });
}

async function discoverCurrent(access: ClusterAccess, known: Probe, options: SourceOptions): Promise<Probe[]> {
  const { cluster } = known.client;
  const list = await cluster.memberList({ linearizable: false }, access.freshBounds()).catch(requestFailure);
  if (list instanceof ClientError) return [];
  const urls = list.members.filter(({ ID }) => ID !== list.header?.member_id).flatMap(({ clientURLs }) => clientURLs);
  const untried = urls.filter((url) => !access.endpoints.includes(url));
  const probes = (await probeAll(access, untried, options)).filter(isProbe);
  return probes.filter((probe) => isCurrent(probe) && clusterOf(probe) === list.header?.cluster_id);
}

/**
 * Returns the revision that a member must have if it has lost no data. The revision of a slow member counts if that
 * member follows a leader. A member that stays without a leader is ignored, because it may be left over from before a
 * restore.
 */
async function highestRevision(
  access: ClusterAccess,
  current: readonly Probe[],
  probes: readonly Probe[],
  options: SourceOptions,
  warnings: Warning[],
): Promise<bigint> {
  const [highest] = current.toSorted(byRevision).map(revisionOf);
  if (highest === undefined) return 0n;
  const ahead = probes
    .filter((probe) => revisionOf(probe) > highest && !hasOwnCorruptAlarm(probe.status))
    .toSorted(byRevision);
  for (const probe of ahead) {
    // Probe a member without a leader again, because an election may have ended since its first answer.
    const latest = probe.status?.leader === 0n ? await probeAddress(access, probe.endpoint, options) : probe;
    if (!isProbe(latest) || isCurrent(latest) || latest.status?.leader !== 0n) return revisionOf(probe);
    warnings.push(
      warning`${probe.endpoint} is at revision ${revisionOf(probe)}, which is later than ${highest}, but has no leader and is not used`,
    );
  }
  return highest;
}

/**
 * Picks an up-to-date member that has lost no data. A member with lost data still serves linearizable reads, but its
 * revision is lower than a revision that another member returned earlier.
 */
async function firstComplete(
  access: ClusterAccess,
  current: readonly Probe[],
  highest: bigint,
  options: SourceOptions,
  warnings: Warning[],
): Promise<Probe | undefined> {
  const complete: Probe[] = [];
  for (const first of current) {
    const probe = revisionOf(first) === highest ? first : await probeAddress(access, first.endpoint, options);
    if (!isProbe(probe) || !isCurrent(probe)) continue;
    if (revisionOf(probe) >= highest) complete.push(probe);
    else {
      warnings.push(
        warning`the data of the members differ: ${probe.endpoint} is at revision ${revisionOf(probe)}, not ${highest}, and is not used`,
      );
    }
  }
  const preferred = complete.find(({ endpoint }) => endpoint === access.preferredEndpoint);
  return preferred ?? complete.toSorted((a, b) => leads(a) - leads(b))[0];
}

function noAnswer(errors: readonly ClientError[]): ClientError {
  const [first = new ClientError('construction', 'etcdclient: no available endpoints')] = errors;
  return first.with({ explanations: errors.flatMap((error) => error.explanations), cause: first });
}
