/** The message texts that `doctor` and `alarm resolve` share. */
import { advice, type Advice, etcdctl, inline, printable } from '../../base/index.ts';
import type { Growth } from './cause.ts';
import type { Compaction } from './compaction.ts';

const AUTO_COMPACTION_FIX = 'start every member with --auto-compaction-retention=1h';

/** The fix for a history that nothing compacts. */
export const compactionFix = ({ compaction }: Growth): string =>
  compaction.isKubernetes
    ? `make sure that an API server runs, and that its --etcd-compaction-interval is not 0; or ${AUTO_COMPACTION_FIX}`
    : AUTO_COMPACTION_FIX;

/** Returns a sentence to append to a finding, or an empty text if the writes are spread over many prefixes. */
export const writerText = ({ busiest }: Growth): string =>
  busiest === undefined ? '' : `; most of the latest writes go to ${printable(busiest)}`;

/**
 * The fix for a client that writes more between two compactions than the quota holds.
 * @param history `removed` if the user reads the fix after a compaction, so that only new writes can be counted
 */
export function writerFix({ busiest, compaction }: Growth, history: 'kept' | 'removed' = 'kept'): Advice {
  const writer = busiest === undefined ? 'writes most' : `writes to ${printable(busiest)}`;
  const top = history === 'kept' ? etcdctl`top --by=written-bytes` : etcdctl`top --by=written-bytes --for=30s`;
  return advice`slow down the client that ${writer}, or ${compactSooner(compaction)}; ${inline(top)} shows who writes how much`;
}

/** Names the setting of the program that compacts. */
function compactSooner({ isKubernetes, hasRetention }: Compaction): string {
  if (isKubernetes) return "shorten the API server's --etcd-compaction-interval, which is 5m by default";
  return hasRetention
    ? 'shorten --auto-compaction-retention'
    : "compact more often, with etcd's --auto-compaction-retention or in the job that compacts";
}
