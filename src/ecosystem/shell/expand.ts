import type { ParameterExpansionPart, ParsedScript, Word, WordPart } from 'unbash';
import type { Scope } from './scope.ts';
import { refusal, unknown, unknownIn } from './unknown.ts';

/** The maximum length of a pasted text, and of each word after expansion. */
export const MAX_TEXT_LENGTH = 64 * 1024;

/** Separates fields during expansion. A shell's strings cannot contain NUL. */
const SEPARATOR = '\0';
/** Marks a quoted field, which is kept even if it is empty. */
const QUOTED = '\ue002';

/**
 * Expands words as bash does. An expression that needs a running shell or the file system, such as `$(hostname)`, is
 * replaced by a marker for an unknown value.
 */
export class Expander {
  readonly #scope: Scope;
  readonly #onSubstitution: (script: ParsedScript) => void;

  constructor(scope: Scope, onSubstitution: (script: ParsedScript) => void) {
    this.#scope = scope;
    this.#onSubstitution = onSubstitution;
  }

  /** Expands an argument, with word splitting. */
  fields(word: Word): string[] {
    if (word.parts === undefined) return [word.value];
    const fields = this.#join(word.parts, true).split(SEPARATOR);
    return fields.filter((field) => field !== '').map((field) => field.replaceAll(QUOTED, ''));
  }

  /** Expands the value of an assignment or a here-document, without word splitting. */
  text({ parts, value }: Pick<Word, 'parts' | 'value'>): string {
    return parts === undefined ? value : this.#join(parts, false).replaceAll(SEPARATOR, ' ').replaceAll(QUOTED, '');
  }

  #join(parts: readonly WordPart[], splits: boolean): string {
    let text = '';
    for (const part of parts) {
      text += isBracketedHost(text, part) ? part.text : this.#part(part, splits);
      if (text.length > MAX_TEXT_LENGTH) throw refusal('a word of the text expands to more than 64 KiB');
    }
    return text;
  }

  #part(part: WordPart, splits: boolean): string {
    if (part.type === 'Literal') return part.value;
    if (part.type === 'SingleQuoted' || part.type === 'AnsiCQuoted') return QUOTED + part.value;
    if (part.type === 'DoubleQuoted') return QUOTED + this.#join(part.parts, false);
    // An IPv6 address in brackets is parsed as a glob, so keep it as literal text.
    if (part.type === 'Glob' && (!splits || part.text.includes(':')) && !part.text.includes('$')) return part.value;
    if (part.type === 'SimpleExpansion') {
      const name = part.text.slice(1);
      return joined(this.#values(name, undefined), splits) ?? unknown(part.text);
    }
    if (part.type === 'ParameterExpansion') return this.#parameter(part, splits) ?? unknown(part.text);
    if ('script' in part && part.script !== undefined) this.#onSubstitution(part.script);
    return unknown(part.text);
  }

  #values(name: string, index = '@*'.includes(name) ? name : '0'): readonly string[] | undefined {
    const values = this.#scope.get(name);
    if (values === undefined || index === '@') return values;
    if (index === '*') return [values.join(' ')];
    return /^\d+$/.test(index) ? values.slice(Number(index), Number(index) + 1) : [unknown(`\${${name}[${index}]}`)];
  }

  #parameter({ parameter, prefix, index, operation }: ParameterExpansionPart, splits: boolean): string | undefined {
    if (prefix !== undefined) return undefined;
    const values = this.#values(parameter, index?.text);
    const value = joined(values, splits);
    if (operation === undefined) return value;
    if (operation.type !== 'Default' || unknownIn(value ?? '') !== undefined) return undefined;
    const { operator, operand } = operation;
    const isSet = operator.startsWith(':') ? Boolean(value) : Boolean(values?.length);
    if (operator.endsWith('+')) return isSet ? this.#operand(operand, splits) : value;
    if (isSet) return value;
    if (operator.endsWith('?')) return undefined;
    if (operator.endsWith('=')) this.#scope.set(parameter, [this.text(operand)]);
    return this.#operand(operand, splits);
  }

  /**
   * Expands the operand of an expression such as `${name:-operand}`. Returns undefined if the operand has both quoting
   * and white space, because the quoting could change how the result is split into words.
   */
  #operand(operand: Word, splits: boolean): string | undefined {
    const text = this.text(operand);
    return /["'\\]/.test(operand.text) && /\s/.test(text) ? undefined : joined([text], splits);
  }
}

/**
 * Detects a host in brackets, which looks like a glob. Such a glob matches no file, so the shell would leave it
 * unchanged.
 */
const isBracketedHost = (before: string, { type, text }: WordPart): boolean =>
  type === 'Glob' && (before.endsWith('://') ? /^\[[\w.-]+\]$/ : /^\[(\d+\.){3}\d+\]$/).test(text);

function joined(values: readonly string[] | undefined, splits: boolean): string | undefined {
  return splits ? values?.join(' ').replaceAll(/[ \t\n]/g, SEPARATOR) : values?.join(SEPARATOR + QUOTED);
}
