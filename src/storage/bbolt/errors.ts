import { advice, detailsOf, etcdutl, ExplainedError, hint, type Message } from '../../base/index.ts';

/**
 * The kinds of errors.
 * - `invalid`: the file is not a bbolt database (bbolt's "invalid database")
 * - `version-mismatch`: the file has another format version
 * - `checksum`: no meta page has a correct checksum
 * - `truncated`: the file is shorter than the size in its meta page
 * - `corrupt`: a page is invalid or does not fit into its tree
 * - `order`: keys passed to the bulk writer are not in ascending order
 * - `argument`: a key, value or bucket name that the format does not allow
 * - `not-found`, `exists`: the requested bucket does not exist, or the new one already does
 * - `incompatible`: a key was requested where there is a bucket, or a bucket where there is a key
 */
export type BboltFault =
  | 'invalid'
  | 'version-mismatch'
  | 'checksum'
  | 'truncated'
  | 'corrupt'
  | 'order'
  | 'argument'
  | 'not-found'
  | 'exists'
  | 'incompatible';

/** A command that knows the path of the file replaces these hints. A pipe has to be saved before it can be salvaged. */
export const SAVE_AND_SALVAGE = advice`save it to a file and recover its data: ${etcdutl`salvage FILE --output=salvaged.db`}`;
export const ANOTHER_COPY = hint`it was cut short or damaged after it was written; use another copy of it, or ${SAVE_AND_SALVAGE}`;

const HINTS: Partial<Record<BboltFault, readonly Message[]>> = {
  invalid: [
    hint`give a snapshot, or member/snap/db of a data directory; if it is encrypted or encoded, decode it first`,
  ],
  'version-mismatch': [hint`this is a bbolt database, but in a format version that no etcd writes`],
  checksum: [ANOTHER_COPY],
  truncated: [ANOTHER_COPY],
  corrupt: [ANOTHER_COPY],
};

/** An error of this module. If bbolt has a message for the same error, this message starts with it. */
export class BboltError extends ExplainedError {
  override readonly name = 'BboltError';
  readonly fault: BboltFault;

  constructor(fault: BboltFault, message: string, options?: ErrorOptions) {
    super(message, { details: HINTS[fault] ?? detailsOf(options?.cause), ...options });
    this.fault = fault;
  }
}

/** Creates the error for an invalid page. The message names the page in the format of bbolt's checker. */
export function corruptPage(pageId: number, problem: string): BboltError {
  return new BboltError('corrupt', `page ${pageName(pageId)}: ${problem}`);
}

/** A page whose header has another page's id. Every release of bbolt panics when it reads such a page. */
export class WrongPageIdError extends BboltError {
  constructor(pageId: number, ownId: bigint) {
    super('corrupt', `page ${pageName(pageId)}: identifies itself as page ${ownId}`);
  }
}

/** Formats the path to a page like bbolt's checker. */
export function stackText(pageIds: readonly number[]): string {
  return `[${pageIds.map(pageName).join(' ')}]`;
}

/** Formats a page id. An id above 2^53 cannot be shown exactly as a JavaScript number, but no such page can exist. */
function pageName(pageId: number): string {
  return Number.isSafeInteger(pageId) ? String(pageId) : 'beyond 2^53';
}
