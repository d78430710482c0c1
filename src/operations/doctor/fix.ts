/** A fix is data until the report is written, so that the trial and the tests do not depend on its wording. */
import type { ControlStep, Edits, EditStep } from '../../node/facts/index.ts';
import type { FixLine } from './report.ts';

/** A shell command. `changes` is set if it changes the data or the membership of the member that the fix is for. */
interface CommandStep {
  readonly kind: 'command';
  readonly text: string;
  readonly changes: 'data' | 'membership' | undefined;
}

/** A change of a member's data or membership that is told in words, or whose command ends the sentence. */
interface ChangeStep {
  readonly kind: 'change';
  readonly text: string;
  readonly changes: 'data' | 'membership';
}

export type Step = ControlStep | EditStep | CommandStep | ChangeStep;

/** The strings are the words around the steps. */
type Part = string | Step;

/** A plain hint is a string. */
export type Fix = string | Step | { readonly kind: 'sequence'; readonly parts: readonly Part[] };

function partsOf(fix: Fix | undefined): readonly Part[] {
  if (typeof fix !== 'object') return fix ? [fix] : [];
  return fix.kind === 'sequence' ? fix.parts : fix.text === '' ? [] : [fix];
}

const sequence = (parts: readonly Part[]): Fix => (parts.length === 0 ? '' : { kind: 'sequence', parts });

/** A template tag for a sentence that contains steps. */
export const phrase = (words: TemplateStringsArray, ...fixes: readonly (Fix | undefined)[]): Fix =>
  sequence(words.flatMap((text, at) => [...partsOf(text), ...partsOf(fixes[at])]));

const joined = (separator: string, fixes: readonly (Fix | undefined)[]): Fix =>
  sequence(
    fixes
      .map(partsOf)
      .flatMap((parts) => (parts.length === 0 ? [] : [separator, ...parts]))
      .slice(1),
  );

export const inTurn = (...fixes: readonly (Fix | undefined)[]): Fix => joined('; then ', fixes);

export const oneOf = (...fixes: readonly Fix[]): Fix => joined('; or ', fixes);

export const command = (text: string, changes?: CommandStep['changes']): Step => ({ kind: 'command', text, changes });

export const change = (text: string, changes: ChangeStep['changes']): Step => ({ kind: 'change', text, changes });

/** Stops etcd on a host whose supervisor is unknown. */
export const stop = (text: string = 'stop etcd'): Step => ({ kind: 'stop', text });

export const stepsOf = (fix: Fix | undefined): Step[] =>
  partsOf(fix).flatMap((part) => (typeof part === 'string' ? [] : part));

export const editsOf = (fix: Fix | undefined): Edits =>
  Object.fromEntries(stepsOf(fix).flatMap((step) => (step.kind === 'edit' ? Object.entries(step.edits) : [])));

const numbered = ({ list = [] }: EditStep): string[] => list.map((text, at) => `(${at + 1}) ${text}`);

function textOf(part: Part): string {
  if (typeof part === 'string') return part;
  if (part.kind === 'edit') return [part.text, ...numbered(part)].join(' ');
  return part.kind === 'command' ? `\`${part.text}\`` : part.text;
}

/** Renders a fix as one line. */
export const fixText = (fix: Fix): string => partsOf(fix).map(textOf).join('');

/** Renders a fix for a terminal, where each command and each edit of a list has a line of its own. */
export function fixLines(fix: Fix): FixLine[] {
  const lines: FixLine[] = [];
  let prose = '';
  const endProse = (...following: readonly FixLine[]): void => {
    // The line break takes the place of the punctuation after a command or a list.
    const text = prose.replace(/^[;,.] /, '').trim();
    lines.push(...(text === '' ? [] : [{ kind: 'text', text } as const]), ...following);
    prose = '';
  };
  for (const part of partsOf(fix)) {
    if (typeof part === 'object' && part.kind === 'command') endProse({ kind: 'command', text: part.text });
    else if (typeof part === 'object' && part.kind === 'edit' && part.list !== undefined) {
      prose += part.text;
      endProse(...numbered(part).map((text) => ({ kind: 'edit', text }) as const));
    } else prose += textOf(part);
  }
  endProse();
  return lines;
}
