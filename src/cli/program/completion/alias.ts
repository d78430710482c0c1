/** Finds out what an alias or a function adds to the command line that is being completed. Nothing is run. */
import { attempt } from '../../../base/index.ts';
import { type Environment, findCalls, unknownIn } from '../../../ecosystem/shell/index.ts';
import { expandHome, homeDirectory } from '../../connection/index.ts';

/** Stands for the words that the user has typed after the command's name. */
const TYPED = '__typed_words__';

/** Any other word before etcdctl, such as `sudo` or `kubectl`, may lead to other settings or to another network. */
const PLAIN_WRAPPER = /^(env$|command$|\w+=)/;

export interface Alias {
  /** The arguments that come before the typed words. */
  readonly args: readonly string[];
  /** The variables with which the tool would run. Undefined if only a running shell could tell its cluster. */
  readonly env?: Environment;
}

/** @param text the definitions of aliases and functions, and then the command line up to the command's name */
export function readAlias(text: string, env: Environment): Alias {
  // The reader of shell text looks for etcdctl only, and etcdutl is wrapped in the same ways.
  const calls = attempt(() => findCalls(`${text.replaceAll(/\betcdutl\b/g, 'etcdctl')} ${TYPED}`, env)) ?? [];
  const [call, ...others] = calls.filter(({ args }) => args.includes(TYPED));
  if (call?.args.at(-1) !== TYPED || others.length > 0) return { args: [] };
  const { scope, earlier } = call;
  const expanded = (word: string): string => expandHome(word, homeDirectory(env));
  const args = call.args.slice(0, -1).map(expanded);
  const variables = [...scope.variables.keys()].map((name) => [name, expanded(scope.exported(name) ?? '')] as const);
  const isPlain = earlier.length === 0 && scope.wrappers.flat().every((word) => PLAIN_WRAPPER.test(word));
  if (!isPlain || scope.variables.has('PWD') || unknownIn([...args, ...variables.flat()].join()) !== undefined)
    return { args };
  return { args, env: { ...scope.inherited, ...Object.fromEntries(variables) } };
}
