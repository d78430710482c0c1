import type { List } from '../../base/collections/list.ts';
import type { Change, Skipped } from './changes.ts';

/** Skips the changes whose lease is gone, or with `drop` makes their keys permanent. */
export function withoutExpired(
  all: List<Change>,
  expired: ReadonlySet<bigint>,
  drop: boolean,
): { changes: List<Change>; skipped: Skipped[]; permanent: Uint8Array[] } {
  if (expired.size === 0) return { changes: all, skipped: [], permanent: [] };
  const isExpired = ({ lease }: Change): boolean => expired.has(lease);
  const keys = Array.from(all.filter(isExpired), ({ key }) => Buffer.from(key));
  if (drop) {
    const changes = all.map((change) => (isExpired(change) ? { ...change, lease: 0n } : change));
    return { changes, skipped: [], permanent: keys };
  }
  const skipped = keys.map((key) => ({ key, reason: 'lease-expired' }) as const);
  return { changes: all.filter((change) => !isExpired(change)), skipped, permanent: [] };
}
