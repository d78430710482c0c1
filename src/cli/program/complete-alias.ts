/** Finds out what an alias or a function adds to the command line that is being completed. Nothing is run. */
import { attempt } from '../../base/index.ts';
import { type Environment, findCalls, unknownIn } from '../../ecosystem/shell/index.ts';
import { expandHome, homeDirectory } from '../connection/index.ts';

/** Stands for the words that the user has typed after the command's name. */
const TYPED = '__typed_words__';

/** Any other word before etcdctl, such as `sudo` or `kubectl`, may lead to other settings or to another network. */
const PLAIN_WRAPPER = /^(env$|command$|\w+=)/;

/**
 * Returns the arguments that come before the typed words, and the variables with which etcdctl would run. Returns
 * undefined if only a running shell could tell.
 * @param text the definitions of aliases and functions, and then the command line up to the command's name
 */
export function readAlias(text: string, env: Environment): { args: string[]; env: Environment } | undefined {
  const calls = attempt(() => findCalls(`${text} ${TYPED}`, env)) ?? [];
  const [call, ...others] = calls.filter(({ args }) => args.includes(TYPED));
  if (call?.args.at(-1) !== TYPED || others.length > 0 || call.earlier.length > 0) return undefined;
  const { scope } = call;
  if (!scope.wrappers.flat().every((word) => PLAIN_WRAPPER.test(word)) || scope.variables.has('PWD')) return undefined;
  const expanded = (word: string): string => expandHome(word, homeDirectory(env));
  const args = call.args.slice(0, -1).map(expanded);
  const variables = [...scope.variables.keys()].map((name) => [name, expanded(scope.exported(name) ?? '')] as const);
  if (unknownIn([...args, ...variables.flat()].join()) !== undefined) return undefined;
  return { args, env: { ...scope.inherited, ...Object.fromEntries(variables) } };
}
