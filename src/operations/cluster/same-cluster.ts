/**
 * Decides whether two connections lead to one cluster, without a write. The cluster ID is not enough, because clusters
 * that were started with the same peer URLs and token, such as containers with default settings, have the same ID.
 */
import { allKeys, type KeyRange } from '../../base/index.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import { isTransient, requestFailure } from './failures.ts';
import { isProxy } from './members.ts';
import { probeNamespace } from './namespace.ts';

export interface ClusterIdentity {
  readonly client: Client;
  /** Whether the endpoint is etcd's gRPC proxy, which hides the members. */
  readonly isProxy: boolean;
  /** 0 if it is unknown. */
  readonly clusterId: bigint;
  /** The member that has answered, and its advertised client URLs. */
  readonly memberId: bigint;
  readonly ownUrls: readonly string[];
  /** The advertised client URLs of all members. */
  readonly allUrls: readonly string[];
}

/** @throws ClientError */
export async function identifyCluster(client: Client, bounds: CallBounds): Promise<ClusterIdentity> {
  const { header, members } = await client.cluster.memberList({}, bounds);
  // The proxy answers the member list itself and without a header, but it passes a status request on.
  const status = isProxy({ members }) ? await client.maintenance.status(bounds).catch(requestFailure) : { header };
  const ids = status instanceof ClientError ? undefined : status.header;
  return {
    client,
    isProxy: isProxy({ members }),
    clusterId: ids?.cluster_id ?? 0n,
    memberId: ids?.member_id ?? 0n,
    ownUrls: members.find(({ ID }) => ID === header?.member_id)?.clientURLs ?? [],
    allUrls: members.flatMap(({ clientURLs }) => clientURLs),
  };
}

export const shareAddress = (a: ClusterIdentity, b: ClusterIdentity): boolean =>
  a.allUrls.some((url) => b.allUrls.includes(url));

/** Returns false only if the clusters are certain to differ. */
export async function mayBeOneCluster(
  a: ClusterIdentity,
  b: ClusterIdentity,
  freshBounds: () => CallBounds,
): Promise<boolean> {
  if ([a, b].some((side) => side.isProxy && side.clusterId === 0n)) return true;
  if (a.clusterId !== b.clusterId || !(a.isProxy || b.isProxy || shareAddress(a, b))) return false;
  if (a.memberId !== b.memberId) return true;
  try {
    // The log of one member never shrinks, whichever connection asks for its length.
    let previous = 0n;
    for (const { client } of [a, b, a]) {
      const { header, raftIndex } = await client.maintenance.status(freshBounds());
      if (header?.member_id !== a.memberId) return true;
      if (raftIndex < previous) return false;
      previous = raftIndex;
    }
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
  }
  return true;
}

/**
 * Finds out whether two connections to one cluster give each key the same name. Otherwise the prefixes that a user has
 * typed for them say nothing about an overlap. It sends transactions, so it is only for commands that write.
 * @param range keys that `a` may read
 * @returns `two-namespaces` if the names are not proved to be the same, and both connections have a namespace
 * @throws ClientError after an outage
 */
export async function compareKeyNames(
  a: Client,
  b: Client,
  range: KeyRange,
  bounds: CallBounds,
): Promise<'same' | 'two-namespaces' | 'unknown'> {
  const probe = (client: Client) => probeNamespace({ client, bounds: () => bounds }, { isWriting: true });
  const namespaces = (await Promise.all([a, b].map(probe))).map(settled);
  if (namespaces.every((namespace) => namespace === 'absent') || (await shareFirstKey(a, b, range, bounds)))
    return 'same';
  return namespaces.every((namespace) => namespace === 'present') ? 'two-namespaces' : 'unknown';
}

/** A proxy does not tell its namespace. But if a key has the same name on both sides, so have all other keys. */
async function shareFirstKey(a: Client, b: Client, range: KeyRange, bounds: CallBounds): Promise<boolean> {
  for (const keys of [range, allKeys()]) {
    const first = settled(await a.kv.range({ ...keys, limit: 1n, keys_only: true }, bounds).catch(requestFailure));
    const [kv] = first?.kvs ?? [];
    if (kv === undefined) continue;
    const request = { key: kv.key, revision: first?.header?.revision ?? 0n, keys_only: true };
    return settled(await b.kv.range(request, bounds).catch(requestFailure))?.kvs[0]?.mod_revision === kv.mod_revision;
  }
  // Without any key, only the address can tell.
  return a.endpoints.length === 1 && a.endpoints.join() === b.endpoints.join();
}

/** Returns undefined for a refusal. An outage proves nothing, so it is thrown. */
function settled<T>(answer: T | ClientError): T | undefined {
  if (isTransient(answer)) throw answer;
  return answer instanceof ClientError ? undefined : answer;
}
