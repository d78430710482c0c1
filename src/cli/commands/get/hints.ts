/** Chooses the one hint for a `get` that has found nothing, or has ignored arguments. */
import type { Message } from '../../../base/index.ts';
import type { Init, RangeRequest } from '../../../protocol/wire/index.ts';
import { missingKeyHint, rangeHint } from '../../command-parts/argument-hints.ts';
import { hintAtMissingObject, type Read, withMissingObjectHint } from '../../command-parts/values/missing-objects.ts';
import { NoSuchKeyError } from '../../errors/errors.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import type { Context } from '../../program/context.ts';

type Get = Read & { readonly request: Init<RangeRequest>; readonly args: readonly string[] };

/** A mistake in the arguments is likelier than a deletion. */
async function argumentHint(
  context: Context,
  { request, args, pattern, selection }: Get,
): Promise<Message | undefined> {
  if (pattern !== undefined || selection !== undefined) return undefined;
  return args.length > 1 ? rangeHint(context, args) : missingKeyHint(context, 'get', request);
}

/** For a person, `missingKeyHint` has counted the keys below the key, and would have reported any. */
const afterCount = ({ io }: Context, get: Get): Read => ({ ...get, hasNoKeysBelow: isPersonAtShell(io) });

export async function hintAfterRead(context: Context, get: Get): Promise<void> {
  const hint = await argumentHint(context, get);
  if (hint !== undefined) context.report(hint);
  else hintAtMissingObject(context, afterCount(context, get));
}

export async function withHint(context: Context, get: Get, error: NoSuchKeyError): Promise<NoSuchKeyError> {
  if (error.details.length > 0) return error;
  const hint = await argumentHint(context, get);
  return hint === undefined ? withMissingObjectHint(error, afterCount(context, get)) : new NoSuchKeyError([hint]);
}
