/**
 * Decides whether we may add text to a command's output. A terminal does not prove that a person is reading: behind
 * `kubectl exec -it`, `docker exec -it`, `ssh -t` or expect, a script has a terminal too, and reads stderr as data.
 */
import type { Io, Output } from './io.ts';

export interface Audience {
  readonly io: Io;
  /** Whether Go's tool accepts the command line too. For hints, ask `showsRemarks` instead. */
  readonly isGoLine: boolean;
}

/** Whether an interactive shell has started the command, and shows its stderr. Any hint may then be added. */
export const isPersonAtShell = (io: Pick<Io, 'stderr' | 'isShellJob'>): boolean =>
  io.stderr.isTty && io.isShellJob?.() === true;

/**
 * Whether a run that may still succeed shows hints, minor warnings and progress. No script for Go's tools can depend on
 * the output of a command line that they refuse, so for such a command line a terminal is enough.
 */
export const showsRemarks = ({ io, isGoLine }: Audience): boolean =>
  io.stderr.isTty && (!isGoLine || isPersonAtShell(io));

/** Whether an output is a terminal with a size. `kubectl exec -it` gives it no size if a script reads the output. */
export const isScreen = (output: Output): boolean => output.isTty && output.lacksSize !== true;

/** Returns the width to which tables and help are wrapped, or undefined if they are not wrapped. */
export const wrappingWidth = ({ columns, lacksSize }: Pick<Output, 'columns' | 'lacksSize'>): number | undefined =>
  lacksSize === true ? undefined : columns;
