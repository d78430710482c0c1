/**
 * operations/: jobs of several steps on a cluster, such as backups, mirrors and defragmentation. An operation takes its
 * dependencies and returns a result; it prints nothing and selects no exit code. Each folder has an index.ts of its own,
 * so that a command loads only the operation that it runs.
 */
export type { ClusterAccess } from './cluster-access.ts';
