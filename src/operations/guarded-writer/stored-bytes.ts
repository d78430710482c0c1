const PAGE_BYTES = 4096;
/** etcd fills the pages of its key bucket to 90%. */
const FILLED_PAGE_BYTES = 3686;
/** The bytes for a record's revision, its entry in the page, and the other fields of a key-value pair. */
const RECORD_OVERHEAD_BYTES = 55;

/** Estimates a record's size on disk. A leaf of the database has at least two records, and takes whole pages. */
export function storedBytes({
  key,
  value,
}: {
  readonly key: Uint8Array;
  readonly value?: Uint8Array | undefined;
}): number {
  const bytes = RECORD_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
  const perPage = Math.floor(FILLED_PAGE_BYTES / bytes);
  return perPage >= 2 ? PAGE_BYTES / perPage : (Math.ceil((2 * bytes) / PAGE_BYTES) * PAGE_BYTES) / 2;
}
