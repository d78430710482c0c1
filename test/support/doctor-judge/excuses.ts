/** The states in which a verdict may differ from the truth. Each has its reason, and a limit on how often it is needed. */

interface Terms {
  /** The highest share of all reports that may need the excuse, in percent. */
  readonly ceiling: number;
  readonly reason: string;
}

export const EXCUSES = {
  'no sign of service': {
    ceiling: 8,
    reason: 'A tail, a rotated log or a log without the level info need not show that etcd serves. The result is "?".',
  },
  'doubt about a fault': {
    ceiling: 3,
    reason: 'A tail or a log without the level info need not show whether a fault still stands. The result is "?".',
  },
  'kill without a line': {
    ceiling: 4,
    reason: 'A kill leaves no line unless systemd reports it, so the log may pass.',
  },
  'stop without a line': {
    ceiling: 1,
    reason: 'Without the level info, some releases do not log a shutdown.',
  },
  'alarm without a line': { ceiling: 3, reason: 'The lines that were given do not name the alarm.' },
  'disarmed without a line': {
    ceiling: 1,
    reason:
      'From 3.6 on, etcd does not log that an alarm was disarmed. The lines may fail if they show no defragmentation, or a write that was refused after it a moment ago.',
  },
  'reason cut off': {
    ceiling: 2,
    reason: "The tail has only etcd's help text or systemd's report of the exit, and not the error before them.",
  },
  'loop without records': {
    ceiling: 2,
    reason: 'An endpoint tells only when etcd was last started, so a loop passes while etcd serves.',
  },
  'loop cut off': {
    ceiling: 4,
    reason:
      'The lines that were given do not hold three ends: they are a tail, were rotated, or lack the level info and so do not tell a kill from a stop.',
  },
  'ends without a record': {
    ceiling: 1,
    reason: 'The supervisor has counted three ends, and the lines that would show that they are old or cured are gone.',
  },
  'count without times': {
    ceiling: 1,
    reason: "Docker does not date the restarts of an old container, so without the container's log a loop has to warn.",
  },
  'recent loop': {
    ceiling: 1,
    reason:
      'etcd has served for a minute or was restarted after several kills. Only time can show that the loop is over.',
  },
  'stops without a sender': {
    ceiling: 1,
    reason: "A log without systemd's lines does not tell planned restarts from those of a failing probe. It may warn.",
  },
  'peer without a line': {
    ceiling: 1,
    reason: 'The lines that were given do not name a lost peer, or do not name the lost quorum.',
  },
  'return without a line': {
    ceiling: 1,
    reason:
      'A tail of a log without the level info may end with a loss, because the return is not logged. It may fail.',
  },
  'peer just lost': {
    ceiling: 3,
    reason: 'A peer that has only just gone may be restarting, so the log has to warn, and need not fail.',
  },
  'state changed': {
    ceiling: 1,
    reason:
      'An election happened, a shutdown ended or a loop became a minute old while doctor ran. The report is wrong for one of the two states only.',
  },
} as const satisfies Record<string, Terms>;

export type Excuse = keyof typeof EXCUSES;
