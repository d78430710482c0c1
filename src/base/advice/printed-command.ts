/**
 * Builds every etcdctl, etcdutl and kubectl command that a message suggests. Interpolated values are quoted when
 * the command is printed. test/unit/cli/printed-commands.gate.test.ts checks that the subcommands and flags in each template exist. Examples:
 *
 *     etcdctl`member add ${name} --learner --peer-urls=${urls}`
 *     etcdutl`salvage ${dataDir} ${{ walDir, allEntries }} --output=salvaged.db`
 */
import { rawText } from '../text/raw-text.ts';

type Word = string | Uint8Array | number | bigint;

/**
 * Flags by camel-case name. `true` gives `--name`; `false` and undefined give nothing; a list repeats the flag. A single
 * value of `endpoints` gives `--only-endpoints`, because `--endpoints` would add up with the endpoints of an alias.
 */
export type PrintedFlags = { readonly [name: string]: Word | readonly string[] | boolean | undefined };

/** A value interpolated into a command template: a word or part of a word, a list of operands, or optional flags. */
type Value = Word | readonly Word[] | PrintedFlags;

export interface Token {
  text: string;
  /** Whether the word begins with an interpolated value. Such a word is never treated as a flag. */
  readonly isOperand: boolean;
}

/**
 * A call of one program. `system` is a program that works on the node's files or services, and `kubectl-script` is a
 * shell that passes the flags of kubectl to a script from stdin.
 */
export interface Call {
  readonly kind: 'etcdctl' | 'etcdutl' | 'kubectl' | 'kubectl-script' | 'system';
  readonly tokens: readonly Token[];
  /** The connection flags of etcdctl, if the call is not for the cluster of the running command. */
  readonly target?: PrintedFlags;
  /** Whether the call runs etcdctl itself, even if the running command is a plugin of kubectl. */
  readonly isDirect?: boolean;
}

/** A command within a command. A `later-step` follows `&&` or `|`. A `system-script` has patterns that only root can expand. */
interface Nested {
  readonly kind: 'later-step' | 'system-script';
  readonly command: ShellCommand;
}

/** A command line for a shell. Its strings are the shell's own text. */
export interface ShellCommand {
  readonly kind: 'command';
  readonly pieces: readonly (string | Call | Nested)[];
  /**
   * A terminal keeps an `inline` command within its sentence, and gives the other commands lines of their own. In one
   * line of text, only a `bare` command has no backticks.
   */
  readonly form: 'block' | 'inline' | 'bare';
}

type CommandTag = (literals: TemplateStringsArray, ...values: readonly Value[]) => ShellCommand;

export const commandOf = (...pieces: ShellCommand['pieces']): ShellCommand => ({
  kind: 'command',
  pieces,
  form: 'bare',
});

/** A command that stands alone, or that follows a colon and ends its sentence. A string is taken as the shell's text. */
export const bare = (command: ShellCommand | string): ShellCommand =>
  typeof command === 'string' ? commandOf(command) : commandOf(...command.pieces);

/** A command in the middle of a sentence. */
export const inline = (command: ShellCommand | string): ShellCommand => ({ ...bare(command), form: 'inline' });

/** The template tag for a shell's text around commands. It quotes nothing. */
export const shell = (texts: TemplateStringsArray, ...commands: readonly (ShellCommand | string)[]): ShellCommand =>
  commandOf(...texts.flatMap((text, at) => [text, ...bare(commands[at] ?? '').pieces]));

const tagOf =
  (call: Omit<Call, 'tokens'>): CommandTag =>
  (literals, ...values) =>
    commandOf({ ...call, tokens: tokensOf(literals, values) });

/** Builds an etcdctl command for the cluster of the running command. */
export const etcdctl: CommandTag = tagOf({ kind: 'etcdctl' });

/** Like `etcdctl`, but for a cluster other than the current connection's. */
export const etcdctlAt = (target: PrintedFlags): CommandTag => tagOf({ kind: 'etcdctl', target });

export const etcdutl: CommandTag = tagOf({ kind: 'etcdutl' });

/** Builds a kubectl command with the kubeconfig and the context of the current connection. */
export const kubectl: CommandTag = tagOf({ kind: 'kubectl' });

export const kubectlScriptRunner = (): ShellCommand => commandOf({ kind: 'kubectl-script', tokens: [] });

/** Builds a command that works on the node's files or services, such as `mv` or `systemctl`. */
export const systemCommand = (...words: readonly string[]): ShellCommand =>
  commandOf({ kind: 'system', tokens: words.map((text) => ({ text, isOperand: false })) });

/** Like `systemCommand`, for a command line whose patterns match files that only root can list. */
export const systemScript = (line: string): ShellCommand => commandOf({ kind: 'system-script', command: bare(line) });

const isWord = (value: Value): value is Word => typeof value !== 'object' || value instanceof Uint8Array;
const isList = (value: Value): value is readonly Word[] => Array.isArray(value);
const textOf = (word: Word): string => (word instanceof Uint8Array ? rawText(word) : String(word));
const operand = (word: Word): Token => ({
  text: textOf(word),
  isOperand: typeof word === 'string' || typeof word === 'object',
});

export function flagTokens(flags: PrintedFlags): Token[] {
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
