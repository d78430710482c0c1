/**
 * Decides whether a command line is for the v2 or the v3 API. The two APIs have separate keys and share several command
 * names, so a wrong choice would read an empty store. The server is never asked. This file knows only the names of v2,
 * so that a v3 command loads nothing from ../v2. A test compares the names with the commands there.
 */
import { globalFlags } from '../connection/index.ts';
import { flagName } from '../flags/index.ts';

/** In these lists, `=` marks a flag that takes a value. */
const V2_ONLY_GLOBALS =
  'no-sync output= o= D= peers= C= endpoint= cert-file= key-file= ca-file= username= u= timeout= total-timeout= v';
const GLOBALS = `${V2_ONLY_GLOBALS} debug discovery-srv= insecure-discovery endpoints= yes version help h`;

/** These commands use no keys, and v3 has no commands of their names. */
const ALWAYS_V2 = ['cluster-health', 'backup'];

const V2_ONLY_COMMANDS = ['set', 'mk', 'update', 'rm', 'mkdir', 'setdir', 'updatedir', 'rmdir', 'exec-watch'];

const GROUPS = ['member', 'user', 'role', 'auth'];

/** The v2 commands whose first word v3 has too, with their flags. */
const SHARED_COMMANDS: Readonly<Record<string, string>> = {
  get: 'sort quorum q',
  ls: 'sort recursive r p quorum q',
  watch: 'forever f after-index= recursive r',
  'member list': '',
  'member add': '',
  'member remove': '',
  'member update': '',
  'user add': '',
  'user get': '',
  'user list': '',
  'user remove': '',
  'user grant': 'roles=',
  'user revoke': 'roles=',
  'user passwd': '',
  'role add': '',
  'role get': '',
  'role list': '',
  'role remove': '',
  'role grant': 'path= read write readwrite rw',
  'role revoke': 'path= read write readwrite rw',
  'auth enable': '',
  'auth disable': '',
};

export interface Surroundings {
  /** The value of ETCDCTL_API. */
  readonly api: string | undefined;
  /** The series that ETCDCTL_REPLACES names, such as `3.3`. */
  readonly replaces: string | undefined;
  /** Whether a context is in effect, unless the command line names a cluster. */
  readonly hasContext: () => boolean;
}

/** The first rule that fits decides. docs/start/switching.md has them as a table. */
export function chooseApi(argv: readonly string[], { api, replaces, hasContext }: Surroundings): 2 | 3 {
  const { globals, rest } = splitAtCommand(argv);
  const words = rest[0] === 'help' || rest[0] === 'h' ? rest.slice(1) : rest;
  const [command = ''] = words;
  if (ALWAYS_V2.includes(command)) return 2;
  const hasV2Flag = v2FlagsOf(globals, command).length > 0;
  // Most command lines end here, because no later rule could choose v2.
  if (api !== '2' && !hasV2Flag && replaces !== '3.3') return 3;
  if (!globals.every((flag) => has(GLOBALS, flag)) || !existsInV2(words)) return 3;
  // Only ETCDCTL_REPLACES changes the lines of --version, which scripts read.
  if (globals.includes('version') && !hasV2Flag && replaces === undefined) return 3;
  if (api === '2') return 2;
  if (api === '3') return 3;
  if (hasV2Flag) return 2;
  const namesCluster = globals.includes('endpoints') || globals.includes('discovery-srv');
  return !namesCluster && hasContext() ? 3 : 2;
}

/** A choice against the default of the release that we stand in for, which ETCDCTL_API has not asked for. */
export interface Guess {
  /** The flags whose spelling has selected v2. Empty if a context has selected v3. */
  readonly v2Flags: readonly string[];
  /** The command, and the further words that are no flags. */
  readonly words: readonly string[];
}

/** @param chosen the result of `chooseApi` */
export function guessOf(argv: readonly string[], surroundings: Surroundings, chosen: 2 | 3): Guess | undefined {
  const { api, replaces } = surroundings;
  if (chosen === (replaces === '3.3' ? 2 : 3) || api === '2' || api === '3') return undefined;
  const { globals, rest } = splitAtCommand(argv);
  const [command] = rest;
  if (command === undefined || ALWAYS_V2.includes(command) || command === 'help' || command === 'h') return undefined;
  if (chosen === 3 && chooseApi(argv, { api, replaces, hasContext: () => false }) === 3) return undefined;
  return { v2Flags: v2FlagsOf(globals, command), words: rest.filter((word) => !isFlag(word)) };
}

function v2FlagsOf(globals: readonly string[], command: string): string[] {
  const isAlsoInV3 = (flag: string): boolean => flag === 'timeout' && (command === 'watch' || command === 'ls');
  return globals.filter((flag) => has(V2_ONLY_GLOBALS, flag) && !isAlsoInV3(flag));
}

const isFlag = (word: string): boolean => word.startsWith('-') && word !== '-' && word !== '--';
const nameOf = (word: string): string => word.slice(word.startsWith('--') ? 2 : 1).split('=', 1)[0] ?? '';
const takesValue = (list: string, name: string): boolean => ` ${list} `.includes(` ${name}= `);
const has = (list: string, name: string): boolean => ` ${list} `.includes(` ${name} `) || takesValue(list, name);

/** As in cobra, an unknown flag takes the next word: `--prefix backup make-mirror` is no backup. */
function isSwitch(name: string): boolean {
  if (has(GLOBALS, name)) return !takesValue(GLOBALS, name);
  return Object.entries(globalFlags).some(([key, spec]) => spec.noValueText !== undefined && flagName(key) === name);
}

/** Returns the names of the flags before the command, and the words from the command on. */
function splitAtCommand(argv: readonly string[]): { globals: string[]; rest: readonly string[] } {
  const globals: string[] = [];
  const rest = [...argv];
  for (let [word = ''] = rest; isFlag(word); [word = ''] = rest) {
    const name = nameOf(word);
    globals.push(name);
    // In v3, a one-letter flag may be joined with its value, as in -wjson.
    const hasValue = word.includes('=') || (word[1] !== '-' && name.length > 1 && !has(GLOBALS, name));
    rest.splice(0, hasValue || isSwitch(name) ? 1 : 2);
  }
  return { globals, rest };
}

/** Whether v2 has the command and its flags. A command that v3 lacks always counts, so that v2 reports its wrong flags. */
function existsInV2(words: readonly string[]): boolean {
  const [first, second] = words;
  if (first === undefined || V2_ONLY_COMMANDS.includes(first)) return true;
  const isGroup = GROUPS.includes(first);
  const name = isGroup && second !== undefined && !isFlag(second) ? `${first} ${second}` : first;
  if (!Object.hasOwn(SHARED_COMMANDS, name) && !GROUPS.includes(name)) return false;
  const flags = `${GLOBALS} ${SHARED_COMMANDS[name] ?? ''}`;
  for (let at = 1; at < words.length && words[at] !== '--'; at++) {
    const word = words[at] ?? '';
    if (!isFlag(word)) continue;
    if (!has(flags, nameOf(word))) return false;
    if (!word.includes('=') && takesValue(flags, nameOf(word))) at++;
  }
  return true;
}
