import { type JsonValue, parseJson } from '../../base/text/parse-json.ts';
import { formatJson } from '../../base/go/json.ts';
import { TextError, utf8Decode, utf8Encode } from '../../base/index.ts';
import type { ConfState as WireConfState } from '../../protocol/wire/disk.ts';

/** Raft's membership configuration: the ids of the members, grouped by role. */
export interface ConfStateRecord {
  readonly voters: readonly bigint[];
  readonly learners: readonly bigint[];
  readonly votersOutgoing: readonly bigint[];
  readonly learnersNext: readonly bigint[];
  readonly autoLeave: boolean;
}

/** Encodes the record in the bucket `meta` as etcd does: empty lists are omitted. */
export function encodeConfState(state: ConfStateRecord): Uint8Array {
  const json = {
    voters: list(state.voters),
    learners: list(state.learners),
    voters_outgoing: list(state.votersOutgoing),
    learners_next: list(state.learnersNext),
    auto_leave: state.autoLeave,
  };
  return utf8Encode(formatJson(json));
}

/** @throws TextError */
export function decodeConfState(bytes: Uint8Array): ConfStateRecord {
  const json = parseJson(utf8Decode(bytes));
  if (json === null || typeof json !== 'object' || Array.isArray(json))
    throw new TextError('confState is not a JSON object');
  return {
    voters: ids(json['voters']),
    learners: ids(json['learners']),
    votersOutgoing: ids(json['voters_outgoing']),
    learnersNext: ids(json['learners_next']),
    autoLeave: json['auto_leave'] === true,
  };
}

/**
 * Converts the record to the protobuf message `raftpb.ConfState`, which is used in .snap files and in messages between
 * members.
 */
export const wireConfState = (state: ConfStateRecord): WireConfState => ({
  voters: [...state.voters],
  learners: [...state.learners],
  voters_outgoing: [...state.votersOutgoing],
  learners_next: [...state.learnersNext],
  auto_leave: state.autoLeave,
});

const list = (ids: readonly bigint[]): readonly bigint[] | undefined => (ids.length > 0 ? ids : undefined);

const ids = (value: JsonValue | undefined): bigint[] =>
  Array.isArray(value) ? value.filter((id) => typeof id === 'bigint').map((id) => BigInt.asUintN(64, id)) : [];
