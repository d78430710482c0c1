import type { Detail } from '../../../base/index.ts';
import type { AnyCommand } from '../../program/command.ts';
import { defineCommand } from '../../program/command.ts';
import { CliError, validValues } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { completionScripts, shells } from './scripts.ts';

/** The `completion` command of a tool. The scripts it prints call the tool for each completion. */
export const completionCommand = (tool: string): AnyCommand =>
  defineCommand({
    usage: '[bash|zsh|fish|powershell]',
    flags: {},
    offline: true,
    completions: { words: shells },
    options: (_flags, { args }) => {
      if (args.length !== 1) throw usageError(`accepts 1 arg(s), received ${args.length}`);
      const shell = shells.find((known) => known === args[0]);
      if (shell === undefined)
        throw usageError(`invalid argument "${args[0]}" for "${tool} completion"`, validValues(shells));
      return shell;
    },
    run: async (context, shell) => {
      context.io.stdout.write(completionScripts[shell](tool));
    },
  });

const usageError = (message: string, details: readonly Detail[] = []): CliError =>
  new CliError(ExitCode.Error, message, { showUsage: true, details });
