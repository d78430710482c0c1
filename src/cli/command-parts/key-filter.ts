import type { KeyFilter, Selection } from '../../operations/objects/index.ts';
import type { KeySource } from '../../operations/source/index.ts';
import type { Context } from '../program/context.ts';
import { warnOfUnknownKinds } from './values/unknown-kinds.ts';

/** Applies `--namespace` and `--kind` to the keys of a cluster or a snapshot. It is undefined without these flags. */
export type FilterOf = ((source: KeySource) => Promise<KeyFilter>) | undefined;

/** Runs `work`, and then warns of the kinds that it has not met. */
export async function withKeyFilter<T>(
  context: Context,
  selection: Selection | undefined,
  what: 'objects' | 'changes',
  work: (filterOf: FilterOf) => Promise<T>,
): Promise<T> {
  if (selection === undefined) return work(undefined);
  const { keyFilterOf } = await import('../../operations/objects/index.ts');
  let filter: KeyFilter | undefined;
  const result = await work(async (source) => (filter = await keyFilterOf(source, selection)));
  warnOfUnknownKinds(context, selection, filter?.unknownKinds() ?? [], what);
  return result;
}
