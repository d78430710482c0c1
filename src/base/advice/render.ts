/** Turns advice and messages into text. The CLI gives the facts of its run. The library and the server give none. */
import { type Advice, adviceParts } from './advice.ts';
import { OFFLINE_COMMANDS, WRITING_COMMANDS } from './gen/command-kinds.ts';
import { type Message, withPrefix } from './message.ts';
import { type Call, type ShellCommand, flagTokens, type PrintedFlags, type Token } from './printed-command.ts';
import { isPowerShell, shellWord } from './shell-quote.ts';

/** The settings with which a suggested command connects to a cluster. They contain no secrets. */
export interface PrintedConnection {
  /** The command line that starts etcdctl, if that is more than the word `etcdctl`. */
  readonly program?: readonly string[];
  readonly flags: PrintedFlags;
  /** The context in use, if the command line lacks `--context`. A connection flag would then replace that context. */
  readonly implicitContext?: string;
  /** The connection flags of an alias would overrule this connection, so a command that writes has to go round the alias. */
  readonly avoidsAlias?: boolean;
  /**
   * Set only for a connection through kubectl. `launcher` is the part of the command line before `kubectl`, and `flags`
   * select the Kubernetes cluster.
   */
  readonly kubectl?: { readonly launcher: readonly string[]; readonly flags: PrintedFlags };
}

export interface Printing {
  readonly connection?: PrintedConnection | undefined;
  /** The words, such as `sudo`, that give a command the rights that it needs. */
  readonly launcher?: readonly string[];
  /** Whether this host would send the words after `etcdctl` to the v2 API. */
  readonly getsV2?: ((words: readonly string[]) => boolean) | undefined;
  /** The path of `--identity`, which every command that reads a snapshot gets too. */
  readonly identity?: string | undefined;
  readonly isAtShell?: () => boolean;
  /**
   * The command line names a cluster, but has failed before that cluster was known, so a whole command might miss it.
   * Flags may come from an alias, with which a whole command gets there. Only a write is too dangerous to try then.
   */
  readonly lacksTarget?: 'context' | 'flags' | undefined;
}

/** A part of printed advice. It has `command` if it is a command, and its `text` may then have backticks. */
export interface Span {
  readonly text: string;
  readonly command?: { readonly line: string; readonly form: ShellCommand['form'] };
}

export function spansOf(value: Advice, printing: Printing): Span[] {
  const { implicitContext: context, kubectl } = printing.connection ?? {};
  return adviceParts(value).flatMap((part): Span | Span[] => {
    if (typeof part === 'string') return { text: part };
    if (part.kind === 'choice') {
      const holds = part.condition === 'at-shell' ? printing.isAtShell?.() : kubectl !== undefined;
      return spansOf(part.forms[holds ? 0 : 1], printing);
    }
    if (part.kind === 'command') {
      const line = commandLine(part, printing);
      return { text: part.form === 'bare' ? line : `\`${line}\``, command: { line, form: part.form } };
    }
    if (context === undefined) return { text: part.text };
    // `--context` keeps the context in use, and overrides the variables. Only a missing password comes from there.
    const flags = part.text.startsWith('--password=') ? part.text : part.text.replaceAll(/ \(ETCDCTL_[\w, ]+\)/g, '');
    return { text: `--context=${shellWord(context)} ${flags}` };
  });
}

export const adviceText = (value: Advice, printing: Printing): string =>
  spansOf(value, printing)
    .map(({ text }) => text)
    .join('');

/** A printed message without its details. The spans begin with its prefix, and `text` also has the indentation. */
export interface MessageLine {
  readonly kind: Message['kind'];
  readonly indent: string;
  readonly spans: readonly Span[];
  readonly text: string;
}

export function messageLines(message: Message, printing: Printing, indent = ''): MessageLine[] {
  const { kind, details = [] } = message;
  const spans = spansOf(withPrefix(message), printing);
  const line = { kind, indent, spans, text: indent + spans.map((span) => span.text).join('') };
  return [line, ...details.flatMap((detail) => messageLines(detail, printing, `${indent}  `))];
}

export const messageText = (message: Message, printing: Printing): string =>
  messageLines(message, printing)
    .map(({ text }) => text)
    .join('\n');

function commandLine({ pieces }: ShellCommand, printing: Printing): string {
  const { launcher = [] } = printing;
  const texts = pieces.map((piece) => {
    if (typeof piece === 'string') return piece;
    if ('tokens' in piece) return callLine(piece, printing);
    const line = commandLine(piece.command, printing);
    if (piece.kind === 'later-step') return line.startsWith('etcdctl ') ? `{ ${line}; }` : line;
    return launcher.length === 0 ? line : format([...launcher, 'sh', '-c', line], []);
  });
  return texts.join('');
}

const READS_SNAPSHOT = /^(etcd[cu]tl )?(snapshot (?!save )|salvage |hashkv |rollback .*--from[= ])/;

function withIdentity(call: Call, { identity }: Printing): Call {
  if (identity === undefined || !READS_SNAPSHOT.test(call.tokens.map(({ text }) => `${text} `).join(''))) return call;
  return { ...call, tokens: [...call.tokens, ...flagTokens({ identity })] };
}

function callLine(given: Call, printing: Printing): string {
  const call = withIdentity(given, printing);
  const { kind, tokens } = call;
  const { launcher = [], connection } = printing;
  if (kind === 'etcdctl') return etcdctlLine(call, printing);
  if (kind === 'etcdutl') return format([...launcher, kind], tokens);
  if (kind === 'system') return format(launcher, tokens);
  const { launcher: beforeKubectl = [], flags = {} } = connection?.kubectl ?? {};
  const added = flagTokens(flags);
  if (kind === 'kubectl') return format([...beforeKubectl, kind], [...tokens, ...added]);
  return format([...beforeKubectl, 'sh', ...(added.length > 0 ? ['-s', '--'] : [])], added);
}

/**
 * Begins a command whose cluster is not known. Pasted as it is, the command fails. The bare words would not do, because the
 * shell has an `mv` and an `export` of its own.
 */
export const WITHOUT_TARGET = ['etcdctl', 'CONNECTION_FLAGS'];

function etcdctlLine({ tokens: own, target, isDirect }: Call, printing: Printing): string {
  const { launcher = [], connection } = printing;
  const isOffline = isAmong(OFFLINE_COMMANDS, own);
  const mayMiss = printing.lacksTarget === 'context' || (printing.lacksTarget && isAmong(WRITING_COMMANDS, own));
  if (mayMiss && !isOffline && target === undefined) return format(WITHOUT_TARGET, own);
  const added = isOffline ? [] : flagTokens(target ?? connection?.flags ?? {});
  const tokens = [...own, ...added.filter((flag) => !isReplaced(flag, own))];
  const words = tokens.map(({ text, isOperand }) => (isOperand ? 'operand' : text));
  const program = (isDirect ? undefined : connection?.program) ?? ['etcdctl'];
  const start = [...launcher, ...program];
  // A shell expands an alias only in the first word.
  const needsBypass = connection?.avoidsAlias && target === undefined && start[0] === 'etcdctl';
  const bypass = needsBypass && !isPowerShell() && isAmong(WRITING_COMMANDS, own) ? ['command'] : [];
  return format([...bypass, ...start, ...flagsForV3(words, printing)], tokens);
}

function isAmong(names: readonly string[], tokens: readonly Token[]): boolean {
  const line = tokens.map(({ text }) => `${text} `).join('');
  return names.some((name) => line.startsWith(`${name} `));
}

/**
 * Returns a flag without effect that only v3 has, if the words after `etcdctl` need it to get v3. A variable before the
 * command would not pass through `sudo` or `kubectl exec`.
 */
export const flagsForV3 = (words: readonly string[], { getsV2 }: Printing): string[] =>
  getsV2?.(words) ? ['-w', 'simple'] : [];

const isFlag = ({ text, isOperand }: Token): boolean => !isOperand && text.startsWith('-');
const nameOf = ({ text }: Token): string =>
  text.replace(/=.*/s, '').replace(/^--(discovery-srv.*|endpoints)$/, '--only-endpoints');

/** A command's own flag, such as `--only-endpoints` for one member, replaces only the connection flag of the same name. */
const isReplaced = (flag: Token, own: readonly Token[]): boolean =>
  own.some((token) => isFlag(token) && nameOf(token) === nameOf(flag));

/** A word with a typographic dash or an invisible space before a name is taken for a mistyped flag. */
const LIKE_FLAG = /^(-.|[\u00a0\u00ad\u2000-\u2e3b\ufe58-\uff70]+-*[a-z])/s;

/** If an operand looks like a flag, it is placed after `--`, and all later flags are moved before the `--`. */
function format(program: readonly string[], tokens: readonly Token[]): string {
  const at = tokens.findIndex(({ text, isOperand }) => isOperand && LIKE_FLAG.test(text));
  const rest = at < 0 ? [] : tokens.slice(at);
  const flags = rest.filter((token, index) => isFlag(token) || isFlagValue(token, rest[index - 1]));
  const operands = rest.filter((token) => !flags.includes(token));
  const ordered = at < 0 ? tokens : [...tokens.slice(0, at), ...flags, { text: '--' }, ...operands];
  return [...program, ...ordered.map(({ text }) => text)].map(shellWord).join(' ');
}

const isFlagValue = (token: Token, previous: Token | undefined): boolean =>
  !token.isOperand && previous !== undefined && isFlag(previous) && !previous.text.includes('=');
