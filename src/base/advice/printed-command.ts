/**
 * Builds every etcdctl, etcdutl and kubectl command that a message suggests. Interpolated values are quoted for the
 * shell. test/unit/cli/printed-commands.heavy.test.ts checks that the subcommands and flags in each template exist. Examples:
 *
 *     etcdctl`member add ${name} --learner --peer-urls=${urls}`
 *     etcdutl`salvage ${dataDir} ${{ walDir, allEntries }} --output=salvaged.db`
 */
import { OFFLINE_COMMANDS } from './gen/command-kinds.ts';
import { rawText } from '../raw-text.ts';
import { shellWord } from './shell-quote.ts';

type Word = string | Uint8Array | number | bigint;

/**
 * Flags by camel-case name. `true` gives `--name`; `false` and undefined give nothing; a list repeats the flag. A single
 * value of `endpoints` gives `--only-endpoints`, because `--endpoints` would add up with the endpoints of an alias.
 */
export type PrintedFlags = { readonly [name: string]: Word | readonly string[] | boolean | undefined };

/** A value interpolated into a command template: a word or part of a word, a list of operands, or optional flags. */
type Value = Word | readonly Word[] | PrintedFlags;

type CommandTag = (literals: TemplateStringsArray, ...values: readonly Value[]) => string;

/** The settings with which a suggested command connects to a cluster. They contain no secrets. */
export interface PrintedConnection {
  /** The command line that starts etcdctl, if that is more than the word `etcdctl`. */
  readonly program?: readonly string[];
  readonly flags: PrintedFlags;
  /** The context in use, if the command line lacks `--context`. A connection flag would then replace that context. */
  readonly implicitContext?: string;
  /**
   * Set only for a connection through kubectl. `launcher` is the part of the command line before `kubectl`, and `flags`
   * select the Kubernetes cluster.
   */
  readonly kubectl?: { readonly launcher: readonly string[]; readonly flags: PrintedFlags };
}

interface Token {
  text: string;
  /** Whether the word begins with an interpolated value. Such a word is never treated as a flag. */
  readonly isOperand: boolean;
}

const isAmong = (commands: readonly string[], line = ''): boolean =>
  commands.some((name) => `${line} `.startsWith(`${name} `));

// The connection settings that are added to suggested commands. They are global because the client and the operations
// build hints without knowing the flags of the running command. That is safe, because a process runs only one command
// line.
let inEffect: PrintedConnection = { flags: {} };

/**
 * Sets the connection flags that the `etcdctl` tag adds. Only the CLI calls this, so the library's hints have no
 * connection flags.
 */
export function setPrintedConnection(connection: PrintedConnection = { flags: {} }): void {
  inEffect = connection;
}

/**
 * Puts `--context=NAME` before the first connection flag that a hint asks for, if that flag alone would replace the
 * context in use. The variables are left out then, because `--context` overrides them.
 */
export function keepingContext(hint: string): string {
  const { implicitContext: name } = inEffect;
  const at = hint.search(/--(user|password|cacert|cert|key|kube-pod)[= ][A-Z]/);
  // A whole command in a hint already has the connection that it needs.
  if (name === undefined || at < 0 || hint.includes('etcdctl ')) return hint;
  return `${hint.slice(0, at)}--context=${shellWord(name)} ${hint.slice(at).replaceAll(/ \(ETCDCTL_[\w, ]+\)/g, '')}`;
}

let launcherInEffect: readonly string[] = [];

/** Sets the words, such as `sudo`, that give a suggested command the rights that it needs. Only the CLI calls this. */
export function setPrintedLauncher(words: readonly string[] = []): void {
  launcherInEffect = words;
}

type V2Test = (words: readonly string[]) => boolean;

let getsV2: V2Test | undefined;

/** Sets the test for commands that this host would send to the v2 API. Only the CLI calls this. */
export function setPrintedV2Test(test?: V2Test): void {
  getsV2 = test;
}

/**
 * Returns a flag without effect that only v3 has, if the words after `etcdctl` need it to get v3. A variable before the
 * command would not pass through `sudo` or `kubectl exec`.
 */
export const flagsForV3 = (words: readonly string[]): string[] => (getsV2?.(words) ? ['-w', 'simple'] : []);

const etcdctlProgram = (): string[] => [...launcherInEffect, ...(inEffect.program ?? ['etcdctl'])];

/** Builds a command that works on the node's files or services, such as `mv` or `systemctl`. */
export const systemCommand = (...words: readonly string[]): string =>
  [...launcherInEffect, ...words].map(shellWord).join(' ');

/** Like `systemCommand`, for a command line whose patterns match files that only root can list. */
export const systemScript = (line: string): string =>
  launcherInEffect.length === 0 ? line : systemCommand('sh', '-c', line);

/**
 * Builds an etcdctl command with the current connection flags. Call it when the message is built, not at module load.
 */
export const etcdctl: CommandTag = (literals, ...values) => etcdctlAt(inEffect.flags)(literals, ...values);

/** Like `etcdctl`, but for a cluster other than the current connection's. */
export const etcdctlAt =
  (connection: PrintedFlags): CommandTag =>
  (literals, ...values) => {
    const own = tokensOf(literals, values);
    const added = isAmong(OFFLINE_COMMANDS, literals[0]) ? [] : flagTokens(connection);
    const tokens = [...own, ...added.filter((flag) => !isReplaced(flag, own))];
    const forV3 = flagsForV3(tokens.map(({ text, isOperand }) => (isOperand ? 'operand' : text)));
    return format([...etcdctlProgram(), ...forV3], tokens);
  };

export const etcdutl: CommandTag = (literals, ...values) =>
  format([...launcherInEffect, 'etcdutl'], tokensOf(literals, values));

/** Builds a kubectl command with the kubeconfig and the context of the current connection. */
export const kubectl: CommandTag = (literals, ...values) => withKubectlFlags(['kubectl'], tokensOf(literals, values));

/**
 * Returns the `sh` command that runs a script from stdin. The current connection's kubectl flags are passed as
 * arguments to the script, which forwards them to kubectl.
 */
export function kubectlScriptRunner(): string {
  const hasFlags = flagTokens(inEffect.kubectl?.flags ?? {}).length > 0;
  return withKubectlFlags(hasFlags ? ['sh', '-s', '--'] : ['sh'], []);
}

/**
 * Whether etcdctl is connected through kubectl. Only then is a suggested kubectl command known to reach the same
 * cluster.
 */
export const isConnectedThroughKubectl = (): boolean => inEffect.kubectl !== undefined;

function withKubectlFlags(program: readonly string[], tokens: readonly Token[]): string {
  const { launcher = [], flags = {} } = inEffect.kubectl ?? {};
  return format([...launcher, ...program], [...tokens, ...flagTokens(flags)]);
}

/**
 * Rewrites a finished message, such as a client error, so that it refers to a different cluster. The commands in the
 * message get that cluster's connection flags, and `reword` changes the text around them.
 */
export function redirectCommands(text: string, connection: PrintedFlags, reword: (text: string) => string): string {
  const program = `${format(etcdctlProgram(), [])} `;
  const words = (flags: PrintedFlags): string[] => flagTokens(flags).map((flag) => ` ${shellWord(flag.text)}`);
  const redirect = (part: string, index: number): string => {
    if (index % 2 === 1) return part;
    if (!part.startsWith(program)) return reword(part);
    const own = words(inEffect.flags).reduce((rest, word) => rest.replace(word, ''), part.slice(program.length));
    if (isAmong(OFFLINE_COMMANDS, own)) return part;
    const added = words(connection).filter((word) => !own.includes(word.replace(/=.*/s, '=')));
    return `${systemCommand('etcdctl')} ${own.replace(/ -- |$/, (end) => added.join('') + end)}`;
  };
  // In a message, a command is either enclosed in backticks, or runs from a colon to the end of the line.
  return text
    .split(/(`|\n|: (?=(?:sudo|env|kubectl|etcdctl) ))/)
    .map(redirect)
    .join('');
}

const isFlag = ({ text, isOperand }: Token): boolean => !isOperand && text.startsWith('-');
const nameOf = ({ text }: Token): string =>
  text.replace(/=.*/s, '').replace(/^--(discovery-srv.*|endpoints)$/, '--only-endpoints');

/** A command's own flag, such as `--only-endpoints` for one member, replaces only the connection flag of the same name. */
const isReplaced = (flag: Token, own: readonly Token[]): boolean =>
  own.some((token) => isFlag(token) && nameOf(token) === nameOf(flag));

const isWord = (value: Value): value is Word => typeof value !== 'object' || value instanceof Uint8Array;
const isList = (value: Value): value is readonly Word[] => Array.isArray(value);
const textOf = (word: Word): string => (word instanceof Uint8Array ? rawText(word) : String(word));
const operand = (word: Word): Token => ({
  text: textOf(word),
  isOperand: typeof word === 'string' || typeof word === 'object',
});

function flagTokens(flags: PrintedFlags): Token[] {
  return Object.entries(flags).flatMap(([key, value]) => {
    if (value === undefined || value === false) return [];
    const name = `--${key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (value === true) return { text: name, isOperand: false };
    if (!isWord(value)) return value.map((each) => ({ text: `${name}=${each}`, isOperand: false }));
    return { text: `${key === 'endpoints' ? '--only-endpoints' : name}=${textOf(value)}`, isOperand: false };
  });
}

function tokensOf(literals: readonly string[], values: readonly Value[]): Token[] {
  const tokens: Token[] = [];
  let open: Token | undefined;
  const append = (token: Token): void => {
    if (open !== undefined) open.text += token.text;
    else tokens.push((open = token));
  };
  for (const [index, literal] of literals.entries()) {
    for (const part of literal.match(/\s+|\S+/g) ?? []) {
      if (part.trim() === '') open = undefined;
      else append({ text: part, isOperand: false });
    }
    const value = values[index];
    if (value === undefined) continue;
    if (isWord(value)) append(operand(value));
    else tokens.push(...(isList(value) ? value.map(operand) : flagTokens(value)));
  }
  return tokens;
}

/** If an operand looks like a flag, it is placed after `--`, and all later flags are moved before the `--`. */
function format(program: readonly string[], tokens: readonly Token[]): string {
  const at = tokens.findIndex(({ text, isOperand }) => isOperand && /^-./s.test(text));
  const rest = at < 0 ? [] : tokens.slice(at);
  const flags = rest.filter((token, index) => isFlag(token) || isFlagValue(token, rest[index - 1]));
  const operands = rest.filter((token) => !flags.includes(token));
  const ordered = at < 0 ? tokens : [...tokens.slice(0, at), ...flags, { text: '--' }, ...operands];
  return [...program, ...ordered.map(({ text }) => text)].map(shellWord).join(' ');
}

const isFlagValue = (token: Token, previous: Token | undefined): boolean =>
  !token.isOperand && previous !== undefined && isFlag(previous) && !previous.text.includes('=');
