/**
 * Which commands the small runtime begins. Once one has printed something, or sent a request that may change data, it
 * cannot be left to the complete program any more. So one that may then need stdin or signals must not begin here.
 */
import type { CommandNode } from '../../cli/command-node.ts';
import { etcdctlTree } from '../../cli/commands/tree.ts';
import { type FlagSpecs, splitCommand } from '../../cli/flags/index.ts';

/** Commands that change nothing. */
const reading = new Set([
  'get',
  'version',
  'endpoint health',
  'endpoint status',
  'endpoint hashkv',
  'member list',
  'lease list',
  'lease timetolive',
  'alarm list',
  'auth status',
  'user list',
  'user get',
  'role list',
  'role get',
]);

/** Commands that only print the answer after their requests. */
const writing = new Set([
  'put',
  'del',
  'lease grant',
  'lease revoke',
  'alarm disarm',
  'auth enable',
  'auth disable',
  'user delete',
  'user grant-role',
  'user revoke-role',
  'role add',
  'role delete',
  'role grant-permission',
  'role revoke-permission',
]);

const flagsOf = (node: CommandNode): FlagSpecs => ({ ...etcdctlTree.persistentFlags, ...node.persistentFlags });

/** @param canAsk whether somebody can answer a question */
export function kindOf(words: readonly string[], canAsk: () => boolean): 'reading' | 'writing' | 'other' {
  const [, ...path] = splitCommand(etcdctlTree, words, flagsOf).path;
  const command = path.map(({ name }) => name).join(' ');
  if (words.some((word) => word.startsWith('--wait'))) return 'other';
  // It counts the keys of a range before it asks.
  if (command === 'del' && canAsk()) return 'other';
  if (reading.has(command)) return 'reading';
  return writing.has(command) ? 'writing' : 'other';
}
