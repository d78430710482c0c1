import { NO_BYTES } from '../../base/index.ts';
import {
  type ConfState,
  Entry as EntryCodec,
  EntryType,
  HardState as HardStateCodec,
  Metadata,
  WalSnapshot as SnapshotCodec,
} from '../../protocol/wire/disk.ts';
import { WalError, type WalPosition } from './errors.ts';

/** One entry of the raft log. */
export interface Entry {
  readonly type: EntryType;
  readonly term: bigint;
  readonly index: bigint;
  readonly data: Uint8Array;
}

/** The raft state that a member must persist. All zero before the first term. */
export interface HardState {
  readonly term: bigint;
  /** The member that got this member's vote in this term; 0 for none. */
  readonly vote: bigint;
  readonly commit: bigint;
}

/** The WAL's record of a snapshot. etcd 3.5 and later also store the membership (`confState`) in it. */
export interface SnapshotMark {
  readonly index: bigint;
  readonly term: bigint;
  readonly confState?: ConfState | undefined;
}

/** The metadata that etcd writes at the start of each segment: the owner of the log. */
export interface MemberIds {
  readonly memberId: bigint;
  readonly clusterId: bigint;
}

export const EMPTY_HARD_STATE: HardState = { term: 0n, vote: 0n, commit: 0n };

/** The first snapshot record of every log. */
export const EMPTY_SNAPSHOT: SnapshotMark = { index: 0n, term: 0n };

export const isEmptyHardState = (state: HardState): boolean =>
  state.term === 0n && state.vote === 0n && state.commit === 0n;

// Fields with the value zero are encoded, too, as all etcd releases do for these messages.

export const encodeHardState = ({ term, vote, commit }: HardState): Uint8Array =>
  HardStateCodec.encode({ term, vote, commit }).finish();

export const encodeSnapshotMark = ({ index, term, confState }: SnapshotMark): Uint8Array =>
  SnapshotCodec.encode({ index, term, conf_state: confState }).finish();

export const encodeMemberIds = ({ memberId, clusterId }: MemberIds): Uint8Array =>
  Metadata.encode({ node_id: memberId, cluster_id: clusterId }).finish();

/** @param directory the directory of the log, for the error message */
export function decodeMemberIds(bytes: Uint8Array, directory: string): MemberIds {
  const position = { path: directory, offset: 0 };
  const { node_id = 0n, cluster_id = 0n } = decode('member ids', Metadata, bytes, position);
  return { memberId: node_id, clusterId: cluster_id };
}

export function decodeEntry(bytes: Uint8Array, position: WalPosition): Entry {
  const { type, term = 0n, index = 0n, data = NO_BYTES } = decode('entry', EntryCodec, bytes, position);
  return { type: type ?? EntryType.NORMAL, term, index, data };
}

export function decodeHardState(bytes: Uint8Array, position: WalPosition): HardState {
  const { term = 0n, vote = 0n, commit = 0n } = decode('hard state', HardStateCodec, bytes, position);
  return { term, vote, commit };
}

export function decodeSnapshotMark(bytes: Uint8Array, position: WalPosition): SnapshotMark {
  const { index = 0n, term = 0n, conf_state } = decode('snapshot', SnapshotCodec, bytes, position);
  return { index, term, confState: conf_state };
}

/** Throws `corrupt` if `bytes` cannot be decoded: a record with a correct checksum can still contain invalid data. */
function decode<T>(what: string, codec: { decode(bytes: Uint8Array): T }, bytes: Uint8Array, position: WalPosition): T {
  try {
    return codec.decode(bytes);
  } catch (cause) {
    throw new WalError('corrupt', `wal: record holds no ${what}`, position, { cause });
  }
}
