import { etcdctl, rawText } from '../../../base/index.ts';
import type { RollbackPlan, RollbackResult } from '../../../operations/rollback/index.ts';
import type { Options } from './options.ts';

/** Returns the command line that reverts a rollback on the same cluster. Without `result`, it reverts any part of it. */
export function undoCommand(options: Options, plan: RollbackPlan, result?: RollbackResult): string {
  // --to-rev on all keys would also revert the unrelated writes of other clients.
  const args = options.args.length > 0 ? options.args : [commonPrefix(plan)];
  const prefix = options.args.length === 0 || options.prefix;
  const fromKey = !prefix && options.fromKey;
  return result?.transactions === 1
    ? etcdctl`rollback --undo-rev ${result.revision} ${{ prefix, fromKey }} ${args}`
    : etcdctl`rollback --to-rev ${plan.store.revision} ${{ prefix, fromKey }} ${args}`;
}

function commonPrefix({ changes }: RollbackPlan): string {
  let prefix = changes[0]?.key ?? new Uint8Array(0);
  for (const { key } of changes) {
    // An argument cannot contain a zero byte.
    const end = prefix.findIndex((byte, at) => byte === 0 || byte !== key[at]);
    if (end >= 0) prefix = prefix.subarray(0, end);
  }
  return rawText(prefix);
}
