import type { ColorSupportLevel } from 'chalk';
import type { Output } from './io.ts';
import { isScreen } from './audience.ts';

type Style = (text: string) => string;

export interface Styles {
  readonly error: Style;
  readonly good: Style;
  readonly doubtful: Style;
  readonly bad: Style;
}

/** Loads chalk and returns the styles for an output. They return plain text if the output gets no colour. */
export async function styles(output: Output, env: Readonly<Record<string, string | undefined>>): Promise<Styles> {
  const { Chalk } = await import('chalk');
  const level: ColorSupportLevel = wantsColor(output, env) ? 1 : 0;
  const chalk = new Chalk({ level });
  return { error: chalk.red, good: chalk.green, doubtful: chalk.yellow, bad: chalk.red };
}

/**
 * Whether an output gets colour. Only terminals with a size do: test runners and CI systems often set
 * FORCE_COLOR for all child processes, and escape codes would break scripts that read the output.
 * On a terminal, FORCE_COLOR takes precedence over NO_COLOR.
 */
export function wantsColor(output: Output, env: Readonly<Record<string, string | undefined>>): boolean {
  if (!isScreen(output)) return false;
  const force = env['FORCE_COLOR'];
  if (force !== undefined && force !== '') return force !== '0' && force !== 'false';
  if (env['NO_COLOR'] !== undefined && env['NO_COLOR'] !== '') return false;
  return env['TERM'] !== 'dumb';
}
