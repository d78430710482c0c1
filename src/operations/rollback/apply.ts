import { messageOf } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { OperationError } from '../errors.ts';
import { checkWritable, writeGuarded } from '../transfer/index.ts';
import { isSame, joinByKey, nameOf } from './changes.ts';
import type { RollbackPlan } from './plan.ts';

export interface RollbackResult {
  readonly transactions: number;
  /** The revision of the last transaction, or of the plan if nothing was written. */
  readonly revision: bigint;
  /** Keys that the plan did not include and that other clients changed meanwhile. They were left alone. */
  readonly concurrent: readonly Uint8Array[];
}

/** A plan within these limits is first tried as one transaction, because a server may accept more than the defaults. */
const SINGLE_TXN = { maxItems: 8192, maxBytes: 16_000_000 };

/** @throws ClientError before the first write; OperationError `incomplete` from then on */
export async function applyRollback(
  plan: RollbackPlan,
  onProgress?: (writtenKeys: number) => void,
): Promise<RollbackResult> {
  const { store, changes } = plan;
  let { revision } = store;
  let transactions = 0;
  let written = 0;
  const onWritten = (count: number, at: bigint): void => {
    revision = at;
    transactions++;
    written += count;
    onProgress?.(written);
  };
  await checkWritable(store, changes);
  try {
    await writeGuarded({ ...store, onWritten }, changes, changes.length <= SINGLE_TXN.maxItems ? SINGLE_TXN : {});
    const isOnlyWriter = revision - store.revision === BigInt(transactions);
    return {
      transactions,
      revision,
      concurrent: isOnlyWriter || !plan.coversRange ? [] : await concurrentKeys(plan, revision),
    };
  } catch (error) {
    const causes = error instanceof ClientError ? error.lines() : error instanceof OperationError ? error.details : [];
    throw new OperationError(
      'incomplete',
      `rollback stopped after ${written} of ${changes.length} keys: ${messageOf(error)}`,
      {
        details: [...causes, 'hint: run it again to see what remains'],
        cause: error,
      },
    );
  }
}

async function concurrentKeys({ store, range, changes }: RollbackPlan, revision: bigint): Promise<Uint8Array[]> {
  const planned = new Set(changes.map(({ key }) => nameOf(key)));
  const keys: Uint8Array[] = [];
  await joinByKey([store.pagesAt(range, store.revision), store.pagesAt(range, revision)], (key, [before, after]) => {
    if (!isSame(before, after) && !planned.has(nameOf(key))) keys.push(Buffer.from(key));
  });
  return keys;
}
