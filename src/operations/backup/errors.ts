import { OperationError } from '../../base/operation-error.ts';

/** With `not-rotated` the snapshot was saved. With the other reasons no backup was added or removed. */
export class BackupError extends OperationError<
  'corrupt' | 'no-space' | 'no-directory' | 'not-rotated' | 'too-many-files'
> {}
