/** Says where a Kubernetes object that a read does not find may still be. Unlike deleted-objects.ts, it reads no history. */
import { type Detail, etcdctl, etcdutl, hint, type KeyOrRange, rawText } from '../../../base/index.ts';
import { rootOf } from '../../../ecosystem/kubernetes/index.ts';
import { NoSuchKeyError } from '../../errors/errors.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import type { Context } from '../../program/context.ts';
import type { ObjectOptions } from './object-source.ts';

export interface Read extends Pick<ObjectOptions, 'selection' | 'values'> {
  readonly request: Partial<KeyOrRange>;
  readonly pattern: string | undefined;
  /** The file, if a snapshot was read. */
  readonly path?: string;
  /** Whether it is known that `--prefix` would find nothing either. */
  readonly hasNoKeysBelow?: boolean;
}

/** A deletion is suggested only for Kubernetes objects, and only if the key does not point to a forgotten flag. */
function hintsFor({ request, selection, values, pattern, path, hasNoKeysBelow = false }: Read): Detail[] {
  const { key = new Uint8Array(0), range_end } = request;
  const isOneKey = selection === undefined && pattern === undefined && !range_end?.length;
  const text = rawText(key);
  const prefix = isOneKey && text.endsWith('/');
  if (isOneKey && text.includes('*')) return [hint`* is a wildcard only with --glob`];
  if (prefix && !hasNoKeysBelow) return [hint`the key ends with a slash; add --prefix for the keys below it`];
  if (selection === undefined && values.form !== 'manifest' && rootOf(text) === undefined) return [];
  const shown = isOneKey ? key : 'KEY';
  return [
    path === undefined
      ? hint`if an object was deleted, a backup or the history may have it: ${etcdctl`history ${shown} ${{ prefix }}`}`
      : hint`if an object was deleted, an earlier backup or this file's history may have it: ${etcdutl`snapshot history ${path} ${shown}`}`,
  ];
}

/** Adds the hint to the error of a read that has found no key, unless the error has hints already. */
export const withMissingObjectHint = (error: NoSuchKeyError, read: Read): NoSuchKeyError =>
  error.details.length > 0 ? error : new NoSuchKeyError(hintsFor(read));

/** Gives the hint to a person after a read with our own flags that has succeeded without a key. */
export function hintAtMissingObject(context: Context, read: Read): void {
  const hasOwnFlags = !context.isGoLine || ['yaml', 'table'].includes(context.settings.format);
  if (hasOwnFlags && isPersonAtShell(context.io)) for (const hint of hintsFor(read)) context.report(hint);
}
