/**
 * Writes to the mirror's destination. A write that has timed out may still arrive, and a mirror with a checkpoint goes on
 * meanwhile. So each of its writes applies only if its keys are still as the mirror has left them.
 */
import { rawText } from '../../base/index.ts';
import type { ResponseHeader } from '../../protocol/wire/index.ts';
import { sendInBatches } from '../guarded-writer/batches.ts';
import { requestOf } from '../guarded-writer/change.ts';
import { isNoSpace } from '../guarded-writer/space.ts';
import { SideError, withSideLabel } from './side.ts';
import type { Change, Mirror } from './types.ts';

/** After this many failed comparisons, a write compares nothing, so that another writer cannot stall `--resync`. */
const MAX_COMPARISONS = 20;

/** Writes changes in one transaction, unless they exceed `maxTxnOps` or a limit of the destination. @throws SideError */
export async function writeChanges(mirror: Mirror, changes: readonly Change[]): Promise<void> {
  const { maxTxnOps, unsettled } = mirror;
  const send = (batch: readonly Change[]): Promise<void> =>
    writeBatch(mirror, batch).catch(async (error: unknown) => {
      // Unwrap the error, because `sendInBatches` needs the server's own error to recognise an exceeded limit.
      const cause = error instanceof SideError ? error.cause : error;
      // A full etcd 3.3 accepts a deletion only outside a transaction.
      if (!isNoSpace(cause) || batch.some(({ value }) => value !== undefined)) throw cause;
      for (const change of batch) await writeAlone(mirror, change);
    });
  mirror.ownership?.announce(changes);
  for (const { key } of changes) unsettled?.add(rawText(key));
  const sending = sendInBatches(changes, {
    sizeOf: ({ key, value }) => key.length + (value?.length ?? 0),
    send,
    sendAlone: (change) => writeAlone(mirror, change),
    maxItems: maxTxnOps || Number.POSITIVE_INFINITY,
    maxBytes: Number.POSITIVE_INFINITY,
  });
  await withSideLabel('destination', sending);
  for (const { key } of changes) unsettled?.delete(rawText(key));
}

async function writeBatch({ destination, ownership, ownWrites }: Mirror, batch: readonly Change[]): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    const compare = ownership && attempt < MAX_COMPARISONS ? ownership.comparisons(batch) : [];
    const txn = { compare, success: batch.map(requestOf) };
    const { header, succeeded } = await destination.kv((kv, bounds) => kv.txn(txn, bounds));
    if (succeeded || compare.length === 0) {
      // A deletion of a missing key creates no revision.
      if (batch.some(({ value }) => value !== undefined)) ownWrites?.wrote(header?.revision);
      return ownership?.wrote(batch, header?.revision);
    }
    await ownership?.check(batch);
  }
}

/** Writes a change without a transaction. @throws SideError */
export async function writeAlone({ destination, ownership }: Mirror, change: Change): Promise<void> {
  const { key, value, lease } = change;
  if (ownership) await ownership.check([change]);
  const { header } = await destination.kv<{ header: ResponseHeader | undefined }>((kv, bounds) =>
    value === undefined ? kv.deleteRange({ key }, bounds) : kv.put({ key, value, ...(lease && { lease }) }, bounds),
  );
  ownership?.wrote([change], header?.revision);
}
