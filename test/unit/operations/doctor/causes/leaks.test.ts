import { parseMetrics } from '../../../../../src/client/inspect/index.ts';
import { settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import { fails, metrics, silentNode, warns } from './scenes.ts';

const leases = (count: number, grantedTtlSeconds: number, hasKeys: boolean, ttlSeconds = grantedTtlSeconds) =>
  metrics([], {
    leaseIds: async () => Array.from({ length: count }, (_, at) => BigInt(at)),
    leases: async (_state, ids) => ids.map(() => ({ ttlSeconds, grantedTtlSeconds, hasKeys })),
  });

describeCause('leaked-leases', {
  reports: {
    '1,000 long leases without keys': [
      leases(1000, 600, false),
      warns(undefined, { leases: 1000, without_keys: 1000 }),
    ],
    '10,000 short leases without keys': [leases(10_000, 60, false), warns()],
  },
  ignores: {
    '999 long leases without keys': leases(999, 600, false),
    '9,999 short leases without keys': leases(9999, 599, false),
    '10,000 long leases with keys': leases(10_000, 600, true),
  },
});

describeCause('leases-not-expiring', {
  reports: {
    'a lease that expired 11 seconds ago': [leases(1, 2, true, -11), fails(undefined, { overdue_seconds: 11 })],
  },
  ignores: {
    'a lease that has just expired': leases(1, 2, true, -1),
    'more expired leases than etcd can have revoked so far': leases(50_000, 2, true, -60),
  },
});

describeCause('many-leases', {
  reports: { '100,000 leases with keys': [leases(100_000, 60, true), warns(undefined, { leases: 100_000 })] },
  ignores: { '99,999 leases with keys': leases(99_999, 60, true) },
});

const gauges = (values: Record<string, number>): string[] =>
  Object.entries(values).map(([name, value]) => `etcd_debugging_mvcc_${name}_total ${value}`);
const watchers = (watcher: number, watch_stream: number, keys = 0) => metrics(gauges({ watcher, watch_stream, keys }));

describeCause('many-watchers', {
  reports: {
    '2,000 watchers on one stream': [watchers(2000, 1), warns('m1', { watchers: 2000, streams: 1 })],
    '10,000 watchers on streams of their own': [watchers(10_000, 10_000), warns('m1')],
  },
  ignores: {
    '1,999 watchers on one stream': watchers(1999, 1),
    '9,999 watchers on streams of their own': watchers(9999, 9999),
    'one watcher for each of 2,000 keys': watchers(2000, 1, 2000),
  },
});

const backlog = (pending_events: number) => gauges({ watcher: 5, slow_watcher: 1, pending_events });
const pending = (first: number, later: number) =>
  metrics(backlog(first), { laterMetrics: async () => parseMetrics(backlog(later).join('\n')) });

describeCause('slow-watchers', {
  reports: {
    '100 events that keep waiting': [pending(100, 100), warns('m1', { slow_watchers: 1, pending_events: 100 })],
  },
  ignores: {
    '99 events that keep waiting': pending(99, 99),
    'a backlog that is gone at the second reading': pending(500, 0),
  },
});

const openInMetrics = (open: number) => metrics([`process_open_fds ${open}`, 'process_max_fds 1000']);
const openOnNode = (open: number) => silentNode({ process: settingsOf(), openFiles: () => ({ open, limit: 1000 }) });

describeCause('many-open-files', {
  reports: {
    'a member that uses 80% of its limit': [openInMetrics(800), warns('m1', { open: 800, most: 1000 })],
    'a silent member that has only its reserved descriptors left': [
      openOnNode(850),
      fails('m1', { open: 850, most: 1000 }),
    ],
  },
  ignores: {
    'a member that uses 79% of its limit': openInMetrics(799),
    'a silent member that has one descriptor left for clients': openOnNode(849),
  },
});
