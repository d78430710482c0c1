/** A message for the user stays a value until the reporter writes it. */
import { type Advice, advice, joinAdvice } from './advice.ts';

export interface Message {
  readonly kind: 'cause' | 'warning' | 'hint' | 'note';
  readonly text: Advice;
  /** These messages are printed below the text, and indented. */
  readonly details?: readonly Message[];
}

/** Wherever a message is accepted, advice by itself counts as a note. */
export type Detail = Message | Advice;

export const asMessage = (detail: Detail): Message =>
  typeof detail === 'object' && 'text' in detail && detail.kind !== 'flags' ? detail : { kind: 'note', text: detail };

type Template = Parameters<typeof advice>;

/** Says why something has failed. */
export const cause = (...template: Template): Message => ({ kind: 'cause', text: advice(...template) });

/** A warning without a command, so JSON and the library can use its text as it is. */
export interface Warning extends Message {
  readonly text: string;
}

/** Says that the result may not be what the user expects. A warning ends the silence of `--quiet`. */
export function warning(words: TemplateStringsArray, ...values: readonly (string | number | bigint)[]): Warning;
export function warning(...template: Template): Message;
export function warning(...template: Template): Message {
  return { kind: 'warning', text: advice(...template) };
}

/** Says what the user can do next. */
export const hint = (...template: Template): Message => ({ kind: 'hint', text: advice(...template) });

const PREFIXES = { cause: 'cause: ', warning: 'Warning: ', hint: 'hint: ', note: '' } as const;

/** Returns the first line of a message. It is still advice, so its commands still get their connection. */
export function withPrefix(detail: Detail): Advice {
  const { kind, text } = asMessage(detail);
  return joinAdvice([PREFIXES[kind], text]);
}

export const explained = (headline: Detail, details: readonly Detail[]): Message => ({
  ...asMessage(headline),
  details: details.map(asMessage),
});

export const reworded = ({ kind, text, details = [] }: Message, reword: (text: Advice) => Advice): Message =>
  explained(
    { kind, text: reword(text) },
    details.map((detail) => reworded(detail, reword)),
  );

export const distinctMessages = <Each extends Detail>(values: readonly Each[]): Each[] => [
  ...new Map(values.map((value) => [JSON.stringify(value), value])).values(),
];
