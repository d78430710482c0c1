/** Tells at which revision the history still has objects that a read does not find. */
import { type Detail, hint, prefixRange, printable, utf8Encode, warning } from '../../../base/index.ts';
import { listSome } from '../../../base/text/list-some.ts';
import { type EncryptionConfig, parseRegistryKey } from '../../../ecosystem/kubernetes/index.ts';
import {
  type DeletedObjects,
  findDeletedNamespace,
  findDeletedObjects,
  isSelectedBy,
  orUnreadable,
  type Selection,
} from '../../../operations/objects/index.ts';
import type { ObjectOptions, ObjectSource } from './object-source.ts';

function listOf({ objects }: DeletedObjects): string {
  const names = objects.map(({ key, revision }) => {
    const place = parseRegistryKey(key);
    return `${printable(place === undefined ? key : `${place.kind}/${place.name}`)} (last in revision ${revision})`;
  });
  return listSome(names);
}

/** Returns a warning and a hint if a revision lacks objects that were deleted shortly before their namespace. */
export function deletedBeforeLines(deleted: DeletedObjects | 'unreadable' | undefined, revision: bigint): Detail[] {
  if (deleted === 'unreadable')
    return [warning`could not read the history, which would show objects that were deleted before their namespace`];
  if (deleted === undefined || deleted.objects.length === 0) return [];
  const { objects, together } = deleted;
  const oneByOne = 'by its key and its revision, after the namespace is back';
  const fix =
    together === undefined
      ? `if you need one of these objects, restore it ${oneByOne}`
      : together.count === objects.length
        ? `to restore them too, use --rev=${together.revision} instead of --rev=${revision}`
        : `to restore the first ${together.count} too, use --rev=${together.revision} instead of --rev=${revision}. Restore any other object ${oneByOne}`;
  return [
    warning`revision ${revision} lacks objects that were deleted shortly before their namespace: ${listOf(deleted)}`,
    hint`${fix}`,
  ];
}

/**
 * For the manifests of a whole namespace at an earlier revision, warns about the objects that were deleted shortly
 * before the namespace. Without a deletion of the namespace, earlier deletions are ordinary changes.
 */
export async function deletedBeforeWarning(
  { versions, revision, current }: ObjectSource,
  namespace: { readonly root: string | undefined; readonly name: string },
  encryption: EncryptionConfig | undefined,
): Promise<Detail[]> {
  if (revision === 0n) return [];
  // If the Namespace has not been written since, it was not deleted, and the history need not be read.
  const [now] = (await current?.get([utf8Encode(`${namespace.root}namespaces/${namespace.name}`)])) ?? [];
  if (now !== undefined && now.mod_revision <= revision) return [];
  const found = await orUnreadable(findDeletedNamespace({ versions, encryption }, namespace, revision));
  return deletedBeforeLines(found === 'unreadable' ? found : found?.before, revision);
}

/** Returns hints if the history has a namespace that is gone or terminating at the revision that was read. */
export async function namespaceInHistory(
  source: ObjectSource,
  namespace: { readonly root: string | undefined; readonly name: string },
  encryption: EncryptionConfig | undefined,
): Promise<Detail[]> {
  const { versions, revision } = source;
  const found = await orUnreadable(findDeletedNamespace({ versions, encryption }, namespace, revision));
  if (found === undefined || found === 'unreadable' || (revision > 0n && found.revision >= revision)) return [];
  return [
    hint`the history has the namespace as it was before its deletion: ${source.command({ rev: found.revision, manifest: true })}`,
    ...deletedBeforeLines(found.before, found.revision),
  ];
}

/** Returns hints if the history has selected objects that are gone at the revision that was read. */
export async function objectsInHistory(
  source: ObjectSource,
  selection: ObjectOptions['selection'],
  encryption: EncryptionConfig | undefined,
): Promise<Detail[]> {
  const { versions, revision } = source;
  const keys =
    selection === undefined
      ? { range: source.range, matches: () => true }
      : { range: rangeOf(selection), matches: isSelectedBy(selection) };
  const found = await orUnreadable(findDeletedObjects({ versions, encryption }, keys, revision));
  if (found === 'unreadable' || found.together === undefined) return [];
  const { objects, together } = found;
  const which = together.count === objects.length ? 'them' : `the first ${together.count}`;
  return [
    `the history has deleted objects: ${listOf(found)}`,
    hint`to read ${which}: ${source.command({ rev: together.revision, manifest: true })}`,
  ];
}

/** All prefixes of API servers begin with a slash. */
const rangeOf = ({ range }: Selection) => range ?? prefixRange(Buffer.from('/'));
