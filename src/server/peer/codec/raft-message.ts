import { equalBytes, NO_BYTES } from '../../../base/index.ts';
import {
  EMPTY_CONF_STATE,
  type Entry,
  type EntryType,
  type Message,
  message,
  MESSAGE_TYPES,
  type Snapshot,
} from '../../raft/index.ts';
import { type EntryFields, wireConfState } from '../../../storage/schema/index.ts';
import { Entry as EntryCodec, RaftSnapshot } from '../../../protocol/wire/disk.ts';
import { RaftMessage } from '../../../protocol/wire/peer.ts';
import { PeerError } from '../errors.ts';

const ENTRY_TYPES: readonly EntryType[] = ['EntryNormal', 'EntryConfChange', 'EntryConfChangeV2'];

type WireEntry = ReturnType<typeof EntryCodec.decode>;

/**
 * An empty snapshot, which is written into every message that has no snapshot. etcd up to 3.6 needs it, because it
 * reads the snapshot metadata of every message without checking that the metadata exists.
 */
const NO_SNAPSHOT = encodeSnapshot({ confState: EMPTY_CONF_STATE, index: 0n, term: 0n, data: NO_BYTES });

// Encodes a raft message. Scalar fields are written even if they are 0, because etcd up to 3.6 expects them. etcd 3.7
// accepts both forms.

export function encodeMessage(m: Message): Uint8Array {
  return RaftMessage.encode({
    type: MESSAGE_TYPES.indexOf(m.type),
    to: m.to,
    from: m.from,
    term: m.term,
    log_term: m.logTerm,
    index: m.index,
    entries: m.entries.map(toWireEntry),
    commit: m.commit,
    snapshot: m.snapshot === undefined ? NO_SNAPSHOT : encodeSnapshot(m.snapshot),
    reject: m.reject,
    reject_hint: m.rejectHint,
    context: m.context.length > 0 ? m.context : undefined,
    vote: m.vote === 0n ? undefined : m.vote,
  }).finish();
}

/** @throws PeerError `malformed` */
export function decodeMessage(bytes: Uint8Array): Message {
  const wire = decode('message', () => RaftMessage.decode(bytes));
  const type = MESSAGE_TYPES[wire.type ?? 0];
  if (type === undefined) throw new PeerError('malformed', `unknown type of raft message: ${wire.type}`);
  return message(type, {
    to: wire.to ?? 0n,
    from: wire.from ?? 0n,
    term: wire.term ?? 0n,
    logTerm: wire.log_term ?? 0n,
    index: wire.index ?? 0n,
    entries: wire.entries.map(fromWireEntry),
    commit: wire.commit ?? 0n,
    snapshot: decodeSnapshot(wire.snapshot),
    reject: wire.reject ?? false,
    rejectHint: wire.reject_hint ?? 0n,
    context: wire.context ?? NO_BYTES,
    vote: wire.vote ?? 0n,
  });
}

/** Converts an entry's type from its name to its protobuf enum number. */
export const numbered = ({ type, term, index, data }: Entry): EntryFields => ({
  type: numberOf(type),
  term,
  index,
  data,
});

const numberOf = (type: EntryType) => (type === 'EntryNormal' ? 0 : type === 'EntryConfChange' ? 1 : 2);

/** @throws PeerError `malformed` */
export const decodeEntry = (bytes: Uint8Array): Entry => fromWireEntry(decode('entry', () => EntryCodec.decode(bytes)));

function decode<T>(what: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new PeerError('malformed', `a raft ${what} cannot be decoded`, { cause: error });
  }
}

function toWireEntry({ type, term, index, data }: Entry): WireEntry {
  return { type: numberOf(type), term, index, data: data.length > 0 ? data : undefined };
}

function fromWireEntry({ type, term, index, data }: WireEntry): Entry {
  const named = ENTRY_TYPES[type ?? 0];
  if (named === undefined) throw new PeerError('malformed', `unknown type of raft entry: ${type}`);
  return { type: named, term: term ?? 0n, index: index ?? 0n, data: data ?? NO_BYTES };
}

function encodeSnapshot({ confState, index, term, data }: Snapshot): Uint8Array {
  const metadata = { conf_state: wireConfState(confState), index, term };
  return RaftSnapshot.encode({ data: data.length > 0 ? data : undefined, metadata }).finish();
}

/** A snapshot with index 0 means that there is none. */
function decodeSnapshot(bytes: Uint8Array | undefined): Snapshot | undefined {
  if (bytes === undefined || equalBytes(bytes, NO_SNAPSHOT)) return undefined;
  const wire = decode('snapshot', () => RaftSnapshot.decode(bytes));
  const { index = 0n, term = 0n, conf_state: state } = wire.metadata ?? {};
  if (index === 0n) return undefined;
  return {
    index,
    term,
    confState: {
      voters: state?.voters ?? [],
      learners: state?.learners ?? [],
      votersOutgoing: state?.voters_outgoing ?? [],
      learnersNext: state?.learners_next ?? [],
      autoLeave: state?.auto_leave ?? false,
    },
    data: wire.data ?? NO_BYTES,
  };
}
