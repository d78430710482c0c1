import { bool } from '../flags/index.ts';

/** The flag of commands that cron runs. `main` applies it, so the commands do not read it. */
export const quietFlag = {
  quiet: bool(false, 'print nothing after a success without warnings, except data that was asked for on stdout'),
} as const;
