/** keys/: what the operations that read many keys share. */
export { forEachParallel } from './parallel.ts';
export { hasPrefix, prefixRange } from './prefix.ts';
export { connectToCurrent, isTransient, type KeyReader, openKeyReader, type ReadDependencies } from './reader.ts';
