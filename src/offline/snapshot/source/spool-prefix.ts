/** Prefix for the names of the temporary directories of streams. */
export const SPOOL_PREFIX = 'etcd-snapshot-';
