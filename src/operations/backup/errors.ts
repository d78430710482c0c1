import { OperationError } from '../../base/operation-error.ts';

/** If the reason is `not-rotated` or `outdated`, the snapshot was saved. With any other reason, no backup was added or removed. */
export class BackupError extends OperationError<
  'corrupt' | 'no-space' | 'no-directory' | 'not-rotated' | 'outdated' | 'too-many-files' | 'unencrypted'
> {}

export const damagedSnapshot = (problem: string): BackupError =>
  new BackupError('corrupt', 'the snapshot is damaged, and replaces no older snapshot', { details: [problem] });

/** Explains why a backup has no verdict. */
export const bugText = ({ name, message }: Error): string =>
  `the check failed because of a bug in this program (${name}: ${message})`;
