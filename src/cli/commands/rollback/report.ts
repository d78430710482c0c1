import { printable } from '../../../base/index.ts';
import { changeKind, inKeyOrder, type RollbackPlan } from '../../../operations/rollback/index.ts';
import { changeLines, changesJson, isLeased } from '../../command-parts/planned-changes.ts';
import { factTable, type Report } from '../../printers/report.ts';
import { type Shape, structOf } from '../../printers/shapes/struct.ts';
import type { ChangeKind } from '../../printers/key-changes.ts';
import { keyText } from '../../printers/keys-and-values.ts';
import type { RollbackJson } from '../../printers/documents/keys.ts';

type Outcome = Pick<RollbackPlan, 'changes' | 'skipped' | 'permanent'>;

interface RollbackSummary extends Outcome {
  /** 0 if nothing was written. */
  readonly transactions: number;
  readonly revision: bigint;
  /** The command that reverts the rollback; empty if nothing was written. */
  readonly undo: string;
}

const reasons = {
  'lease-expired': 'its lease is gone',
  modified: 'it was modified later',
  lock: 'it belongs to a lock or an election (see --include-locks)',
  conflict: 'another client has just modified it',
} as const;

/** Returns a plan or a result with its changes in the order in which they are listed. */
export const asListed = (plan: RollbackPlan, changes = plan.changes): RollbackPlan => ({
  ...plan,
  changes: plan.hasObjects ? changes : inKeyOrder(changes),
});

/** Lists every key that is skipped, or is restored without its lease. */
export const exceptionLines = ({ skipped, permanent }: Omit<Outcome, 'changes'>, isHex: boolean): string[] => [
  ...skipped.map(({ key, reason }) => `! ${keyText(key, isHex)}: skipped, ${reasons[reason]}`),
  ...permanent.map((key) => `! ${keyText(key, isHex)}: becomes permanent, its lease is gone`),
];

/** Lists at most `limit` changes, followed by all keys that are skipped or lose their lease. */
export function* planLines(plan: Outcome, isHex: boolean, limit: number): Generator<string, undefined> {
  const counts: Record<ChangeKind, number> = { added: 0, changed: 0, removed: 0 };
  let leased = 0;
  for (const change of plan.changes) {
    counts[changeKind(change)]++;
    if (isLeased(change)) leased++;
  }
  yield* changeLines(plan.changes, isHex, limit);
  yield* exceptionLines(plan, isHex);
  const leases = leased > 0 ? `; ${leased} of them on a live lease` : '';
  yield `${counts.added} to create, ${counts.changed} to change, ${counts.removed} to delete${leases}`;
}

/** In the text formats the plan and the result were already printed, so this report has no lines. */
export const rollbackReport = ({
  changes,
  skipped,
  permanent,
  transactions,
  revision,
  undo,
}: RollbackSummary): Report => ({
  lines: () => [],
  // The entries stay plain objects, because a `Struct` for each of a million keys would take much more memory.
  shape: () =>
    structOf<Shape>({
      changes: changesJson(changes),
      skipped,
      permanent,
      leased: Array.from(changes.filter(isLeased), ({ key }) => Buffer.from(key)),
      transactions,
      revision,
      undo,
    } satisfies RollbackJson),
  table() {
    const rows = [
      ...changes.map((change) => [
        `${changeKind(change)}${isLeased(change) ? ': live lease' : ''}`,
        printable(change.key),
      ]),
      ...skipped.map(({ reason, key }) => [`skipped: ${reason}`, printable(key)]),
      ...permanent.map((key) => ['permanent: lease-expired', printable(key)]),
    ];
    return [{ head: ['CHANGE', 'KEY'], rows, texts: ['KEY'] }, factTable({ transactions, revision, undo })];
  },
});
