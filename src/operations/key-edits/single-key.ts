import { type Detail, etcdctl, hint, printable } from '../../base/index.ts';
import { List } from '../../base/collections/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import type { KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { ConflictError, type GuardedChange } from '../guarded-writer/index.ts';
import { exempt, exemptWriter } from '../many-keys/index.ts';

export interface ReadKey {
  readonly header: ResponseHeader | undefined;
  /** Undefined if the key does not exist. */
  readonly kv: KeyValue | undefined;
}

export async function readKey(access: ClusterAccess, key: Uint8Array): Promise<ReadKey> {
  const { header, kvs } = await (await access.client()).kv.range({ key }, access.freshBounds());
  return { header, kv: kvs[0] };
}

interface WrittenKey {
  readonly revision: bigint;
  /** The answer was lost, but the history shows the change. Another client may have made the same change. */
  readonly hasLostAnswer: boolean;
}

export const unknownOutcome = (key: Uint8Array, causes: readonly Detail[], cause?: unknown): OperationError =>
  new OperationError('unknown-outcome', `it is unknown whether this command changed ${printable(key)}`, {
    details: [...causes, hint`to see the latest changes of the key: ${etcdctl`history ${key} --limit=3`}`],
    cause,
  });

/**
 * Changes a key if it is still as it was read. Returns undefined if another client has changed the key since.
 * @throws OperationError `unknown-outcome`, `history-changed`; after a ClientError, nothing was written
 */
export async function writeKey(
  access: ClusterAccess,
  { header, kv }: ReadKey,
  change: Pick<GuardedChange, 'key' | 'value' | 'lease'>,
): Promise<WrittenKey | undefined> {
  const store = {
    client: await access.client(),
    bounds: () => access.freshBounds(),
    revision: header?.revision ?? 0n,
    reconnect: () => access.connect({}),
  };
  const changes = List.of([{ ...change, modRevision: kv?.mod_revision ?? 0n, currentLease: kv?.lease }]);
  const writeChanges = exemptWriter(exempt('this is one key'));
  const { revisions, hasLostAnswer, stop } = await writeChanges(store, changes, { isAlwaysCompared: true });
  if (stop === undefined) return { revision: revisions[0] ?? 0n, hasLostAnswer };
  const { error, uncertain } = stop;
  if (error instanceof ConflictError) return undefined;
  if (uncertain.length === 0 || !(error instanceof ClientError)) throw error;
  throw unknownOutcome(change.key, [`the write got no answer: ${error.message}`, ...error.details], error);
}
