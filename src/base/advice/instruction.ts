/** An instruction for the user keeps its commands apart from its words, so that a printer never has to search for them. */

export interface CommandPart {
  readonly kind: 'command';
  readonly text: string;
  /**
   * A terminal keeps an `inline` command within its sentence, and gives the other commands lines of their own. In one
   * line of text, only a `bare` command has no backticks.
   */
  readonly form: 'block' | 'inline' | 'bare';
}

export type Instruction = string | { readonly kind: 'sequence'; readonly parts: readonly (string | CommandPart)[] };

export const instruction = (...parts: readonly (Instruction | CommandPart)[]): Instruction => ({
  kind: 'sequence',
  parts: parts.flatMap((part) => (typeof part === 'object' && part.kind === 'sequence' ? part.parts : [part])),
});

/** A command in the middle of a sentence. */
export const inline = (text: string): CommandPart => ({ kind: 'command', text, form: 'inline' });

/** A command that stands alone, or that follows a colon and ends its sentence. */
export const bare = (text: string): CommandPart => ({ kind: 'command', text, form: 'bare' });

export const commandText = ({ text, form }: CommandPart): string => (form === 'bare' ? text : `\`${text}\``);

/**
 * Renders an instruction as text, with a new line for each step.
 * @param form `inline` keeps all commands in their sentences, where a user who pastes whole lines does not run them
 */
export function instructionText(text: Instruction, form?: 'inline'): string {
  const textOf = (part: string | CommandPart): string => {
    if (typeof part === 'string') return part.replace(/^; (?=then )/, '\n');
    return (form ?? part.form) === 'inline' ? commandText(inline(part.text)) : part.text;
  };
  return typeof text === 'string' ? text : text.parts.map(textOf).join('');
}
