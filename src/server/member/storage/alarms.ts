import type { BucketReader, Capture, Journal } from '../../backend/index.ts';
import { compareBytes, NO_BYTES } from '../../../base/index.ts';
import {
  type AlarmMember,
  type AlarmRequest,
  AlarmRequest_AlarmAction,
  AlarmType,
} from '../../../protocol/wire/index.ts';
import { AlarmMember as AlarmCodec } from '../../../protocol/wire/disk.ts';

const NAMES = Object.keys(AlarmType);

/** Returns etcd's name for a type of alarm; undefined if the number is unknown. */
export const alarmName = (kind: number): string | undefined => NAMES[kind];

/** Returns the request that raises an alarm. */
export const raiseAlarm = (memberID: bigint, alarm: AlarmType): { alarm: AlarmRequest } => ({
  alarm: { action: AlarmRequest_AlarmAction.ACTIVATE, memberID, alarm },
});

/** The active alarms of all members. They survive restarts until they are disarmed. */
export class Alarms {
  readonly #journal: Journal;
  readonly #raised = new Map<string, AlarmMember>();

  constructor(buckets: BucketReader, journal: Journal) {
    this.#journal = journal;
    for (const [key] of buckets.records('alarm')) {
      const alarm = AlarmCodec.decode(key);
      this.#raised.set(nameOf(alarm), alarm);
    }
  }

  /** Returns the alarms of one type, or all alarms for `NONE`. */
  list(kind: AlarmType): AlarmMember[] {
    return [...this.#raised.values()].filter(({ alarm }) => kind === AlarmType.NONE || alarm === kind);
  }

  isRaised(kind: AlarmType): boolean {
    if (this.#raised.size === 0) return false;
    for (const { alarm } of this.#raised.values()) if (alarm === kind) return true;
    return false;
  }

  /** Raises an alarm unless it is already active. Returns the active alarm. */
  raise(memberID: bigint, alarm: AlarmType): AlarmMember {
    const raised = { memberID, alarm };
    const before = this.#raised.get(nameOf(raised));
    if (before) return before;
    this.#raised.set(nameOf(raised), raised);
    this.#journal.put('alarm', encode(raised), NO_BYTES);
    return raised;
  }

  /** Returns the disarmed alarm; undefined if it was not active. */
  disarm(memberID: bigint, alarm: AlarmType): AlarmMember | undefined {
    const name = nameOf({ memberID, alarm });
    const raised = this.#raised.get(name);
    if (!raised) return undefined;
    this.#raised.delete(name);
    this.#journal.delete('alarm', encode(raised));
    return raised;
  }

  capture(): Capture {
    const keys = [...this.#raised.values()].map(encode).sort(compareBytes);
    return new Map([['alarm', keys.map((key) => [key, NO_BYTES] as const)]]);
  }
}

const nameOf = ({ memberID, alarm }: AlarmMember): string => `${memberID}/${alarm}`;

const encode = (alarm: AlarmMember): Uint8Array => AlarmCodec.encode(alarm).finish();
