/** Reads the flags and arguments of the v2 commands, in the syntax of Go's `flag` package. */
import { type GivenFlag, type GoFlag, invalidValue, isFlagWord, shiftFlag, splitFlag } from '../../base/go/flag.ts';
import { flagName, type FlagSpec, type FlagSpecs } from '../flags/index.ts';

/** The flags on a command line by their keys, with their values. */
export type Typed = Map<string, unknown>;

interface KnownFlag extends GoFlag {
  readonly key: string;
  readonly spec: FlagSpec<unknown>;
}

function findFlag(specs: FlagSpecs, name: string): KnownFlag | undefined {
  for (const [key, spec] of Object.entries(specs)) {
    if (flagName(key) === name || spec.short === name) return { key, spec, isBoolean: spec.typeName === 'bool' };
  }
  return undefined;
}

function valueOf(given: GivenFlag<KnownFlag>): unknown {
  try {
    return given.flag.spec.parse(given.text);
  } catch {
    throw invalidValue(given, 'parse error');
  }
}

/** Removes the first flag and its value from `words`, and adds them to `typed`. */
function takeFlag(specs: FlagSpecs, words: string[], typed: Typed): void {
  const given = shiftFlag(words, (name) => findFlag(specs, name));
  const value = valueOf(given);
  const { key, spec } = given.flag;
  if (spec.join && typed.has(key)) typed.set(key, spec.join(typed.get(key), value));
  else typed.set(key, value);
}

/** Removes the flags before the first argument from `words`, and adds them to `typed`. */
export function takeLeadingFlags(specs: FlagSpecs, words: string[], typed: Typed): void {
  while (isFlagWord(words[0])) takeFlag(specs, words, typed);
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
function isValue({ key, isBoolean }: KnownFlag, hasText: boolean, syntax: Syntax): boolean {
  if (!syntax.takesValue || syntax.stopsAtFirstArgument) return false;
  if (key === 'yes') return false;
  if (syntax.imitates || key === 'help') return true;
  const isComplete = hasText || isBoolean;
  return !isComplete;
}

/**
 * Whether a word with a dash is a flag, although Go's parser has stopped looking for flags.
 * @param mayBeValue whether the word is the last word, and follows a single argument
 */
function isLateFlag(specs: FlagSpecs, word: string, mayBeValue: boolean, syntax: Syntax): boolean {
  const { name, text } = splitFlag(word);
  const flag = findFlag(specs, name);
  if (flag === undefined) return false;
  if (!mayBeValue) return true;
  return !isValue(flag, text !== undefined, syntax);
}

/**
 * Reads the words after a command's name. The command's flags may stand anywhere before `--`. Another word with a dash,
 * such as a negative number, is an argument where Go's parser has stopped looking for flags.
 */
export function takeArguments(specs: FlagSpecs, words: string[], typed: Typed, syntax: Syntax) {
  const args: string[] = [];
  let stopsAtNextArgument = syntax.stopsAtFirstArgument;
  let hasStopped = false;

  const isFlag = (word: string, isLast: boolean): boolean => {
    if (!isFlagWord(word)) return false;
    if (!hasStopped) return true;
    return isLateFlag(specs, word, isLast && args.length === 1, syntax);
  };

  while (words[0] !== undefined) {
    const word = words[0];
    const isLast = words.length === 1;
    // At the end of `set KEY --`, the dashes are the value.
    const dashesAreValue = isLast && args.length > 0;
    if (word === '--' && !dashesAreValue) return { args: [...args, ...words.slice(1)], argsBeforeDash: args.length };
    if (isFlag(word, isLast)) {
      takeFlag(specs, words, typed);
      stopsAtNextArgument = true;
      continue;
    }
    words.shift();
    args.push(word);
    hasStopped = stopsAtNextArgument;
  }
  return { args, argsBeforeDash: undefined };
}
