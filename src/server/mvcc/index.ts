/**
 * mvcc/: the multi-version key space: revisions, ranges, transactions, compaction, watches and hashes. Requests are
 * processed synchronously and in memory. The store writes every change to a Journal, as records of etcd's bucket `key`
 * (an mvccpb.KeyValue under its revision), and loads its state from the same records.
 *
 * The state depends only on the applied requests and their order. Response headers contain only the revision; the
 * member fills in the ids and the term. Callers first validate requests with `checkRange`, `checkPut`,
 * `checkDeleteRange` or `checkTxn`. The remaining errors (a compacted or future revision, an unknown lease, a missing
 * key) are thrown as an EtcdError before anything changes.
 *
 * The store keeps the byte arrays of requests, and responses may refer to byte arrays of the store: callers must not
 * modify either.
 */
export type { LeaseBook, StoreDeps, StoreHash, WatchSession, WatchSink } from './types.ts';
export type { StoredHash } from './compaction/stored-hashes.ts';
export { checkDeleteRange, checkPut, checkRange, checkTxn } from './check-request.ts';
export { KeyIndex } from './keys/key-index.ts';
export { Store } from './store.ts';
export { encodedRange } from './stored-range.ts';
export { txnHasPut, txnIsReadonly, txnIsSerializable } from './txn-kind.ts';
