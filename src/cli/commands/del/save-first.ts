/** `del --save-first`: deletes only the values that a verified snapshot has. */
import { savedKeys } from '../../../operations/backup/safety-copy.ts';
import { deleteSaved } from '../../../operations/key-edits/index.ts';
import { formatRevisions, revisionsOf } from '../../../operations/rollback/index.ts';
import { ConflictError } from '../../../operations/guarded-writer/index.ts';
import { readDependencies } from '../../command-parts/key-reading.ts';
import type { SaveFirst } from '../../command-parts/min-free.ts';
import { keyCount, stopError } from '../../command-parts/outcome.ts';
import { type RangeWords, showSavedState, showUndo } from '../../command-parts/undo-hint.ts';
import { WayBack } from '../../command-parts/way-back.ts';
import { commandError } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';
import { withSavedFirst } from '../snapshot/save-first.ts';
import { hint, type KeyRange } from '../../../base/index.ts';

/**
 * Returns the number of deleted keys.
 * @throws {CliError} if the snapshot cannot be saved, or lacks the present value of a key
 */
export async function deleteAfterSave(
  context: Context,
  request: KeyRange & { readonly prev_kv: boolean },
  saved: SaveFirst,
  words: RangeWords,
): Promise<bigint> {
  const { prev_kv: prevKv, ...range } = request;
  const signal = context.io.interrupts();
  const deps = { ...readDependencies(context), signal };
  const wayBack = new WayBack(context, () => [words]);
  const outcome = await withSavedFirst(context, saved, signal, (database, revision) =>
    deleteSaved(deps, { range, revision, prevKv, keys: savedKeys(deps, database, range) }, () => wayBack.begin()),
  );
  const { response, revisions, stop } = outcome;
  const { deleted } = response;
  if (stop === undefined || deleted > 0n) context.print.del(response);
  if (revisions.length > 1)
    context.report(`the range was deleted in steps, at the revisions ${formatRevisions(revisionsOf(revisions))}`);
  if (!wayBack.showIfUncertain(outcome)) showUndo(context, revisions, words);
  if (deleted > 0n) showSavedState(context, saved.saveFirst, words);
  if (stop === undefined) return deleted;
  const progress = `del stopped after ${keyCount(deleted)}`;
  if (!(stop.error instanceof ConflictError))
    throw stopError(stop, { progress, hints: [hint`to continue, run the same command again`], signal });
  throw commandError(`a key was written after the snapshot: ${deleted > 0n ? progress : 'nothing was deleted'}`, [
    hint`stop the writers of these keys, keep that file, and give --save-first=NEW_FILE`,
  ]);
}
