import { changeKind, type RollbackPlan } from '../../operations/rollback/index.ts';
import { type ChangeKind, changeMarks, keyText } from './stored.ts';

export interface RollbackReport extends Pick<RollbackPlan, 'skipped' | 'permanent'> {
  readonly changes: readonly { readonly change: ChangeKind; readonly key: Uint8Array }[];
  /** 0 if nothing was written. */
  readonly transactions: number;
  readonly revision: bigint;
  /** The command that reverts the rollback; empty if nothing was written. */
  readonly undo: string;
}

/** The report of a plan that has not been applied. */
export const rollbackReport = ({ changes, skipped, permanent, store }: RollbackPlan): RollbackReport => ({
  changes: changes.map((change) => ({ change: changeKind(change), key: change.key })),
  skipped,
  permanent,
  transactions: 0,
  revision: store.revision,
  undo: '',
});

const reasons = { 'lease-expired': 'its lease is gone', modified: 'it was modified later' } as const;

/** Lists at most `limit` changes, but every key that does not get its earlier state. */
export function planLines({ changes, skipped, permanent }: RollbackReport, isHex: boolean, limit: number): string[] {
  const count = (kind: ChangeKind): number => changes.filter(({ change }) => change === kind).length;
  return [
    ...changes.slice(0, limit).map(({ change, key }) => `${changeMarks[change]} ${keyText(key, isHex)}`),
    ...(changes.length > limit ? [`and ${changes.length - limit} more (--dry-run lists all)`] : []),
    ...skipped.map(({ key, reason }) => `! ${keyText(key, isHex)}: skipped, ${reasons[reason]}`),
    ...permanent.map((key) => `! ${keyText(key, isHex)}: becomes permanent, its lease is gone`),
    `${count('added')} to create, ${count('changed')} to change, ${count('removed')} to delete`,
  ];
}
