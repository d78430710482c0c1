import { type Condition, requireCondition, writeIf } from '../../../operations/edit/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { orConditionFalse } from '../../command-parts/conditions.ts';
import { showUndo } from '../../command-parts/undo-hint.ts';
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
  );
  context.print.del({ header, deleted: kv ? 1n : 0n, prev_kvs: kv && prevKv ? [kv] : [] });
  if (dryRun) context.inform('nothing was deleted (--dry-run)');
  else if (kv && header) showUndo(context, [header.revision], { keys: [key], isPrefix: false });
}
