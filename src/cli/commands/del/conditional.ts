import { cause, etcdctl, hint } from '../../../base/index.ts';
import { failedWith } from '../../../client/index.ts';
import { type Condition, requireCondition, writeIf } from '../../../operations/key-edits/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { orConditionFalse } from '../../command-parts/conditions.ts';
import { showUndo, wordsFor } from '../../command-parts/undo-hint.ts';
import { withDetails } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';

interface Options {
  readonly key: Uint8Array;
  readonly prevKv: boolean;
  readonly dryRun: boolean;
}

/** Deletes one key if a condition holds. */
export async function deleteIf(context: Context, condition: Condition, options: Options): Promise<void> {
  const { key, prevKv, dryRun } = options;
  const access = clusterAccess(context);
  const { header, kv } = await orConditionFalse(
    dryRun
      ? requireCondition(access, key, condition)
      : writeIf(access, { key, contentFor: () => undefined }, condition),
  ).catch((error: unknown) => {
    if (!failedWith(error, 'no-space')) throw error;
    throw withDetails(error, [
      cause`a condition needs a transaction, and a full etcd 3.3 refuses all transactions. Nothing was deleted`,
      hint`the condition was true just now. To delete the key without it: ${etcdctl`del ${key}`}`,
      hint`or first free the space of the history: ${etcdctl`alarm resolve`}`,
    ]);
  });
  context.print.del({ header, deleted: kv ? 1n : 0n, prev_kvs: kv && prevKv ? [kv] : [] });
  if (dryRun) context.inform('nothing was deleted (--dry-run)');
  else if (kv && header) showUndo(context, [header.revision], wordsFor(key, false));
}
