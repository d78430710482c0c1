/** How the forms of `get` that need several requests deal with timeouts and compactions. */
import { hint } from '../../../base/index.ts';
import { retry } from '../../../base/waiting/retry.ts';
import { ClientError } from '../../../client/index.ts';
import { isCompacted, isLate, type ReadRange, retriedPage } from '../../../client/pages/pages.ts';
import type { Init, RangeRequest } from '../../../protocol/wire/index.ts';
import type { PackedKeyValues } from '../../../protocol/wire/packed-range.ts';
import { withDetails } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';

const MAX_ATTEMPTS = 3;
/** On a slow link, even a retried page of large values can take too long. */
const LAST_ATTEMPT_KEYS = 2n;
const MAX_STARTS = 4;

const COMPACTED_MEANWHILE = 'the history was compacted while the keys were read';

/** Sends each page with its own timeout, and with the consistency of `request`. */
export const pageReader =
  (context: Context, { serializable = false }: Init<RangeRequest>): ReadRange<PackedKeyValues> =>
  async (page) => {
    const { kv } = await context.client();
    // Timeouts are retried: the process may have been suspended with its pager, or a proxy may have chosen a member
    // without a quorum.
    return retry({ attempts: MAX_ATTEMPTS, when: isLate }, (attempt) => {
      const limit = attempt === MAX_ATTEMPTS ? LAST_ATTEMPT_KEYS : undefined;
      return kv.packedRange(
        { ...(attempt > 1 ? retriedPage(page, limit) : page), serializable },
        context.freshBounds(),
      );
    });
  };

/**
 * Starts `read` again if its revision is compacted, unless the user has asked for that revision.
 * @param read gets the number of its start, from 1. It must not print before its last request.
 */
export function restarting<T>({ revision }: Init<RangeRequest>, read: (start: number) => Promise<T>): Promise<T> {
  const details = [`${COMPACTED_MEANWHILE}, in each of ${MAX_STARTS} attempts`, hint`read a smaller range`];
  const when = (error: unknown): boolean => !revision && error instanceof ClientError && isCompacted(error);
  return retry({ attempts: MAX_STARTS, when, exhausted: (error) => withDetails(error, details) }, read);
}

/** Adds to the error of a page that earlier pages have been printed. */
export function incompleteOutput(error: unknown, request: Init<RangeRequest>, printed: number, count: bigint): unknown {
  if (!(error instanceof ClientError)) return error;
  const causes =
    isCompacted(error) && !request.revision
      ? [{ cause: COMPACTED_MEANWHILE, hint: 'run the command again' }]
      : error.explanations;
  const explanations = [...causes, { cause: `the output is incomplete: it has ${printed} of ${count} keys` }];
  return error.with({ explanations });
}
