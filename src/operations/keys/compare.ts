/** Compares the keys and values of two clusters. Revisions and leases are not compared, because they differ in a copy. */
import { cause, equalBytes, type KeyRange } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { eachKey, readPages } from '../../client/pages/pages.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { identifyCluster, mayBeOneCluster, shareAddress } from '../cluster/index.ts';
import { joinKeys } from './join.ts';
import { type KeyReader, openKeyReader, type ReadDependencies } from './reader.ts';

export interface Comparison {
  /** The revision at which each cluster is read. */
  readonly revisions: readonly [bigint, bigint];
  /** The number of keys in the first cluster. */
  readonly count: bigint;
  /** The keys that one cluster lacks or whose values differ, in key order. A read that fails throws. */
  readonly differences: AsyncIterable<readonly [KeyValue | undefined, KeyValue | undefined]>;
}

/** @throws OperationError `same-cluster`, `not-current`, `stale-answer`; ClientError */
export async function compareClusters(
  first: ReadDependencies,
  second: ReadDependencies,
  range: KeyRange,
): Promise<Comparison> {
  const [ours, theirs] = await Promise.all([openKeyReader(first, range.key), openKeyReader(second, range.key)]);
  const bounds = () => first.access.freshBounds();
  // The connections that are read from are asked, because a list of endpoints may lead to several clusters.
  const identify = ({ source }: KeyReader) => identifyCluster(source.client, bounds());
  const sides = [await identify(ours), await identify(theirs)] as const;
  // Proxies with different addresses may show different namespaces of one cluster, which are worth comparing.
  if (shareAddress(...sides) && (await mayBeOneCluster(...sides, bounds))) {
    throw new OperationError('same-cluster', 'both sides seem to be the same cluster: nothing was compared', {
      details: [cause`${ours.source.endpoint} and ${theirs.source.endpoint} report the same cluster ID and members`],
    });
  }
  const [a, b] = await Promise.all([readPages(ours.range, range), readPages(theirs.range, range)]);
  async function* differences(): AsyncGenerator<readonly [KeyValue | undefined, KeyValue | undefined]> {
    for await (const [left, right] of joinKeys(eachKey(a.pages), eachKey(b.pages))) {
      if (left === undefined || right === undefined || !equalBytes(left.value, right.value)) yield [left, right];
    }
  }
  return { revisions: [a.revision, b.revision], count: a.count, differences: differences() };
}
