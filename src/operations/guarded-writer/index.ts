/**
 * guarded-writer/: the engine that writes keys for `import`, `rollback`, `cp`, `mv`, `edit`, the conditions and our flags of `del`.
 * A caller plans its changes, checks them with `preflight`, writes them with the function that
 * `many-keys` returns, and reports the `Outcome`.
 * What to do about a conflict stays with the caller.
 */
export { MAX_TXN_OPS, sendInBatches } from './batches.ts';
export { type Copy, type GuardedChange, isApplied, isUnmodified, spanOf } from './change.ts';
export { isApiServerObject, isInRegistry } from './objects.ts';
export { checkSizes, preflight, type PreflightDependencies } from './preflight.ts';
export { type Outcome, type Recover, type RunControl } from './run.ts';
export { isNoSpace, NoSpaceError, type Space } from './space.ts';
export { ConflictError, type Connection, openStore, readKeys, type WriteStore } from './store.ts';
export { storedBytes } from './stored-bytes.ts';
export { Tally } from './tally.ts';
