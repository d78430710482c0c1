/** `cp` and `mv` differ only in whether the source is deleted. */
import { hint } from '../../../base/index.ts';
import type { CopyOptions } from '../../../operations/key-edits/index.ts';
import { type AnyCommand, defineCommand } from '../../program/command.ts';
import { type GuardFlags, printedGuardFlags, renamingGuardFlags } from '../../command-parts/guard-flags.ts';
import { keyBytes } from '../../command-parts/ranges.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, string } from '../../flags/index.ts';
import { run } from './run.ts';

const policies = ['fail', 'skip', 'replace'] as const;

export function defineCopy({ isMove }: { isMove: boolean }): AnyCommand {
  const [name, verb] = isMove ? ['mv', 'move'] : ['cp', 'copy'];
  return defineCommand({
    usage: '<source> <target>',
    completions: ['keys', 'keys'],
    flags: {
      prefix: bool(false, `${verb} all keys that begin with the source, and replace that beginning with the target`),
      ifExists: string('fail', 'what to do if a target exists: fail, skip or replace', {
        values: policies,
        empty: 'invalid',
      }),
      ...renamingGuardFlags,
      dryRun: bool(false, 'run the checks and count the keys, but change nothing'),
    },
    mutatesCluster: ({ dryRun }) => !dryRun,
    runsLong: true,
    prints: () => ['line', 'report'],
    options: (flags, { args }): CopyOptions & GuardFlags => {
      const [source = '', target = ''] = args;
      if (args.length !== 2) {
        const fix = args.length > 2 ? [hint`to ${verb} several keys, give their common beginning and --prefix`] : [];
        throw badArgs(`${name} needs two arguments, a source and a target`, fix);
      }
      if (source === '' || target === '') throw badArgs('the source and the target must not be empty');
      const ifExists = policies.find((policy) => policy === flags.ifExists);
      if (ifExists === undefined)
        throw badArgs(`unknown --if-exists "${flags.ifExists}": must be fail, skip or replace`);
      const keys = { source: keyBytes(source), target: keyBytes(target), isPrefix: flags.prefix };
      return { ...flags, ...keys, isMove, ifExists, otherFlags: printedGuardFlags(flags) };
    },
    run,
  });
}
