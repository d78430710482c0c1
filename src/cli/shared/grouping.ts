import type { Grouping } from '../../operations/usage/index.ts';
import type { Invocation } from '../program/command.ts';
import { badArgs } from '../errors/errors.ts';
import { string } from '../flags/index.ts';

const groupings = ['prefix', 'namespace', 'kind'] as const;

/** The flag of commands that sum keys up, or list their groups. */
export const byFlag = {
  by: string('prefix', "what to sum up by: prefix, or Kubernetes' namespace or kind", { values: groupings }),
} as const;

/**
 * @param prefixFlags the command's flags that are only for `--by=prefix`
 * @throws {CliError} exit code 128
 */
export function groupingOf(by: string, { given }: Invocation, prefixFlags: readonly string[]): Grouping {
  const grouping = groupings.find((name) => name === by);
  if (grouping === undefined) throw badArgs(`unknown --by "${by}": must be prefix, namespace or kind`);
  const surplus = prefixFlags.find((name) => given.has(name));
  if (grouping !== 'prefix' && surplus !== undefined) throw badArgs(`--${surplus} is for prefixes, not for --by=${by}`);
  return grouping;
}
