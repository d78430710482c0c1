import type { Packing } from '../../base/files/spooled-list.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';

export type Version = Pick<KeyValue, 'key' | 'value' | 'lease' | 'create_revision' | 'mod_revision'>;

export interface Change {
  readonly key: Uint8Array;
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  readonly lease: bigint;
  /** The key's mod revision when the plan was made; 0 if it did not exist. */
  readonly modRevision: bigint;
  /** The create revision of the version that is restored, or 0 for a deletion. */
  readonly createRevision: bigint;
  /** The mod revision of the version that is restored; 0 for a deletion. */
  readonly restoredRevision: bigint;
  /** The lease that the key had when the plan was made. */
  readonly currentLease: bigint;
  /** The value that is replaced. It is kept only with `keepsValues`, and for keys that may belong to Kubernetes. */
  readonly currentValue: Uint8Array | undefined;
}

export const changePacking: Packing<Change> = {
  pack: (change) => ({
    bytes: [change.key, change.value, change.currentValue],
    numbers: [change.lease, change.modRevision, change.createRevision, change.restoredRevision, change.currentLease],
  }),
  unpack: (fields) => ({
    key: fields.bytes(),
    value: fields.optionalBytes(),
    currentValue: fields.optionalBytes(),
    lease: fields.number(),
    modRevision: fields.number(),
    createRevision: fields.number(),
    restoredRevision: fields.number(),
    currentLease: fields.number(),
  }),
};

/** Describes the write that makes a key equal to `wanted`, or deletes it. */
export const changeOf = (
  key: Uint8Array,
  current: Partial<Version> | undefined,
  wanted: Partial<Version> | undefined,
): Change => ({
  key,
  value: wanted?.value,
  lease: wanted?.lease ?? 0n,
  modRevision: current?.mod_revision ?? 0n,
  createRevision: wanted?.create_revision ?? 0n,
  restoredRevision: wanted?.mod_revision ?? 0n,
  currentLease: current?.lease ?? 0n,
  currentValue: current?.value,
});
