import { printable, warning } from '../../../base/index.ts';
import type { Selection } from '../../../operations/objects/index.ts';
import type { Context } from '../../program/context.ts';

/** Warns of each `--kind` that no key had, so that a mistyped kind does not pass for an empty result. */
export function warnOfUnknownKinds(
  context: Context,
  { range }: Selection,
  kinds: readonly string[],
  what: 'objects' | 'changes' = 'objects',
): void {
  const where = range === undefined ? '' : ' in this range of keys';
  for (const kind of kinds) context.report(warning`found no ${what} of the kind ${printable(kind)}${where}`);
}
