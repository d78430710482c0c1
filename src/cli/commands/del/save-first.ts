/** `del --save-first`: deletes only the values that a verified snapshot has. */
import type { KeyRange } from '../../../base/index.ts';
import { type Client, failedWith } from '../../../client/index.ts';
import { requireKeys } from '../../../operations/backup/index.ts';
import {
  Compare_CompareResult,
  Compare_CompareTarget,
  type DeleteRangeResponse,
} from '../../../protocol/wire/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { CliError } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import type { Context } from '../../program/context.ts';
import { withSavedFirst } from '../snapshot/save-first.ts';

type Request = KeyRange & { readonly prev_kv: boolean };

/**
 * Deletes a range unless one of its keys was written after a revision. Returns undefined in that case.
 * @param requireSaved compares the keys with the snapshot, if etcd cannot compare them
 */
async function deleteUnlessNewer(
  context: Context,
  { kv }: Client,
  request: Request,
  revision: bigint,
  requireSaved: () => Promise<void>,
): Promise<DeleteRangeResponse | undefined> {
  const { key, range_end } = request;
  const isSaved = {
    key,
    range_end,
    target: Compare_CompareTarget.MOD,
    result: Compare_CompareResult.LESS,
    mod_revision: revision + 1n,
  };
  try {
    const txn = { compare: [isSaved], success: [{ request_delete_range: request }] };
    const { header, responses } = await kv.txn(txn, context.freshBounds());
    const response = responses.at(0)?.response_delete_range;
    return response && { ...response, header };
  } catch (error) {
    if (!failedWith(error, 'no-space')) throw error;
    // When etcd 3.3 is full, it refuses every transaction. From now on no other client can write a key either, but the
    // write that filled the database may have come after the first comparison.
    await requireSaved();
    return kv.deleteRange(request, context.freshBounds());
  }
}

/** @throws {CliError} if the snapshot cannot be saved, or lacks the present value of a key */
export function deleteAfterSave(context: Context, request: Request, path: string): Promise<DeleteRangeResponse> {
  const signal = context.io.interrupts();
  return withSavedFirst(context, path, signal, async (database, revision) => {
    const { key, range_end } = request;
    const requireSaved = async (): Promise<void> => {
      await requireKeys({ access: clusterAccess(context), signal }, database, { key, range_end });
      signal.throwIfAborted();
    };
    await requireSaved();
    const response = await deleteUnlessNewer(context, await context.client(), request, revision, requireSaved);
    if (response !== undefined) return response;
    throw new CliError(ExitCode.Error, 'a key was written after the snapshot: nothing was deleted', {
      details: ['hint: stop the writers of these keys, and give --save-first=NEW_FILE'],
    });
  });
}
