/** keys/: shared code for the operations that read many keys. */
export { isTransient } from '../cluster/index.ts';
export { forEachParallel } from './parallel.ts';
export { type Grant, grantsOf } from './permissions.ts';
export { connectToCurrent, KeyReader, openKeyReader, type ReadDependencies } from './reader.ts';
