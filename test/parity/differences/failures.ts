/** Endpoints that do not answer, in formats that have room for the cause. */
import type { DeliberateDifference } from './difference.ts';

export const failures: readonly DeliberateDifference[] = [
  {
    id: 'cause-in-health',
    row: '`endpoint health -w json`, `fields`, `table`',
    reason: 'monitoring keeps the output, not stderr, and the deadline alone names no cause',
    cases: [/^etcdctl endpoint health --endpoints=\$EP,\$DEAD --command-timeout=2s -w (json|fields|table)$/],
    aspects: ['stdout'],
    ours: { stdout: /context deadline exceeded: connection refused/ },
  },
  {
    id: 'row-of-a-dead-endpoint',
    row: '`endpoint status`, `endpoint hashkv -w table`, `fields`',
    reason: 'a member that is down is what the reader of the table looks for',
    cases: [/^etcdctl endpoint (status|hashkv) --endpoints=\$EP,\$DEAD --command-timeout=2s -w (fields|table)$/],
    aspects: ['stdout'],
    peers: ['3.7'],
    ours: { stdout: /context deadline exceeded: connection refused/ },
  },
];
