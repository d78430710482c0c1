import { createHash } from 'node:crypto';
import { compareText } from './peer-urls.ts';
import { utf8Encode } from '../text/utf8.ts';

// Member and cluster IDs, computed as in etcd's server/etcdserver/api/membership. All members must compute identical
// IDs.

/** Formats an ID as in etcd's output and database keys: hex without leading zeros. */
export const formatId = (id: bigint): string => id.toString(16);

/**
 * Computes a member's ID: the first 8 bytes of the SHA-1 of its sorted peer URLs and the cluster token.
 * @param unixSeconds when the member was added to a running cluster, so that a member that is removed and added again
 * gets a new ID
 */
export function memberId(peerUrls: readonly string[], clusterToken: string, unixSeconds?: number): bigint {
  const urls = [...peerUrls].sort(compareText).join('');
  return digest(utf8Encode(`${urls}${clusterToken}${unixSeconds ?? ''}`));
}

/** Computes a cluster's ID: the first 8 bytes of the SHA-1 of the sorted IDs of its initial members, 8 bytes each. */
export function clusterId(memberIds: readonly bigint[]): bigint {
  const bytes = Buffer.alloc(8 * memberIds.length);
  const inOrder = [...memberIds].sort((a, b) => (a < b ? -1 : 1));
  for (const [i, id] of inOrder.entries()) bytes.writeBigUInt64BE(id, 8 * i);
  return digest(bytes);
}

const digest = (bytes: Uint8Array): bigint => createHash('sha1').update(bytes).digest().readBigUInt64BE(0);
