import { attempt } from '../../../base/index.ts';
import { ContextStore } from '../../connection/contexts/index.ts';
import type { CommandNode } from '../command-node.ts';
import type { CompletionSource } from '../command.ts';
import type { Candidate, CommandLine } from './names.ts';
import { type FlagSpec, type FlagSpecs, flagName, scanFlags } from '../../flags/index.ts';
import { METRICS_FORMAT } from '../../printers/printer.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import type { Io } from '../../io/io.ts';
import type { Start } from '../invocation.ts';
import { findCommand, helpFlag, shownInheritedFlags } from '../program.ts';

/**
 * What the shell does if there are no candidates: complete file names (0) or nothing (4). The
 * numbers are cobra's.
 */
const directives = {
  Default: 0,
  NoFileComp: 4,
  // The shell adds no space after a key prefix, so that the user can keep typing.
  'NoSpace, ShellCompDirectiveNoFileComp': 6,
} as const;

interface Completion {
  readonly candidates: readonly Candidate[];
  readonly directive: keyof typeof directives;
}

const nothing: Completion = { candidates: [], directive: 'Default' };

/**
 * Answers a completion script in cobra's protocol: one candidate per line, followed by a tab and
 * its description, and the directive on the last line.
 * The words after `__complete` are the command line so far. The last word is the one to complete, and may be empty.
 */
export async function complete(start: Start): Promise<number> {
  const { io, tool } = start;
  const [request, ...words] = start.argv;
  const withAbout = request !== '__completeNoDesc';
  const alias = await aliasOf(io);
  const typedWords = withoutRedirections(words);
  const line = { tool, before: [...alias.args, ...(typedWords ?? []).slice(0, -1)], typed: words.at(-1) ?? '' };
  // A substitution that the script has not expanded may stand for any flag.
  const isKnown = alias.env !== undefined && !words.slice(0, -1).some((word) => /^(-[^=]*=)?[$`(]/.test(word));
  const own = { ...start, io: { ...io, env: alias.env ?? io.env } };
  const { candidates, directive } = typedWords
    ? await completionOf(line, (source, part) => candidatesOf(source, part, own, isKnown))
    : nothing;
  const lines = candidates.map(({ word, about }) => (withAbout && about ? `${word}\t${about}\n` : `${word}\n`));
  io.stdout.write(`${lines.join('')}:${directives[directive]}\n`);
  // oxlint-disable-next-line messages/no-stderr-write -- this is cobra's text
  io.stderr.write(`Completion ended with directive: ShellCompDirective${directive}\n`);
  return ExitCode.Success;
}

/** Returns undefined if the last word belongs to a redirection. */
function withoutRedirections(words: readonly string[]): string[] | undefined {
  const isRedirection = (word: string, at: number): boolean =>
    /^(\d*|&)[<>]/.test(word) || (/^(\d*|&)[<>]+[&|?]?$/.test(words[at - 1] ?? '') && !word.startsWith('--'));
  if (isRedirection(words.at(-1) ?? '', words.length - 1)) return undefined;
  return words.filter((word, at) => !isRedirection(word, at));
}

async function completionOf(
  { tool, before, typed }: CommandLine,
  lookUp: (source: CompletionSource, line: CommandLine) => Promise<Candidate[]>,
): Promise<Completion> {
  const found = await findCommand(tool, before);
  if (found === undefined) return nothing;
  const { path, node: command, definition: leaf, flags: known } = found;
  const shown = { ...shownInheritedFlags(path), ...leaf?.flags, ...helpFlag(command.name) };

  const isJoined = typed.startsWith('-') && typed.includes('=');
  const flag = flagAwaitingValue(known, before.at(-1), typed);
  if (flag !== undefined) {
    const value = isJoined ? typed.slice(typed.indexOf('=') + 1) : typed;
    // In a list such as `pods,dep`, only the last item is completed.
    const earlier = flag.typeName === 'strings' ? value.slice(0, value.lastIndexOf(',') + 1) : '';
    const source = flag.completes;
    if (source === 'files') return nothing;
    // The names in a cluster say nothing about a file.
    const isOfFile = leaf?.offline === true && (source === 'keys' || source === 'namespaces');
    const ownFormats = flag === known['writeOut'] && leaf?.metrics !== undefined ? [METRICS_FORMAT] : [];
    const values =
      source === undefined || source === 'nothing' || isOfFile
        ? [...(flag.values ?? []), ...ownFormats].map((word) => ({ word }))
        : await lookUp(source, {
            tool,
            before: isJoined ? before : before.slice(0, -1),
            typed: value.slice(earlier.length),
          });
    const candidates = values.map(({ word }) => ({ word: earlier + word }));
    // For a fixed list of values, cobra gives the default directive too.
    return source === undefined ? { candidates, directive: 'Default' } : withoutFiles(source, candidates);
  }
  if (typed.startsWith('-')) return { candidates: flagCandidates(shown, before, typed), directive: 'NoFileComp' };
  if (command.children !== undefined) return { candidates: children(command, typed), directive: 'NoFileComp' };

  const source = [leaf?.completions ?? []].flat()[scanFlags(known, found.words).args.length];
  const candidates = source === undefined ? [] : await lookUp(source, { tool, before, typed });
  if (command.name === 'help') {
    const topic = await findCommand(tool, found.words);
    const commands = children(topic?.words.length === 0 ? topic.node : undefined, typed);
    return { candidates: [...commands, ...candidates], directive: 'NoFileComp' };
  }
  if (source === undefined || (source === 'keys' && candidates.length === 0)) return nothing;
  return withoutFiles(source, candidates);
}

function withoutFiles(source: CompletionSource | 'nothing', candidates: readonly Candidate[]): Completion {
  const hasPrefix = source === 'keys' && candidates.some(({ word }) => word.endsWith('/'));
  return { candidates, directive: hasPrefix ? 'NoSpace, ShellCompDirectiveNoFileComp' : 'NoFileComp' };
}

async function candidatesOf(
  source: CompletionSource,
  line: CommandLine,
  start: Start,
  isClusterKnown: boolean,
): Promise<Candidate[]> {
  const fitting = (words: readonly string[]): Candidate[] =>
    words.filter((word) => word.startsWith(line.typed)).map((word) => ({ word }));
  if (typeof source === 'object') return fitting(source.words);
  if (source === 'contexts') return fitting(contextNames(start.io));
  if (source === 'kinds') {
    const { builtInResources } = await import('../../../ecosystem/kubernetes/index.ts');
    return fitting(builtInResources());
  }
  if (!isClusterKnown) return [];
  const { completeNames } = await import('./names.ts');
  return completeNames(start, source, line);
}

async function aliasOf({ env }: Io) {
  const text = env['COMP_COMMAND_TEXT'];
  if (!text) return { args: [], env };
  const { readAlias } = await import('./alias.ts');
  return readAlias(text, env);
}

function contextNames(io: Io): readonly string[] {
  // Without contexts there is nothing to complete.
  return attempt(() => new ContextStore(io).names()) ?? [];
}

/** Finds the flag whose value is being typed: `--order x`, `-w x` or `--order=x`. */
function flagAwaitingValue(
  known: FlagSpecs,
  previous: string | undefined,
  typed: string,
): FlagSpec<unknown> | undefined {
  const written = typed.startsWith('-') && typed.includes('=') ? typed.slice(0, typed.indexOf('=')) : previous;
  if (written === undefined || !written.startsWith('-')) return undefined;
  const entry = Object.entries(known).find(
    ([key, { short }]) => written === `--${flagName(key)}` || written === `-${short}`,
  );
  const spec = entry?.[1];
  return spec?.noValueText === undefined || written !== previous ? spec : undefined;
}

function flagCandidates(shown: FlagSpecs, before: readonly string[], typed: string): Candidate[] {
  const list: Candidate[] = [];
  for (const [key, { usage, short, typeName }] of Object.entries(shown).sort(([a], [b]) =>
    flagName(a) < flagName(b) ? -1 : 1,
  )) {
    const isGiven = before.some((word) => word === `--${flagName(key)}` || word.startsWith(`--${flagName(key)}=`));
    if (isGiven && typeName !== 'stringArray') continue;
    list.push({ word: `--${flagName(key)}`, about: usage });
    if (short !== undefined) list.push({ word: `-${short}`, about: usage });
  }
  return list.filter(({ word }) => word.startsWith(typed));
}

function children(node: CommandNode | undefined, typed: string): Candidate[] {
  const fitting = (node?.children ?? []).filter(({ name }) => name.startsWith(typed));
  const sorted = fitting.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return sorted.map(({ name, summary }) => ({ word: name, about: summary }));
}
