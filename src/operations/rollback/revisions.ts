import { mergeRanges, type RevisionRange } from '../../base/etcd/revision-ranges.ts';
import { parseInt64 } from '../../base/index.ts';

/** Revisions as ascending, separate ranges. Their text form is `5-9,12`. */
export type Revisions = readonly RevisionRange[];

export const joinRevisions = (first: Revisions, second: Revisions): Revisions => mergeRanges([...first, ...second]);

export const revisionsOf = (list: readonly bigint[]): Revisions => mergeRanges(list.map((to) => ({ from: to, to })));

/** @throws Error if a part is no number, or an interval ends before it begins */
export const parseRevisions = (text: string): Revisions =>
  mergeRanges(
    text.split(',').map((part) => {
      const [, first = part, last = first] = /^(\w+)-(\w+)$/.exec(part) ?? [];
      const range = { from: parseInt64(first, 0), to: parseInt64(last, 0) };
      if (range.from > range.to) throw new Error(`${part} ends before it begins`);
      return range;
    }),
  );

export const formatRevisions = (revisions: Revisions): string =>
  revisions.map(({ from, to }) => (from === to ? from : `${from}-${to}`)).join(',');

/** Returns the lowest and the highest revision; zeros if there is none. */
export const spanOf = (revisions: Revisions): readonly [bigint, bigint] => [
  revisions[0]?.from ?? 0n,
  revisions.at(-1)?.to ?? 0n,
];
