import { decodeMeta } from '../../../storage/bbolt/index.ts';
import { advice, attempt, etcdctl, type InputLimit, limited } from '../../../base/index.ts';
import { peek } from '../../../base/input/peek.ts';
import { SnapshotError } from '../errors.ts';
import { formatOf } from './packed/formats.ts';
import { refusalOfStream } from './packed/refusal.ts';

/** A snapshot: the path of a file, or a stream of its bytes. */
export type SnapshotSource = string | AsyncIterable<Uint8Array>;

/** The offsets at which a meta page can start: the first page, or the second page for each page size in use. */
const META_POSITIONS = [0, 1024, 2048, 4096, 8192, 16_384, 32_768, 65_536];
export const META_BYTES = 65 * 1024;
/**
 * An allowance in the size limit of a stream, because a database file can be longer than its meta page says. bbolt
 * allocates 16 MiB ahead, and a member may write while the file is copied.
 */
const SPARE_BYTES = 256 * 1024 * 1024;
/** The start of the output of `export` or of `get -w json`. `\s` also matches a byte order mark. */
const EXPORTED_KEYS = /^\s*\{[^{}]*"(?:etcdctl"\s*:\s*\d|header"\s*:\s*\{)/;
const EXPORT_HEAD_BYTES = 4096;
const NO_META_PAGE = 'invalid database: the input does not start with a valid meta page';

/**
 * Passes a stream through after checking that it starts like a database. The database size in the meta pages determines
 * how many bytes the stream may have. A very short stream is passed on without the check for a meta page, so that the
 * caller reports the same error as for a short file. An export of keys is refused at any length.
 * @throws SnapshotError `packed` or `invalid`, InputLimitError
 */
export async function* checkedSnapshotStream(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, undefined> {
  const { head, chunks } = await peek(input, META_BYTES);
  const statedBytes = statedSize(head);
  const refusal = refusalOf(head, statedBytes);
  const limit: InputLimit = {
    name: `the stream, whose database has ${statedBytes} bytes,`,
    maxBytes: 2 * statedBytes + SPARE_BYTES,
  };
  for await (const chunk of limited(chunks, limit)) {
    // The error is thrown inside the loop, so that the refused stream is closed.
    if (refusal) throw refusal;
    yield chunk;
  }
}

function refusalOf(head: Buffer, statedBytes: number): Error | undefined {
  const format = formatOf(head);
  if (format) return refusalOfStream(format);
  if (statedBytes > 0) return undefined;
  if (isExport(head)) {
    const hint = advice`this is an export of keys, and not a snapshot. To see what import would write to a running cluster, give it the export as a plain file: ${etcdctl`import FILE --dry-run`}`;
    return new SnapshotError('invalid', NO_META_PAGE, { hint });
  }
  return head.length >= META_BYTES ? new SnapshotError('invalid', NO_META_PAGE) : undefined;
}

export const isExport = (head: Buffer): boolean => EXPORTED_KEYS.test(head.toString('utf8', 0, EXPORT_HEAD_BYTES));

/** The size of a database according to the meta pages in its first bytes; 0 if there is no valid one. */
export const statedSize = (head: Uint8Array): number =>
  Math.max(...META_POSITIONS.map((at) => sizeInMeta(head.subarray(at))));

function sizeInMeta(bytes: Uint8Array): number {
  const meta = attempt(() => decodeMeta(bytes));
  return meta === undefined ? 0 : meta.pageCount * meta.pageSize;
}
