import { bool } from '../flags/index.ts';

/** The flag of commands that cron runs. `main` applies it, so the commands do not read it. */
export const quietFlag = {
  quiet: bool(false, 'print nothing unless there is a warning or a failure'),
} as const;
