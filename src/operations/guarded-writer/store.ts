/** The connection on which changes are written, and the reads that compare changes with the cluster. */
import { OperationError } from '../../base/operation-error.ts';
import type { CallBounds, Client } from '../../client/index.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import { connectToCurrent, forEachParallel, type ReadDependencies } from '../keys/index.ts';
import { type Guard, type GuardedChange, isUnmodified } from './change.ts';
import { MAX_NAMED_KEYS, Tally } from './tally.ts';

const READS_IN_FLIGHT = 16;

export interface Connection {
  readonly client: Client;
  readonly bounds: () => CallBounds;
}

export interface WriteStore extends Connection {
  /** The revision at which the changes were planned. */
  readonly revision: bigint;
  /** Picks a member again, and returns its client. */
  readonly reconnect: () => Promise<Client>;
}

/**
 * @param key a key that the user may read
 * @param planned the revision of the plan; by default the current revision
 */
export async function openStore(
  { access, onWarning }: Pick<ReadDependencies, 'access' | 'onWarning'>,
  key: Uint8Array,
  planned?: bigint,
): Promise<WriteStore> {
  const reconnect = () => connectToCurrent(access, key, onWarning);
  const [client, bounds] = [await reconnect(), () => access.freshBounds()];
  const revision = planned ?? (await client.kv.range({ key, keys_only: true }, bounds())).header?.revision ?? 0n;
  return { client, bounds, revision, reconnect };
}

/** A transaction was not applied. `keys` is empty if the conflicting key has since been deleted again. */
export class ConflictError extends OperationError<'conflict'> {
  readonly keys: readonly Uint8Array[];

  /** @param revisions the revisions of the conflicting changes, for the keys that still exist */
  constructor(keys: readonly Uint8Array[], revisions: readonly bigint[] = []) {
    const details = new Tally(keys).names('modified: ');
    const named = [...new Set(revisions)].slice(0, MAX_NAMED_KEYS);
    if (named.length > 0) details.push(`revisions of these changes: ${named.join(',')}`);
    super('conflict', 'another client modified a key', { details });
    this.keys = keys;
  }
}

/** Reads the keys of the given changes, in the same order. Revision 0 means the current revision. */
export async function readKeys(
  { client, bounds }: Connection,
  changes: readonly Pick<GuardedChange, 'key'>[],
  revision = 0n,
): Promise<(KeyValue | undefined)[]> {
  const found: (KeyValue | undefined)[] = [];
  await forEachParallel(changes.entries(), READS_IN_FLIGHT, async ([index, { key }]) => {
    found[index] = (await client.kv.range({ key, revision }, bounds())).kvs[0];
  });
  return found;
}

export async function conflictIn(store: Connection, batch: readonly Guard[]): Promise<ConflictError> {
  const found = await readKeys(store, batch);
  const keys = batch.filter((change, at) => !isUnmodified(change, found[at])).map(({ key }) => key);
  const revisions = batch.flatMap((change, at) =>
    isUnmodified(change, found[at]) ? [] : (found[at]?.mod_revision ?? []),
  );
  return new ConflictError(keys, revisions);
}
