/** The bugs of etcd that lose data, keep a member from starting on its data, or give wrong results. */
import { pull } from './rules.ts';

/** A series that is in neither `fixedIn` nor `unfixedIn` does not have the fault. */
export interface DataFault {
  readonly effect: string;
  /** The first release with the fix, in each series that has got the fix. */
  readonly fixedIn: readonly string[];
  /** The series whose source has the fault, and that have never got the fix. */
  readonly unfixedIn: readonly string[];
  /** The first release with the fault, in each series whose earlier releases did not have it. */
  readonly since?: readonly string[];
  /** Whether a defragmentation brings the fault about, without a power loss. */
  readonly isInDefrag?: true;
  /** Whether its cause is the `db.tmp` that a killed defragmentation has left. */
  readonly reusesStaleCopy?: true;
  readonly source: string;
}

/** From etcd's changelogs, the worst first. */
export const DATA_FAULTS: readonly DataFault[] = [
  { effect: 'a killed member can lose committed writes', fixedIn: ['3.5.3'], unfixedIn: [], source: pull(13908) },
  {
    effect: 'a member that has purged a log file does not start again',
    fixedIn: ['3.3.22', '3.4.9'],
    unfixedIn: [],
    since: ['3.3.21', '3.4.8'],
    source: pull(11924),
  },
  {
    effect: 'defragmentation can corrupt data',
    fixedIn: ['3.3.19', '3.4.4'],
    unfixedIn: [],
    isInDefrag: true,
    reusesStaleCopy: true,
    source: pull(11613),
  },
  { effect: 'members can differ after a restart', fixedIn: ['3.3.21', '3.4.8'], unfixedIn: [], source: pull(11652) },
  {
    effect: 'the log and the snapshot can disagree after a crash',
    fixedIn: ['3.3.21', '3.4.8'],
    unfixedIn: [],
    source: pull(11888),
  },
  {
    effect: 'a shutdown can delete log files that the next start needs',
    fixedIn: ['3.3.18', '3.4.4'],
    unfixedIn: [],
    source: pull(11308),
  },
  {
    effect: 'a single member can lose an acknowledged write',
    fixedIn: ['3.4.21', '3.5.5'],
    unfixedIn: ['3.3'],
    source: pull(14424),
  },
  {
    effect: 'revisions can differ after a crash during defragmentation',
    fixedIn: ['3.5.6'],
    unfixedIn: [],
    isInDefrag: true,
    source: pull(14733),
  },
  {
    effect: 'a snapshot that arrives during defragmentation can corrupt data',
    fixedIn: ['3.4.38', '3.5.23', '3.6.5'],
    unfixedIn: ['3.3'],
    isInDefrag: true,
    source: pull(20653),
  },
  {
    effect: 'members can apply different permissions after the leader has sent a snapshot',
    fixedIn: ['3.4.22', '3.5.6'],
    unfixedIn: [],
    since: ['3.4.20', '3.5.5'],
    source: pull(14648),
  },
  {
    effect: 'a transaction that fails can keep a part of its writes',
    fixedIn: ['3.5.17'],
    unfixedIn: [],
    since: ['3.5.5'],
    source: pull(18799),
  },
  {
    effect: 'a former leader can revoke leases that are still alive',
    fixedIn: ['3.4.31', '3.5.13'],
    unfixedIn: ['3.3'],
    source: pull(17425),
  },
  {
    effect: 'the revision can decrease after a crash during compaction',
    fixedIn: ['3.4.32', '3.5.14'],
    unfixedIn: ['3.3'],
    source: pull(17865),
  },
  {
    effect: 'a power loss after a defragmentation can bring back the old file, without later writes',
    fixedIn: ['3.5.37', '3.6.18', '3.7.5'],
    unfixedIn: ['3.3', '3.4'],
    source: pull(23098),
  },
  {
    effect: 'a power loss can lose a database that the leader has sent',
    fixedIn: ['3.5.35', '3.6.15', '3.7.2'],
    unfixedIn: ['3.3', '3.4'],
    source: pull(22378),
  },
  {
    effect: '--force-new-cluster can leave a log on which etcd never starts again',
    fixedIn: ['3.5.36', '3.6.17', '3.7.4'],
    unfixedIn: [],
    since: ['3.5.22', '3.6.1'],
    source: pull(22685),
  },
  {
    effect: 'a linearizable read can return stale data after the process has paused',
    fixedIn: ['3.4.42', '3.5.28', '3.6.9'],
    unfixedIn: [],
    since: ['3.4.20'],
    source: pull(21417),
  },
  {
    effect: 'a leader that has removed itself can answer with stale data',
    fixedIn: ['3.5.36'],
    unfixedIn: ['3.3', '3.4'],
    source: pull(22652),
  },
  {
    effect: 'a slow watch can miss events after a compaction',
    fixedIn: ['3.4.31', '3.5.13'],
    unfixedIn: ['3.3'],
    source: pull(17612),
  },
  { effect: 'a watch can miss a deletion', fixedIn: ['3.4.36', '3.5.18'], unfixedIn: ['3.3'], source: pull(19249) },
  {
    effect: 'a watch can repeat old events after the leader has sent a snapshot',
    fixedIn: ['3.4.25', '3.5.8'],
    unfixedIn: ['3.3'],
    source: pull(15515),
  },
  {
    effect: 'a watch on a future revision can return older events',
    fixedIn: ['3.4.38', '3.5.22', '3.6.2'],
    unfixedIn: ['3.3'],
    source: pull(20286),
  },
];
