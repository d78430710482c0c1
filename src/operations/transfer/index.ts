/** transfer/: exports and imports keys. Writes detect concurrent changes, and adapt to the server's request limits. */
export { type DecodedLines, exportKeys, type ExportOptions } from './export.ts';
export { MAX_TXN_OPS } from './batches.ts';
export { escapeNonAscii } from './format.ts';
export {
  applyImport,
  checkImport,
  type ImportOptions,
  type ImportPlan,
  type ImportReport,
  planImport,
} from './import.ts';
export { expiredLeases, isLockKey, latin1 } from './leases.ts';
export { childKey } from './mapping/keys.ts';
export { readInput } from './read-input.ts';
export { checkSpace, isNoSpace, NoSpaceError, type Space, totalCost } from './space.ts';
export { storedBytes } from './stored-bytes.ts';
export { requireUniqueKeys } from './unique-keys.ts';
export { GuardedRun, listOf, type RunStore } from './run.ts';
export {
  checkComparable,
  checkManyPuts,
  checkWritable,
  ConflictError,
  type GuardedChange,
  isApplied,
  isUnmodified,
  readKeys,
  writesOf,
} from './write.ts';
