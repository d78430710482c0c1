import { parseSize } from '../../../base/index.ts';
import type { MinFree } from '../../../operations/defrag/index.ts';
import type { FlagSpec } from '../../flags/index.ts';

/** Parses a percentage such as `45%`. Returns undefined if the text is not a percentage. */
function parsePercent(text: string): number | undefined {
  const percent = /^\d+(\.\d+)?%$/.test(text) ? Number(text.slice(0, -1)) : undefined;
  return percent !== undefined && percent <= 100 ? percent : undefined;
}

/** @throws Error unless the text is a size, a percentage, or one of each */
function parseMinFree(text: string): MinFree {
  const parts = text.split(',').map((part) => part.trim());
  const shares = parts.flatMap((part) => parsePercent(part) ?? []);
  const sizes = parts.flatMap((part) => parseSize(part) ?? []);
  if (shares.length > 1 || sizes.length > 1 || shares.length + sizes.length < parts.length) {
    throw new Error('must be a size (100MiB), a percentage of the file (45%) or both (100MiB,45%)');
  }
  return { bytes: sizes[0] ?? 0n, percent: shares[0] ?? 0 };
}

/** A flag whose value is a percentage. */
export const percentFlag = <Default extends number | undefined>(
  value: Default,
  usage: string,
): FlagSpec<number | Default> => ({
  typeName: 'string',
  default: value,
  defaultText: value === undefined ? '' : `"${value}%"`,
  usage,
  completes: 'nothing',
  parse: (text) => {
    const percent = parsePercent(text);
    if (percent === undefined) throw new Error('must be a percentage such as 80%');
    return percent;
  },
});

export const minFreeFlag: FlagSpec<MinFree> = {
  typeName: 'string',
  default: { bytes: 0n, percent: 0 },
  defaultText: '',
  usage:
    'skip members with less free space than this: a size (100MiB), a percentage of the file (45%) or both (100MiB,45%)',
  completes: 'nothing',
  parse: parseMinFree,
};
