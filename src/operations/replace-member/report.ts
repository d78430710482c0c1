import type { ShellCommand } from '../../base/index.ts';

/** One step of a replacement, with the command that does the same by hand. */
export interface StepReport {
  readonly title: string;
  readonly command: ShellCommand;
  readonly result: 'done' | 'failed' | 'not_started' | 'planned';
}

/** What `member replace` did, or with `--dry-run` would do. */
export interface ReplacementReport {
  readonly steps: readonly StepReport[];
  readonly isDryRun: boolean;
}
