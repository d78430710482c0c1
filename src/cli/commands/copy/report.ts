import { printable } from '../../../base/index.ts';
import { keyCount } from '../../command-parts/outcome.ts';
import { factTable, type Report } from '../../printers/report.ts';
import { jsonObject } from '../../printers/shapes/struct.ts';
import type { CopyJson } from '../../printers/documents/keys.ts';

export interface CopyCounts {
  readonly added: number;
  readonly replaced: number;
  readonly equal: number;
  readonly skipped: number;
  readonly leftOut: number;
}

interface Details {
  readonly isMove: boolean;
  /** The target, if the user has named only its folder. */
  readonly newKey: Uint8Array | undefined;
  /** The revision of each transaction. Undefined for a dry run. */
  readonly revisions: readonly bigint[] | undefined;
}

export function copyReport({ leftOut, ...rest }: CopyCounts, { isMove, newKey, revisions }: Details): Report {
  const counts = { ...rest, left_out: leftOut };
  const { added, replaced, equal, skipped } = rest;
  const keys = keyCount(added + replaced);
  const steps = (revisions?.length ?? 0) > 1 ? ` in ${revisions?.length} steps` : '';
  const written = revisions
    ? `${keys} ${isMove ? 'moved' : 'copied'}${steps}`
    : `${keys} to ${isMove ? 'move' : 'copy'}`;
  const others = Object.entries({
    [revisions ? 'replaced' : 'to replace']: replaced,
    equal,
    skipped,
    'left out': leftOut,
  });
  const text = [
    newKey ? `${written} to ${printable(newKey)}` : written,
    ...others.flatMap(([word, count]) => (count > 0 ? `${count} ${word}` : [])),
  ].join(', ');
  return {
    lines: () => [revisions ? text : `${text}; nothing was changed (--dry-run)`],
    shape: () =>
      jsonObject<CopyJson>({
        added,
        replaced,
        equal,
        skipped,
        left_out: leftOut,
        target: newKey,
        revisions,
        dry_run: revisions ? undefined : true,
      }),
    table: () =>
      factTable({
        ...counts,
        ...(newKey && { target: printable(newKey) }),
        ...(revisions && { steps: revisions.length }),
      }),
  };
}
