import {
  checkFlagSyntax,
  type GivenFlag,
  type GoFlag,
  invalidValue,
  isFlagWord,
  shiftFlag,
  splitFlag,
} from '../../../base/go/flag.ts';
import { parseBool, TextError } from '../../../base/index.ts';
import { checkValue } from './check-value.ts';
import type { Flag } from './flag.ts';
import { findFlag, OBSOLETE_FLAGS } from './table.ts';

export interface CommandLine {
  /** The given flags and their original values. If a flag is repeated, the last value wins. */
  readonly values: ReadonlyMap<string, string>;
  readonly configFile: string | undefined;
  readonly wantsHelp: boolean;
  readonly wantsVersion: boolean;
  /** The first argument that is not a flag. etcd accepts none. */
  readonly stray: string | undefined;
}

interface KnownFlag extends GoFlag {
  /** Undefined for a flag that takes any text. */
  readonly definition: Flag | undefined;
}

const VERSION_FLAG: Flag = {
  name: 'version',
  kind: 'switch',
  initial: 'false',
  group: 'Member',
  help: '',
  support: 'honoured',
};

/**
 * Parses a command line like Go's flag package. `--` or an argument without a dash ends the flags.
 * @throws UsageError with the message of Go's flag package
 */
export function parseCommandLine(args: readonly string[]): CommandLine {
  const words = [...args];
  const values = new Map<string, string>();
  let configFile: string | undefined;
  let wantsVersion = false;
  while (isFlagWord(words[0])) {
    checkFlagSyntax(words[0]);
    if (asksForHelp(words[0])) return { values, configFile, wantsHelp: true, wantsVersion, stray: undefined };
    const given = shiftFlag(words, knownFlag);
    refuseBadValue(given);
    const { name, text } = given;
    if (name === 'config-file') configFile = text;
    else if (name === 'version') wantsVersion = parseBool(text);
    else if (!OBSOLETE_FLAGS.has(name)) values.set(name, text);
  }
  if (words[0] === '--') words.shift();
  return { values, configFile, wantsHelp: false, wantsVersion, stray: words[0] };
}

function asksForHelp(word: string): boolean {
  const { name } = splitFlag(word);
  return name === 'help' || name === 'h';
}

function knownFlag(name: string): KnownFlag | undefined {
  if (name === 'config-file') return { isBoolean: false, definition: undefined };
  // etcd declares these flags as switches that accept any value, so they never take the next word.
  if (OBSOLETE_FLAGS.has(name)) return { isBoolean: true, definition: undefined };
  const definition = name === 'version' ? VERSION_FLAG : findFlag(name);
  if (definition === undefined) return undefined;
  return { isBoolean: definition.kind === 'switch', definition };
}

function refuseBadValue(given: GivenFlag<KnownFlag>): void {
  const { definition } = given.flag;
  if (definition === undefined) return;
  try {
    checkValue(definition, given.text);
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw invalidValue(given, error.message, { cause: error });
  }
}
