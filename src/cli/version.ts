import { IMITATED } from '../base/etcd/releases.ts';

/** The etcd release whose command line this package implements. */
export const apiVersion: string = IMITATED.series;

/** The version that `etcdctl version` prints. Scripts compare it with etcd's versions, so it is not our own number. */
export const version: string = IMITATED.version;

declare const __VERSION__: string | undefined;

/** The release number of this package, inserted by the build. */
export const release: string = typeof __VERSION__ === 'string' ? __VERSION__ : '0.0.0-source';

/** The source that a build was made from. */
export interface Commit {
  readonly id: string;
  /** In UTC, such as `2026-01-31T12:00:00Z`. */
  readonly date: string;
  /** Whether the source had changes that were not committed. */
  readonly isModified: boolean;
}

declare const __COMMIT__: Commit | null | undefined;

/** Inserted by the build. Undefined when running from source, or if the build could not determine the commit. */
export const commit: Commit | undefined = typeof __COMMIT__ === 'object' ? (__COMMIT__ ?? undefined) : undefined;
