import type { WatchSpec } from '../../client/index.ts';
import type { MemberState } from '../../operations/cluster/index.ts';
import type { DoctorReport } from '../../operations/doctor/index.ts';
import type { PastResources } from '../../operations/history/index.ts';
import type { KeySource } from '../../operations/source/index.ts';
import type { Event } from '../../protocol/wire/index.ts';

/** The data that the browser shows: a cluster or a snapshot. All methods are read-only. */
export interface Source {
  readonly name: string;
  readonly delimiter: Uint8Array;
  /** The path of the snapshot; undefined for a cluster. */
  readonly file?: string;
  /** Returns a key reader for one user action. The signal cancels its reads. */
  keys(signal: AbortSignal, listener?: PastListener): KeySource;
  /** Set if keys and values are read at an earlier revision. The history of a key still includes later revisions. */
  readonly past?: { readonly revision: bigint; readonly latest: Source };
  /** Absent for a snapshot. */
  readonly cluster?: LiveSource;
}

/** Is told what it takes to read a large history. */
export interface PastListener extends Pick<PastResources, 'confirm'> {
  /** Reports the bytes of a temporary snapshot. */
  readonly onDownload: (done: number, total: number) => void;
}

export interface LiveSource {
  /** Reads through the leader. Returns the revision; undefined if the user may not read below the prefix. */
  ping(prefix: Uint8Array): Promise<bigint | undefined>;
  /** The first update has no events, and confirms that the server has created the watch. */
  watch(
    prefix: Uint8Array,
    signal: AbortSignal,
    options?: Pick<WatchSpec, 'startRevision' | 'prevKv' | 'filters'>,
  ): AsyncIterable<readonly Event[]>;
  /** Whether other clients will not notice a watch that starts at a past revision. */
  isGentleToWatch(prefix: Uint8Array, revision: bigint, signal: AbortSignal): Promise<boolean>;
  /** Returns the seconds that a lease has left, -1 if it has expired, or undefined if the request fails. */
  remainingTtl(lease: bigint, signal: AbortSignal): Promise<bigint | undefined>;
  members(): Promise<readonly MemberWithQuota[]>;
  doctor(): Promise<DoctorReport>;
}

export type MemberWithQuota = MemberState & { readonly quota: bigint | undefined };

/** A key as a string of one character per byte, for maps and comparisons. */
export const idOf = (key: Uint8Array): string => Buffer.from(key).toString('latin1');

/**
 * Returns the entry under which a key is listed below `prefix`: the key itself, or its beginning up to and including
 * the next delimiter. All strings have one character per byte (see `idOf`).
 */
export function entryOf(key: string, prefix: string, delimiter: string): string {
  const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
  return at < 0 ? key : key.slice(0, at + delimiter.length);
}
