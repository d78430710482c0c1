/**
 * Advice is words and suggested commands. It stays a value until it is printed, because only the printer knows the
 * connection, `sudo` and the width of the terminal. render.ts turns it into text.
 */
import type { ShellCommand, PrintedFlags } from './printed-command.ts';

/** Connection flags that the user is asked to give. Such flags alone would replace a context that is in use. */
interface ConnectionFlags {
  readonly kind: 'flags';
  /** Variables with the same effect stand in parentheses, as in `--cacert=FILE (ETCDCTL_CACERT)`. */
  readonly text: string;
}

/** Two forms of the same advice. The printer decides whether the condition holds. */
interface Choice {
  readonly kind: 'choice';
  readonly condition: 'through-kubectl' | 'at-shell';
  readonly forms: readonly [ifTrue: Advice, ifFalse: Advice];
}

export type AdvicePart = string | ShellCommand | ConnectionFlags | Choice;

export type Advice = AdvicePart | { readonly kind: 'sequence'; readonly parts: readonly AdvicePart[] };

export const adviceParts = (value: Advice): readonly AdvicePart[] =>
  typeof value === 'object' && value.kind === 'sequence' ? value.parts : [value];

/** Advice that has only words is a string. */
export function joinAdvice(values: readonly Advice[], separator = ''): Advice {
  const parts: AdvicePart[] = [];
  for (const part of values.flatMap((value, at) => [at === 0 ? '' : separator, ...adviceParts(value)])) {
    const last = parts.at(-1);
    if (typeof part === 'string' && typeof last === 'string') parts[parts.length - 1] = last + part;
    else if (part !== '') parts.push(part);
  }
  return parts.length > 1 ? { kind: 'sequence', parts } : (parts[0] ?? '');
}

/** The template tag for a sentence that contains commands. */
export const advice = (words: TemplateStringsArray, ...values: readonly (Advice | number | bigint)[]): Advice =>
  joinAdvice(
    words.flatMap((text, at) => {
      const value = values[at] ?? '';
      return [text, typeof value === 'object' ? value : String(value)];
    }),
  );

export const mapAdvice = (value: Advice, replace: (part: AdvicePart) => Advice): Advice =>
  joinAdvice(adviceParts(value).map(replace));

/** Changes the words around the commands. */
export const mapWords = (value: Advice, replace: (words: string) => string): Advice =>
  mapAdvice(value, (part) => (typeof part === 'string' ? replace(part) : part));

/** Puts each step that follows "; then" on a line of its own, so that a command can end the line before it. */
export const stepByStep = (value: Advice): Advice =>
  mapAdvice(value, (part) => {
    if (typeof part === 'string') return part.replace(/^; (?=then )/, '\n');
    return part.kind === 'command' && part.form === 'block' ? { ...part, form: 'bare' } : part;
  });

export const askedFlags = (text: string): Advice => ({ kind: 'flags', text });

/** A kubectl command is known to reach the same cluster only if etcdctl connects through kubectl. */
export const byRoute = (throughKubectl: Advice, direct: Advice): Advice => ({
  kind: 'choice',
  condition: 'through-kubectl',
  forms: [throughKubectl, direct],
});

/** A person at a shell edits the line that they have typed, and needs only the words to change. */
export const correction = (words: string, corrected: ShellCommand): Advice => ({
  kind: 'choice',
  condition: 'at-shell',
  forms: [words, corrected],
});

/** Changes the words and the flags that are asked for, where a command names its connection flags differently. */
export const withOtherFlags = (value: Advice, rename: (words: string) => string): Advice =>
  mapAdvice(value, (part) => {
    if (typeof part === 'string') return rename(part);
    return part.kind === 'flags' ? rename(part.text) : part;
  });

/** Sends the etcdctl commands of advice to a cluster other than the connection's, such as a mirror's destination. */
export const forOtherCluster = (value: Advice, target: PrintedFlags): Advice =>
  mapAdvice(value, (part) => {
    if (typeof part === 'string' || part.kind !== 'command') return part;
    const pieces = part.pieces.map((piece) =>
      typeof piece === 'object' && piece.kind === 'etcdctl' ? { ...piece, target, isDirect: true } : piece,
    );
    return { ...part, pieces };
  });
