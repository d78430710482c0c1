import { expect, it } from 'vitest';
import { type ClusterIdentity, mayBeOneCluster } from '../../../../src/operations/cluster/index.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';

/** A connection to member 1 of cluster 7, whose log has these lengths, one for each request. */
function side(lengths: bigint[], changes: Partial<ClusterIdentity> = {}): ClusterIdentity {
  const status = async () => ({ header: { member_id: 1n }, raftIndex: lengths.shift() ?? 0n });
  const urls = ['http://127.0.0.1:1'];
  const client = fakeClient({ maintenance: { status } });
  return { client, isProxy: false, clusterId: 7n, memberId: 1n, ownUrls: urls, allUrls: urls, ...changes };
}

it.each<[string, boolean, ClusterIdentity, ClusterIdentity]>([
  ['one member whose log grows', true, side([5n, 7n]), side([6n])],
  ['two members of one cluster', true, side([]), side([], { memberId: 2n })],
  ['a proxy that tells no ID', true, side([]), side([], { isProxy: true, clusterId: 0n })],
  ['different cluster IDs', false, side([]), side([], { clusterId: 8n })],
  ['equal IDs without a common address', false, side([]), side([], { allUrls: ['http://127.0.0.1:2'] })],
  ['equal IDs and addresses, but logs of different lengths', false, side([5n, 5n]), side([90n])],
])('whether two connections with %s may lead to one cluster is %s', async (_, expected, a, b) => {
  expect(await mayBeOneCluster(a, b, () => ({}))).toBe(expected);
});
