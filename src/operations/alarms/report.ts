import { type Advice, formatSize, printable } from '../../base/index.ts';
import type { AlarmType } from '../../protocol/wire/index.ts';
import type { DefragReport } from '../defrag/report.ts';

/** The space of one member: the size of its database file and its quota, in bytes. */
export interface Usage {
  readonly id: bigint;
  readonly name: string;
  readonly isLearner: boolean;
  readonly size: bigint;
  /** 0 if there is no limit. */
  readonly quota: bigint;
}

export interface ActiveAlarm {
  /** The name of the member. */
  readonly member: string;
  readonly id: bigint;
  readonly alarm: AlarmType;
}

/** Why the database will fill up again. `doctor` uses the same codes. */
export interface Outlook {
  readonly code: 'no-auto-compaction' | 'runaway-writer' | 'keys-fill-quota' | 'space-reclaimable';
  readonly text: string;
  readonly fix: Advice;
}

/** What `alarm resolve` found and did. A step that was not reached is absent. */
export interface AlarmResolution {
  readonly alarms: readonly ActiveAlarm[];
  /** The steps before this step are not needed. */
  readonly firstStep?: 'compact' | 'defragment' | 'disarm';
  readonly outlook?: Outlook;
  readonly compactedRevision?: bigint;
  readonly defrag?: DefragReport;
  /** The members whose alarm was disarmed. */
  readonly disarmed?: readonly bigint[];
  readonly usage?: readonly Usage[];
  readonly ok: boolean;
}

/** The size of the database as a percentage of its quota. */
export const usagePercent = ({ size, quota }: Usage): number => (quota > 0n ? (100 * Number(size)) / Number(quota) : 0);

/** Describes the member that is closest to its quota, for example `101 MB of 101 MB used`. */
export function usageText(usage: readonly Usage[]): string {
  const fullest = usage.toSorted((a, b) => usagePercent(b) - usagePercent(a) || Number(b.size - a.size))[0];
  if (fullest === undefined) return 'no member reports its size';
  const limit = fullest.quota > 0n ? ` of ${formatSize(fullest.quota)}` : '';
  return `${formatSize(fullest.size)}${limit} used`;
}

export const alarmNames = (alarms: readonly ActiveAlarm[]): string =>
  alarms.map(({ member }) => printable(member)).join(', ');
