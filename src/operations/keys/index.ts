/** keys/: shared code for the operations that read many keys. */
export { isTransient } from '../cluster/index.ts';
export { type Comparison, compareClusters } from './compare.ts';
export { joinKeys } from './join.ts';
export { forEachParallel } from './parallel.ts';
export { type Grant, grantsOf } from './permissions.ts';
export { connectToCurrent, KeyReader, openKeyReader, type ReadDependencies } from './reader.ts';
export { asFolder, baseName, isFolder, Renaming } from './renaming.ts';
