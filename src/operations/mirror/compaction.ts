/**
 * What a mirror does if the source is compacted. It never passes on the client's advice to use a later `--rev`, because
 * that flag skips the first copy.
 */
import { hint, quote, warning, type Warning } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { retry } from '../../base/waiting/retry.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import { SideError } from './side.ts';

export const MAX_ATTEMPTS = 5;

export const RESYNC_HINT = hint`to also delete every key of the destination prefix that the source lacks, add --checkpoint=FILE --resync`;

const COPY_AGAIN_HINTS = [
  hint`to copy all keys, run the mirror without --rev; keys that the source has deleted then stay at the destination`,
  RESYNC_HINT,
];

export const isSourceCompacted = (error: unknown): boolean =>
  error instanceof SideError && error.side === 'source' && isCompacted(error.cause);

const compactedTooOften = (): OperationError =>
  new OperationError('compacted', 'the copy is incomplete: the source is compacted faster than it can be read', {
    details: [
      hint`let the source keep its history for longer, or mirror smaller prefixes, and run the same command again`,
    ],
  });

/** Repeats work whose revision of the source gets compacted. @throws OperationError `compacted` */
export const retryIfCompacted = <T>(work: () => Promise<T>): Promise<T> =>
  retry({ attempts: MAX_ATTEMPTS, when: isSourceCompacted, exhausted: compactedTooOften }, () => work());

/** The error of a mirror without a checkpoint whose watch has lost changes. @param message etcd's message */
export const changesCompacted = (message: string): OperationError =>
  new OperationError('compacted', message, {
    details: [
      'the error comes from the source',
      'the destination lacks changes that are now compacted, and a later --rev would skip them',
      ...COPY_AGAIN_HINTS,
    ],
  });

/** The warning of a mirror without a checkpoint that the user starts at the compacted revision of an older release. */
export const deletionsCompacted = (revision: bigint): Warning =>
  warning`the source is compacted at revision ${revision}, and may have dropped the deletions of that revision; keys that it has deleted then stay at the destination`;

/** The error of a first copy that would have to delete keys, but cannot tell a compaction from a restore. */
export const compactedOrRestored = (missingKey: Uint8Array): OperationError =>
  new OperationError('compacted', 'the copy is incomplete: the source was compacted or restored during the copy', {
    details: [
      `the source no longer has all keys that were copied, such as ${quote(missingKey)}; the destination still has them`,
      "only a member's status tells a compaction from a restore, and the mirror could not read that status",
      hint`if the source was restored, first export the keys of the destination`,
      ...COPY_AGAIN_HINTS,
    ],
  });
