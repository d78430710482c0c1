/** A fix is data until the report is written, so that the screen, the trial and the tests do not depend on its wording. */
import { type AdvicePart, adviceParts } from '../../base/advice/advice.ts';
import { type Advice, bare, type ShellCommand } from '../../base/index.ts';
import type { Span } from '../../base/advice/render.ts';
import { wayOut } from '../../base/advice/recovery-plan.ts';
import type { ControlStep, Edits, EditStep } from '../../host/machine/facts/index.ts';
import type { FixLine, FixSpan, NextStep } from './report.ts';

export { bare, inline } from '../../base/index.ts';

/** A shell command. `changes` is set if it changes the data or the membership of the member that the fix is for. */
interface CommandStep extends ShellCommand {
  readonly changes?: 'data' | 'membership' | undefined;
}

/** A change of a member's data or membership that is told in words. */
interface ChangeStep {
  readonly kind: 'change';
  readonly text: Advice;
  readonly changes: 'data' | 'membership';
}

/** The facts about the sides between which the operator has to choose. Each row gets a line of its own. */
interface RowsStep {
  readonly kind: 'rows';
  readonly rows: readonly string[];
}

export type Step =
  ControlStep | EditStep | CommandStep | ChangeStep | RowsStep | { readonly kind: 'restore'; readonly text: Advice };

/** `screen` is the short report on a terminal. `local` means that doctor has just examined the member's own host. */
type Occasion = 'screen' | 'local';

/** A part of a fix that is replaced on one occasion. */
interface Variant {
  readonly kind: 'variant';
  readonly usual: Fix;
  readonly occasion: Occasion;
  readonly instead: Fix;
}

/** Says that the fix is for the member's host. The screen names that host in place of `text`. */
interface HostMark {
  readonly kind: 'host';
  readonly text: Advice;
  /** Whether the fix is for other hosts instead, which its own words name. */
  readonly isOther?: true;
}

/** The pointer to the recovery of a cluster. The screen shows it once, whichever fix comes first. */
interface WayOut {
  readonly kind: 'way-out';
  readonly text: Advice;
}

/** The strings are the words around the steps. */
type Part = Exclude<AdvicePart, ShellCommand> | Step | HostMark | WayOut;

/** A plain hint is a string. */
export type Fix = Part | Variant | { readonly kind: 'sequence'; readonly parts: readonly Fix[] };

function partsOf(fix: Fix | undefined, occasions: readonly Occasion[] = []): readonly Part[] {
  if (typeof fix !== 'object') return fix ? [fix] : [];
  if (fix.kind === 'sequence') return fix.parts.flatMap((part) => partsOf(part, occasions));
  if (fix.kind === 'variant') return partsOf(occasions.includes(fix.occasion) ? fix.instead : fix.usual, occasions);
  return fix.kind === 'edit' && fix.text === '' ? [] : [fix];
}

const isPresent = (fix: Fix | undefined): fix is Fix => partsOf(fix).length > 0;

const sequence = (parts: readonly Fix[]): Fix => (parts.some(isPresent) ? { kind: 'sequence', parts } : '');

/** A template tag for a sentence that contains steps. */
export const phrase = (words: TemplateStringsArray, ...fixes: readonly (Fix | undefined)[]): Fix =>
  sequence(words.flatMap((text, at) => [text, fixes[at] ?? '']));

export const joined = (separator: string, fixes: readonly (Fix | undefined)[]): Fix =>
  sequence(
    fixes
      .filter(isPresent)
      .flatMap((fix) => [separator, fix])
      .slice(1),
  );

export const inTurn = (...fixes: readonly (Fix | undefined)[]): Fix => joined('; then ', fixes);

export const oneOf = (...fixes: readonly Fix[]): Fix => joined('; or ', fixes);

export const command = (line: ShellCommand | string, changes?: CommandStep['changes']): Step => ({
  ...bare(line),
  form: 'block',
  changes,
});

/** A command that changes the member's entry in the member list, and ends its sentence. */
export const listChange = (line: ShellCommand): Step => ({ ...bare(line), changes: 'membership' });

/** Stops etcd on a host whose supervisor is unknown. */
export const stop = (text: string = 'stop etcd'): Step => ({ kind: 'stop', text });

export const variant = (usual: Fix, occasion: Occasion, instead: Fix): Fix => ({
  kind: 'variant',
  usual,
  occasion,
  instead,
});

/** Steps for a case that the evidence does not show, such as a lost disk. The screen leaves them to `--verbose`. */
export const fallback = (fix: Fix): Fix => variant(fix, 'screen', '');

/** A fix for the member's host. @param lead the words that say so in the full text */
export const onHost = (fix: Fix, lead: string = ''): Fix => sequence([{ kind: 'host', text: lead }, fix]);

/** A fix for the hosts of the other members. */
export const onOtherHosts = (fix: Fix): Fix =>
  phrase`${{ kind: 'host', text: '', isOther: true }}on the other members' hosts, ${fix}`;

/** Puts words before a fix, which keeps its host on the screen. */
export function withCondition(words: string, fix: Fix): Fix {
  const [first] = partsOf(fix, ['screen']);
  return sequence([typeof first === 'object' && first.kind === 'host' ? { ...first, text: '' } : '', words, fix]);
}

/** Replaces each part of a fix, in the order of its steps. */
export function mapParts(fix: Fix, replace: (part: Part) => Fix): Fix {
  if (typeof fix === 'string') return replace(fix);
  if (fix.kind === 'sequence') return sequence(fix.parts.map((part) => mapParts(part, replace)));
  if (fix.kind !== 'variant') return replace(fix);
  return { ...fix, usual: mapParts(fix.usual, replace), instead: mapParts(fix.instead, replace) };
}

/** Ends the fix for a cluster that may have lost its quorum for good. */
export const orRecover = (fix: Fix): Fix => sequence([fix, { kind: 'way-out', text: wayOut() }]);

const isWayOut = (part: Part): part is WayOut => typeof part === 'object' && part.kind === 'way-out';

const isStep = (part: Part): part is Step =>
  typeof part === 'object' && !['host', 'way-out', 'flags', 'choice'].includes(part.kind);

export const stepsOf = (fix: Fix | undefined): Step[] => partsOf(fix).filter(isStep);

export const editsOf = (fix: Fix | undefined): Edits =>
  Object.fromEntries(stepsOf(fix).flatMap((step) => (step.kind === 'edit' ? Object.entries(step.edits) : [])));

/** Says that the word, wherever the new values of the step have it, is for the user to replace. */
export const withPlaceholder = (placeholder: string, step: EditStep): EditStep => ({ ...step, placeholder });

/** The flags whose new values the user has to complete. */
export const openFlagsOf = (fix: Fix | undefined): string[] =>
  stepsOf(fix).flatMap((step) => {
    if (step.kind !== 'edit' || step.placeholder === undefined) return [];
    const { edits, placeholder } = step;
    return Object.keys(edits).filter((flag) => edits[flag]?.includes(placeholder));
  });

/** Prints advice. The caller of `doctor` gives this function, because only the caller knows how commands connect. */
export type PrintAdvice = (value: Advice) => readonly Span[];

/** What is printed: advice, or an item in a list of edits or rows. */
type Piece = AdvicePart | { readonly kind: 'item'; readonly text: string; readonly line: 'edit' | 'text' };

const itemsOf = (list: readonly string[], line: 'edit' | 'text'): Piece[] =>
  list.map((text, at) => ({ kind: 'item', text: `(${at + 1}) ${text}`, line }));

function piecesOf(part: Part): readonly Piece[] {
  if (typeof part === 'string' || part.kind === 'command' || part.kind === 'flags' || part.kind === 'choice')
    return [part];
  if (part.kind === 'way-out') return ['; ', ...partsOf(part.text).flatMap(piecesOf)];
  if (part.kind === 'rows') return itemsOf(part.rows, 'text');
  if (part.kind !== 'edit') return partsOf(part.text).flatMap(piecesOf);
  return [...adviceParts(part.text), ...itemsOf(part.list ?? [], 'edit')];
}

type Printed = Span & { readonly line?: 'edit' | 'text' };

const printed = (parts: readonly Part[], print: PrintAdvice): Printed[] =>
  parts
    .flatMap(piecesOf)
    .flatMap((piece) =>
      typeof piece === 'object' && piece.kind === 'item' ? { text: piece.text, line: piece.line } : print(piece),
    );

function textOf({ text, command, line }: Printed, at: number, all: readonly Printed[]): string {
  if (line) return ` ${text}`;
  // A full stop would be copied as a part of the command.
  return command !== undefined && all[at + 1]?.text.startsWith('.') ? `\`${command.line}\`` : text;
}

/** Prints a fix as one line. */
export const fixText = (fix: Fix, print: PrintAdvice, occasions: readonly Occasion[] = []): string =>
  printed(partsOf(fix, occasions), print).map(textOf).join('');

/** Prints a fix for a terminal, where a command and each edit of a list have lines of their own. */
export function fixLines(fix: Fix, print: PrintAdvice, occasions: readonly Occasion[] = []): FixLine[] {
  const lines: FixLine[] = [];
  const prose: Span[] = [];
  for (const piece of printed(partsOf(fix, occasions), print)) {
    const { text, command, line } = piece;
    if (line) lines.push(...proseLine(prose.splice(0)), { kind: line, text });
    // The line break takes the place of the punctuation after a command or a list.
    else if (command === undefined) prose.push({ text: prose.length === 0 ? text.replace(/^[;,.] /, '') : text });
    else if (command.form === 'inline') prose.push(piece);
    else lines.push(...proseLine(prose.splice(0)), { kind: 'command', text: command.line });
  }
  return [...lines, ...proseLine(prose)];
}

function proseLine(pieces: readonly Span[]): FixLine[] {
  const text = pieces.map(textOf).join('').trim();
  const spans = pieces.map((each): FixSpan => (each.command ? { command: each.command.line } : each.text));
  return text === '' ? [] : [{ kind: 'text', text, ...(spans.some((each) => typeof each === 'object') && { spans }) }];
}

/**
 * Prints the part of a fix that the screen shows.
 * @param isFromHost whether the finding comes from the member's own files, so that its steps are for that host
 */
export function nextStepOf(
  fix: Fix,
  print: PrintAdvice,
  occasions: readonly Occasion[],
  isFromHost: boolean,
): NextStep {
  const parts = partsOf(fix, [...occasions, 'screen']);
  const [first] = parts;
  const isMarked = typeof first === 'object' && first.kind === 'host';
  const recovery = parts.find(isWayOut);
  return {
    lines: fixLines(sequence(parts.slice(Number(isMarked)).filter((part) => !isWayOut(part))), print),
    ...(recovery && { wayOut: fixLines(recovery.text, print) }),
    isOnHost: isMarked ? !first.isOther : isFromHost && parts.some(isStep),
    isWholeFix: fixText(sequence(parts), print) === fixText(fix, print, occasions),
  };
}
