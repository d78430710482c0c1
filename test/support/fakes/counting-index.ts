import { ClientError } from '../../../src/client/errors.ts';
import type { ReadRange } from '../../../src/client/pages/pages.ts';

const textOf = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString('latin1');

const MAX_VALUE = new Uint8Array(1_500_000);

/**
 * Answers range requests, and counts the work that etcd 3.3 would do for them. It always walks to the range end, and
 * loads the values of one key more than the limit, even if it sends only keys.
 * @param maxBytes larger responses are built, and then refused
 */
export function countingIndex(keys: Iterable<string>, sizeOf: (key: string) => number = () => 0, maxBytes = Infinity) {
  const bytesOf = (names: readonly string[]): number => names.reduce((sum, name) => sum + sizeOf(name), 0);
  const sorted = [...new Set(keys)].toSorted();
  const cost = { requests: 0, walked: 0, sent: 0, loadedBytes: 0, builtBytes: 0 };
  const indexOf = (key: string): number => {
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (sorted[middle]! < key) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const read: ReadRange = async ({ key, range_end, limit = 0n, count_only, keys_only }) => {
    const [start, end] = [textOf(key), textOf(range_end) || `${textOf(key)}\0`];
    if (end !== '\0' && start >= end) throw new Error('the range is empty');
    if (++cost.requests > 3 * sorted.length + 100) throw new Error('too many requests');
    const first = indexOf(start);
    const count = (end === '\0' ? sorted.length : indexOf(end)) - first;
    const names = count_only ? [] : sorted.slice(first, first + Math.min(count, Number(limit) || count));
    cost.walked += count;
    if (!count_only) cost.loadedBytes += bytesOf(sorted.slice(first, first + Math.min(count, names.length + 1)));
    const built = (keys_only ? 0 : bytesOf(names)) + names.reduce((sum, name) => sum + name.length, 0);
    cost.builtBytes += built;
    if (built > maxBytes)
      throw new ClientError('rpc', `grpc: received message larger than max (${built} vs. ${maxBytes})`, { code: 8 });
    cost.sent += names.length;
    return {
      header: { cluster_id: 1n, member_id: 2n, revision: BigInt(cost.requests), raft_term: 3n },
      kvs: names.map((name) => ({
        key: Buffer.from(name, 'latin1'),
        value: MAX_VALUE.subarray(0, keys_only ? 0 : sizeOf(name)),
        create_revision: 1n,
        mod_revision: 1n,
        version: 1n,
        lease: 0n,
      })),
      more: names.length < count,
      count: BigInt(count),
    };
  };
  return { read, sorted, cost };
}
