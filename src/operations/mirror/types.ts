import type { Advice, FileSystem } from '../../base/index.ts';
import type { SpoolOptions } from '../../base/files/spool.ts';
import type { Compare, Init } from '../../protocol/wire/index.ts';
import type { BacklogSpace } from '../backlog/backlog.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import type { Inspector, MetricsDependencies } from '../cluster/index.ts';
import type { AdmitDependencies, AdmitOptions } from '../many-keys/index.ts';
import type { Mapping } from './rename.ts';
import type { Side } from './side.ts';

export interface MirrorOptions extends AdmitOptions {
  readonly prefix: Uint8Array;
  readonly destPrefix: Uint8Array;
  /** If above 1, starts at this revision and skips the initial copy. */
  readonly revision: bigint;
  /** 0: no limit. */
  readonly maxTxnOps: number;
  readonly once: boolean;
  /** The path of the checkpoint file. */
  readonly checkpoint: string | undefined;
  /** Makes the destination equal to the source, even if one of them was restored or wiped. */
  readonly resync: boolean;
}

export interface MirrorProgress {
  /** One of `total` keys has been copied. */
  copied(total: number): void;
  /** Changes have been applied to the destination. */
  applied(changes: number): void;
  /** The destination has all changes up to `revision`; `latest` is the latest known revision of the source. */
  reached(revision: bigint, latest: bigint): void;
}

export interface MirrorDependencies extends AdmitDependencies {
  readonly source: ClusterAccess;
  readonly destination: ClusterAccess;
  /** Reads the metrics of the destination, in which older releases report their quota. */
  readonly destinationInspector: Inspector;
  /** Gives a suggested command the connection of the destination. */
  readonly forDestination: (command: Advice) => Advice;
  readonly files: FileSystem;
  /** Locks an existing file exclusively. Returns undefined if another process holds the lock. */
  readonly tryLock: (path: string) => { readonly held: boolean; release(): void } | undefined;
  /** Buffers the pages read from the source while the destination is slower than the source. */
  readonly spool: SpoolOptions;
  /** Returns early when the signal is aborted. */
  readonly sleep: (durationMs: number, signal?: AbortSignal) => Promise<void>;
  /** How long a mirror with a checkpoint waits for further changes before it writes a change. */
  readonly gatherMs: number;
  readonly progress: MirrorProgress;
}

export interface Change {
  readonly key: Uint8Array;
  /** Undefined for a key to delete. */
  readonly value: Uint8Array | undefined;
  /** A lease of the destination. */
  readonly lease?: bigint;
}

/** A change with the ID of its key's lease at the source, or 0. */
export interface LeasedChange extends Change {
  readonly sourceLease: bigint;
  /** The lease that the key has at the destination. */
  readonly copyLease?: bigint | undefined;
}

/** The steps around each write of a mirror with a checkpoint. `Ownership` describes them. */
export interface WriteChecks {
  announce(changes: readonly Change[]): void;
  comparisons(changes: readonly Change[]): Init<Compare>[];
  check(changes: readonly Change[]): Promise<void>;
  wrote(changes: readonly Change[], revision?: bigint): void;
}

/** A mirror that is connected to both clusters. */
export interface Mirror
  extends Mapping,
    Pick<MirrorDependencies, 'progress' | 'sleep' | 'gatherMs' | 'onWarning' | 'forDestination'> {
  readonly source: Side;
  readonly destination: Side;
  readonly quota: MetricsDependencies;
  /** Whether Go's etcdctl has this kind of mirror too: it has no checkpoint, and does not end. */
  readonly isPlain: boolean;
  /** Holds the changes of the source while the destination is slow or down. */
  readonly backlogSpace: BacklogSpace;
  readonly maxTxnOps: number;
  /**
   * The destination's keys for which a write may still arrive, as by `rawText`. It outlasts a connection. Undefined without
   * a checkpoint: that mirror ends after a failed write, and its user may lack the permission to compare keys.
   */
  readonly unsettled?: Set<string> | undefined;
  /** Undefined without a checkpoint. */
  readonly ownership?: WriteChecks;
  /** Whether the mirror ends after its copy. Nobody would then release the copy of a lock, so locks are left out. */
  readonly isOnce: boolean;
}
