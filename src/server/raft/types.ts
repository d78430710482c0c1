/** The data types of the consensus core. All values are immutable. */

/** The id that means "no node": no leader, no vote, no transferee. */
export const NONE = 0n;

/** With asynchronous storage writes: the recipient of `MsgStorageAppend` messages. */
export const APPEND_THREAD = 0xffff_ffff_ffff_ffffn;

/** With asynchronous storage writes: the recipient of `MsgStorageApply` messages. */
export const APPLY_THREAD = 0xffff_ffff_ffff_fffen;

export const NO_BYTES: Uint8Array = new Uint8Array(0);

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';

/** `EntryConfChange` contains an encoded {@link ConfChangeV1}, `EntryConfChangeV2` a {@link ConfChangeV2}. */
export type EntryType = 'EntryNormal' | 'EntryConfChange' | 'EntryConfChangeV2';

/** The index and term of an entry. If two logs both contain it, they are identical up to that index. */
export interface EntryId {
  readonly term: bigint;
  readonly index: bigint;
}

export interface Entry extends EntryId {
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/** Volatile state for logging and routing. It is not persisted. */
export interface SoftState {
  readonly lead: bigint;
  readonly role: Role;
}

/** The state that must be persisted before messages that depend on it are sent. */
export interface HardState {
  readonly term: bigint;
  readonly vote: bigint;
  readonly commit: bigint;
}

export const EMPTY_HARD_STATE: HardState = { term: 0n, vote: NONE, commit: 0n };

export function sameHardState(a: HardState, b: HardState): boolean {
  return a.term === b.term && a.vote === b.vote && a.commit === b.commit;
}

/** The membership as a snapshot records it. `votersOutgoing` is empty unless the configuration is joint. */
export interface ConfState {
  readonly voters: readonly bigint[];
  readonly learners: readonly bigint[];
  readonly votersOutgoing: readonly bigint[];
  /** Voters of the outgoing configuration that become learners when the joint configuration ends. */
  readonly learnersNext: readonly bigint[];
  readonly autoLeave: boolean;
}

export const EMPTY_CONF_STATE: ConfState = {
  voters: [],
  learners: [],
  votersOutgoing: [],
  learnersNext: [],
  autoLeave: false,
};

/** The application's state as of `index`; it replaces all entries up to that index. Index 0 means "no snapshot". */
export interface Snapshot extends EntryId {
  readonly confState: ConfState;
  readonly data: Uint8Array;
}

export const EMPTY_SNAPSHOT: Snapshot = { term: 0n, index: 0n, confState: EMPTY_CONF_STATE, data: NO_BYTES };

/** The result of `readIndex`: the read can be served when the application has applied the log up to `index`. */
export interface ReadState {
  readonly index: bigint;
  /** The bytes that the caller passed to `readIndex`. */
  readonly context: Uint8Array;
}

export type ConfChangeType =
  'ConfChangeAddNode' | 'ConfChangeRemoveNode' | 'ConfChangeUpdateNode' | 'ConfChangeAddLearnerNode';

/**
 * - `Auto`: a single change is made directly; several changes use a joint configuration that ends automatically.
 * - `JointImplicit`: always uses a joint configuration, which ends automatically.
 * - `JointExplicit`: always uses a joint configuration, which ends when the application proposes an empty change.
 */
export type ConfChangeTransition =
  'ConfChangeTransitionAuto' | 'ConfChangeTransitionJointImplicit' | 'ConfChangeTransitionJointExplicit';

export interface ConfChangeSingle {
  readonly type: ConfChangeType;
  readonly nodeId: bigint;
}

/** A change of one member, in the format that all etcd versions can read. */
export interface ConfChangeV1 extends ConfChangeSingle {
  /** A request id for the proposer's own use; raft ignores it. */
  readonly id: bigint;
  readonly context: Uint8Array;
}

/**
 * Several membership changes that are made together. An empty list of changes with the transition `Auto` ends the joint
 * configuration.
 */
export interface ConfChangeV2 {
  readonly transition: ConfChangeTransition;
  readonly changes: readonly ConfChangeSingle[];
  readonly context: Uint8Array;
}

export type ConfChange = ConfChangeV1 | ConfChangeV2;
