import type { MemberState } from '../../operations/cluster/index.ts';
import type { DoctorReport } from '../../operations/doctor/index.ts';
import type { KeySource } from '../../operations/source/index.ts';
import type { Event } from '../../protocol/wire/index.ts';

/** What the browser shows: a cluster or a snapshot. No method changes anything. */
export interface Source {
  readonly name: string;
  readonly delimiter: Uint8Array;
  /** The path of the snapshot; undefined for a cluster. */
  readonly file?: string;
  /** Returns the keys for one action, which the signal cancels. */
  keys(signal: AbortSignal): KeySource;
  /** Set if keys and values are those of an earlier revision. The history is always whole. */
  readonly past?: { readonly revision: bigint; readonly latest: Source };
  /** Absent for a snapshot. */
  readonly cluster?: LiveSource;
}

export interface LiveSource {
  /** Reads through the leader. Returns the revision; undefined if the user may not read below the prefix. */
  ping(prefix: Uint8Array): Promise<bigint | undefined>;
  watch(prefix: Uint8Array, signal: AbortSignal): AsyncIterable<readonly Event[]>;
  members(): Promise<readonly MemberWithQuota[]>;
  doctor(): Promise<DoctorReport>;
}

export type MemberWithQuota = MemberState & { readonly quota: bigint | undefined };

/** A key as a string of one character per byte, for maps and comparisons. */
export const idOf = (key: Uint8Array): string => Buffer.from(key).toString('latin1');

/** Returns the entry of the level `prefix` that a key below it belongs to. All are results of `idOf`. */
export function entryOf(key: string, prefix: string, delimiter: string): string {
  const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
  return at < 0 ? key : key.slice(0, at + delimiter.length);
}
