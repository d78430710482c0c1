/** Leases, watchers and connections that pile up in a member. */
import { etcdctl, formatMs } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';
import { addressOf } from '../../../base/etcd/member-urls.ts';
import type { Sample } from '../../../client/inspect/index.ts';
import { RESTART_LEADER } from '../advice/reach.ts';
import { failure, forEach, warning, when } from '../cause.ts';
import { situations } from '../evidence/node/situation.ts';
import { fileUsage, leaseUsage, storeGauge, WATCHERS, watcherUsage } from '../evidence/usage.ts';
import { inline, inTurn, phrase } from '../fix.ts';

const MAX_LEASES = 100_000;
/** A watcher falls behind when its stream's queue is full. That queue holds at least 128 responses. */
const MIN_PENDING_EVENTS = 100;
const MAX_FILES_SHARE = 0.8;
/**
 * The number of file descriptors that etcd reserves for its own use. Once clients have used up all other descriptors,
 * new connections wait in the kernel's queue.
 */
const RESERVED_FILES = 150;

export const leakedLeases = warning('leaked-leases', {
  summary: '1,000 leases have no keys and a TTL of at least 10 minutes, or 10,000 leases have no keys.',
  leases: when(leaseUsage, 'leaked', ({ values, ttlSeconds }) => ({
    text: `about ${values.without_keys} of ${values.leases} leases have no keys, with a TTL of up to ${formatMs(1000 * ttlSeconds)}: a client leaks leases, and each takes memory`,
    fix: phrase`make the client reuse or revoke its leases. The leaked leases expire after their TTL, or can be revoked with ${inline(etcdctl`lease revoke ID`)}`,
  })),
});

export const leasesNotExpiring = failure('leases-not-expiring', {
  summary:
    'A lease has been expired for more than 10 seconds, and is not revoked. In a log, the leader keeps failing to revoke leases.',
  leases: when(leaseUsage, 'overdue', ({ overdueSeconds }) => ({
    text: `a lease expired ${formatMs(1000 * overdueSeconds)} ago, but the leader has not revoked it, so keys with a TTL and the locks of dead clients stay`,
    fix: RESTART_LEADER,
    values: { overdue_seconds: overdueSeconds },
  })),
});

export const manyLeases = warning('many-leases', {
  summary: 'There are 100,000 leases.',
  leases: when(leaseUsage, 'counted', ({ values }) => {
    const text = `there are ${values.leases} leases; each takes memory, and causes a write when it expires`;
    return values.leases >= MAX_LEASES && { text, fix: 'make the clients share a lease among their keys' };
  }),
});

export const manyWatchers = warning('many-watchers', {
  summary: 'A member has 10,000 watchers, or 2,000 watchers with at least 100 for each stream and two for each key.',
  watchers: forEach(watcherUsage, ({ samples, watchers, streams }) => {
    // Many watchers on one stream are normal if a client watches each key separately. So the threshold grows with the
    // number of keys.
    const usual = Math.max(WATCHERS.onFewStreams, WATCHERS.perStream * streams, 2 * (storeGauge(samples, 'keys') ?? 0));
    if (watchers < Math.min(usual, WATCHERS.total)) return false;
    return {
      text: `has ${watchers} watchers on ${counted(streams, 'stream')}, and each takes memory; a client may be leaking watchers`,
      fix: 'restart the client that opens the watchers, which ends them, and make that client cancel each watch that it no longer reads',
      values: { watchers, streams },
    };
  }),
});

function backlogOf(samples: readonly Sample[]): { slow_watchers: number; pending_events: number } | undefined {
  const [watchers = 0, events = 0] = [storeGauge(samples, 'slow_watcher'), storeGauge(samples, 'pending_events')];
  return watchers > 0 && events >= MIN_PENDING_EVENTS ? { slow_watchers: watchers, pending_events: events } : undefined;
}

/** A second reading must confirm the backlog. A healthy watcher that starts at an old revision is briefly behind too. */
export const slowWatchers = warning('slow-watchers', {
  summary: 'A watcher does not catch up, and its events wait in memory.',
  watchers: forEach(watcherUsage, async ({ state, samples }, { probes }) => {
    const values = backlogOf(samples) && backlogOf((await probes.laterMetrics(state)) ?? []);
    if (values === undefined) return false;
    const who = counted(values.slow_watchers, 'watcher does', 'watchers do');
    const fix = 'restart the client that has stopped reading its watch, or make it watch fewer keys';
    return { text: `${who} not keep up, and ${values.pending_events} events wait in its memory`, fix, values };
  }),
});

export const manyOpenFiles = failure('many-open-files', {
  summary:
    'A member accepts no more clients because of its limit of open files. At 80% of the limit, this is a warning. etcd keeps the last 150 descriptors for itself.',
  explains: ['member-not-serving', 'member-down', 'member-unreachable'],
  // A member that has run out of file descriptors cannot serve its metrics, so only its node shows the problem.
  node: forEach(situations, ({ node, own }) => {
    const files = own === undefined ? node.openFiles() : undefined;
    if (files === undefined || files.open < files.limit - RESERVED_FILES) return false;
    return {
      text: `it has ${files.open} files and connections open, and its limit is ${files.limit}, so it accepts no more clients`,
      fix: phrase`raise its limit (LimitNOFILE, ulimit -n), and ${inTurn(node.advice.reload, node.advice.restart)}; then look for a client that leaks connections with ${inline(`ss -tn sport = :${addressOf(node.clientUrl ?? '')?.port ?? '2379'}`)}`,
      values: { open: files.open, most: files.limit },
    };
  }),
  files: forEach(fileUsage, ({ open, most }) => {
    const text = `${open} of ${most} files and connections open; at the limit, the member accepts no more clients`;
    return open / most >= MAX_FILES_SHARE && { level: 'warn', text, fix: 'raise the limit (ulimit -n, LimitNOFILE)' };
  }),
});
