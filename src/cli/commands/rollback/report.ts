import { printable } from '../../../base/index.ts';
import { changeKind, type RollbackPlan } from '../../../operations/rollback/index.ts';
import { factTable, type Report } from '../../printers/report.ts';
import { structOf } from '../../printers/shapes/struct.ts';
import { type ChangeKind, changeMarks, keyText } from '../../printers/stored.ts';

type Outcome = Pick<RollbackPlan, 'changes' | 'skipped' | 'permanent'>;

interface RollbackSummary extends Omit<Outcome, 'changes'> {
  readonly changes: readonly { readonly change: ChangeKind; readonly key: Uint8Array }[];
  /** Keys among `changes` that are on a live lease before or after. */
  readonly leased: readonly Uint8Array[];
  /** 0 if nothing was written. */
  readonly transactions: number;
  readonly revision: bigint;
  /** The command that reverts the rollback; empty if nothing was written. */
  readonly undo: string;
}

/** The summary of changes that have not been applied. */
export const summarize = ({ changes, skipped, permanent }: Outcome, revision: bigint): RollbackSummary => ({
  changes: changes.map((change) => ({ change: changeKind(change), key: change.key })),
  skipped,
  permanent,
  leased: changes.filter(({ lease, currentLease }) => lease !== 0n || currentLease !== 0n).map(({ key }) => key),
  transactions: 0,
  revision,
  undo: '',
});

const reasons = {
  'lease-expired': 'its lease is gone',
  modified: 'it was modified later',
  lock: 'it belongs to a lock or an election (see --include-locks)',
  conflict: 'another client has just modified it',
} as const;

/** Lists every key that does not get its earlier state. */
export const exceptionLines = ({ skipped, permanent }: Omit<Outcome, 'changes'>, isHex: boolean): string[] => [
  ...skipped.map(({ key, reason }) => `! ${keyText(key, isHex)}: skipped, ${reasons[reason]}`),
  ...permanent.map((key) => `! ${keyText(key, isHex)}: becomes permanent, its lease is gone`),
];

/** Lists at most `limit` changes, and all exceptions. */
export function planLines(report: RollbackSummary, isHex: boolean, limit: number): string[] {
  const { changes } = report;
  const leased = new Set(report.leased);
  const count = (kind: ChangeKind): number => changes.filter(({ change }) => change === kind).length;
  const leases = leased.size > 0 ? `; ${leased.size} of them on a live lease` : '';
  return [
    ...changes
      .slice(0, limit)
      .map(
        ({ change, key }) => `${changeMarks[change]} ${keyText(key, isHex)}${leased.has(key) ? ' (live lease)' : ''}`,
      ),
    ...(changes.length > limit ? [`and ${changes.length - limit} more (--dry-run lists all)`] : []),
    ...exceptionLines(report, isHex),
    `${count('added')} to create, ${count('changed')} to change, ${count('removed')} to delete${leases}`,
  ];
}

/** The text formats have printed the plan and the result line by line. */
export const rollbackReport = (summary: RollbackSummary): Report => ({
  lines: () => [],
  shape: () => structOf({ ...summary }),
  table() {
    const { changes, skipped, permanent, leased, transactions, revision, undo } = summary;
    const isLeased = new Set(leased);
    const rows = [
      ...changes.map(({ change, key }) => [isLeased.has(key) ? `${change}: live lease` : change, printable(key)]),
      ...skipped.map(({ reason, key }) => [`skipped: ${reason}`, printable(key)]),
      ...permanent.map((key) => ['permanent: lease-expired', printable(key)]),
    ];
    return [{ head: ['CHANGE', 'KEY'], rows, texts: ['KEY'] }, factTable({ transactions, revision, undo })];
  },
});
