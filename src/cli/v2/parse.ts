/**
 * Reads flags in the syntax of Go's `flag` package, with its error messages. Unlike in v3, one dash and two dashes mean
 * the same, and one-letter flags cannot be combined.
 */
import { quote } from '../../base/index.ts';
import { flagName, type FlagSpec, type FlagSpecs } from '../flags/index.ts';

export class UsageError extends Error {}

/** The flags on a command line by their keys, with their values. */
export type Typed = Map<string, unknown>;

const isFlag = (word: string | undefined): boolean => word !== undefined && /^-(?!-?$)/.test(word);

function findFlag(specs: FlagSpecs, word: string) {
  const [, name = '', text] = /^--?([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  const found = Object.entries(specs).find(([key, { short }]) => flagName(key) === name || short === name);
  return { name, text, found };
}

function valueOf(name: string, spec: FlagSpec<unknown>, text: string): unknown {
  try {
    return spec.parse(text);
  } catch {
    const what = spec.typeName === 'bool' ? `boolean value ${quote(text)} for` : `value ${quote(text)} for flag`;
    throw new UsageError(`invalid ${what} -${name}: parse error`);
  }
}

/** Removes the first flag and its value from `words`, and adds them to `typed`. */
function takeFlag(specs: FlagSpecs, words: string[], typed: Typed): void {
  const { name, text, found } = findFlag(specs, words.shift() ?? '');
  if (found === undefined) throw new UsageError(`flag provided but not defined: -${name}`);
  const [key, spec] = found;
  const given = text ?? spec.noValueText ?? words.shift();
  if (given === undefined) throw new UsageError(`flag needs an argument: -${name}`);
  const value = valueOf(name, spec, given);
  typed.set(key, spec.join && typed.has(key) ? spec.join(typed.get(key), value) : value);
}

/** Removes the flags before the first argument from `words`, and adds them to `typed`. */
export function takeLeadingFlags(specs: FlagSpecs, words: string[], typed: Typed): void {
  while (isFlag(words[0])) takeFlag(specs, words, typed);
}

interface Syntax {
  /** True for etcdctl 3.5. Earlier releases stop looking for flags at the first argument after a flag. */
  readonly stopsAtFirstArgument: boolean;
  /** Whether the second argument is a key's value. */
  readonly takesValue: boolean;
  /** Whether we replace a release of Go's etcdctl. */
  readonly imitates: boolean;
}

/**
 * In `set --ttl 5 KEY WORD`, Go before 3.5 stores the word, whatever it looks like. A script for this program may instead
 * mean a flag, and have the value on stdin, but only if the word is a complete flag that lets the command run.
 */
function isValue(specs: FlagSpecs, word: string, syntax: Syntax): boolean {
  const { text, found: [key, spec] = [] } = findFlag(specs, word);
  if (!syntax.takesValue || syntax.stopsAtFirstArgument || key === 'yes') return false;
  return syntax.imitates || key === 'help' || (text ?? spec?.noValueText) === undefined;
}

/**
 * Reads the words after a command's name. The command's flags may stand anywhere before `--`. Another word with a dash,
 * such as a negative number, is an argument where Go's parser has stopped looking for flags.
 */
export function takeArguments(specs: FlagSpecs, words: string[], typed: Typed, syntax: Syntax) {
  const args: string[] = [];
  let [mayStop, hasStopped] = [syntax.stopsAtFirstArgument, false];
  for (let [word] = words; word !== undefined; [word] = words) {
    // At the end of `set KEY --`, the dashes are the value.
    if (word === '--' && (words.length > 1 || args.length === 0))
      return { args: [...args, ...words.slice(1)], argsBeforeDash: args.length };
    const isLastValue = args.length === 1 && words.length === 1 && isValue(specs, word, syntax);
    if (isFlag(word) && (!hasStopped || (findFlag(specs, word).found && !isLastValue))) {
      takeFlag(specs, words, typed);
      mayStop = true;
    } else {
      args.push(...words.splice(0, 1));
      hasStopped = mayStop;
    }
  }
  return { args, argsBeforeDash: undefined };
}
