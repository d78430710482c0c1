/** export-import/: exports and imports keys. */
export { type DecodedLines, exportKeys, type ExportOptions } from './export.ts';
export { exportMapping } from './export-mapping.ts';
export { escapeUnsafe, isLockKey } from './format.ts';
export {
  applyImport,
  checkImport,
  type ImportOptions,
  type ImportPlan,
  planImport,
} from './import.ts';
export { expiredLeases } from './leases.ts';
export { childKey } from './mapping/keys.ts';
export { type Prefixes, prefixesOf, renamedKey, requireSelected } from './prefixes.ts';
export { readInput } from './read-input.ts';
export { requireUniqueKeys } from './unique-keys.ts';
