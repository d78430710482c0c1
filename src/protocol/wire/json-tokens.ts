import { quoteJson } from '../../base/go/json.ts';
import { closingQuote } from '../../base/text/closing-quote.ts';
import { TextError } from '../../base/index.ts';

/** The token of a value. For an object or an array, it is only the first character. */
export interface Token {
  readonly kind: 'object' | 'array' | 'text' | 'number' | 'true' | 'false' | 'null';
  readonly at: number;
  /** The token as written. */
  readonly raw: string;
  /** The content of a string. */
  readonly text: string;
}

/** An item takes 3 bytes as `{}`, and far more as a message. */
const MAX_ITEMS = 250_000;

const KINDS: Readonly<Record<string, Token['kind']>> = {
  '{': 'object',
  '[': 'array',
  '"': 'text',
  t: 'true',
  f: 'false',
  n: 'null',
};

/**
 * The tokens of a well-formed JSON value, from text with one character for each byte. Errors have the messages of Go's
 * protojson, with line and column.
 */
export class JsonTokens {
  readonly #source: string;
  #at = 0;
  #items = 0;

  constructor(source: string) {
    this.#source = source;
  }

  /** Returns the next value. For an object or an array, continue with `names` or `hasItem`. */
  value(): Token {
    this.#take(/[\s:,]*/y);
    const at = this.#at;
    const kind = KINDS[this.#source.charAt(at)] ?? 'number';
    if (kind === 'text') {
      const raw = this.#source.slice(at, closingQuote(this.#source, at + 1) + 1);
      this.#at += raw.length;
      return { kind, at, raw: utf8Of(raw), text: this.#textOf(raw, at) };
    }
    return { kind, at, raw: this.#take(kind === 'object' || kind === 'array' ? /./y : /[\w.+-]+/y), text: '' };
  }

  /** Yields the names in the current object. The caller must read each value before it requests the next name. */
  *names(): Generator<Token> {
    while (this.#take(/[\s,]*\}/y) === '') yield this.value();
  }

  /** Whether the current array has another item. */
  hasItem(): boolean {
    if (this.#take(/[\s,]*\]/y) !== '') return false;
    if (++this.#items > MAX_ITEMS) throw new TextError(`the lists of the request have more than ${MAX_ITEMS} items`);
    return true;
  }

  /** Skips a value with its content. */
  skip(): void {
    let depth = 0;
    do {
      if (this.#take(/[\s,:]*[\]}]/y) !== '') {
        depth -= 1;
        continue;
      }
      const { kind } = this.value();
      if (kind === 'object' || kind === 'array') depth += 1;
    } while (depth > 0);
  }

  error(at: number, message: string): TextError {
    return new TextError(`proto: (${this.#place(at)}): ${message}`);
  }

  syntaxError(at: number, message: string): TextError {
    return new TextError(`proto: syntax error (${this.#place(at)}): ${message}`);
  }

  unexpected({ at, raw }: Token): TextError {
    return this.syntaxError(at, `unexpected token ${raw}`);
  }

  #textOf(raw: string, at: number): string {
    if (/^[ !#-[\]-~]*$/.test(raw.slice(1, -1))) return raw.slice(1, -1);
    let text: string;
    try {
      text = new TextDecoder('utf-8', { fatal: true }).decode(Buffer.from(raw, 'latin1'));
    } catch {
      throw this.syntaxError(at, 'invalid UTF-8 in string');
    }
    const value = String(JSON.parse(text));
    // A lone surrogate can only come from an escape sequence.
    const torn = /\p{Surrogate}/u.exec(value)?.[0];
    if (torn === undefined) return value;
    throw this.syntaxError(at, `invalid escape code ${quoteJson(`\\u${torn.charCodeAt(0).toString(16)}`)} in string`);
  }

  #place(at: number): string {
    const before = this.#source.slice(0, at);
    let line = 1;
    for (let end = before.indexOf('\n'); end >= 0; end = before.indexOf('\n', end + 1)) line++;
    return `line ${line}:${utf8Of(before.slice(before.lastIndexOf('\n') + 1)).length + 1}`;
  }

  /** Returns the match of a sticky pattern at the current position, or an empty string. */
  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#source)?.[0] ?? '';
    this.#at += match.length;
    return match;
  }
}

const utf8Of = (bytes: string): string =>
  /^[\0-\x7f]*$/.test(bytes) ? bytes : Buffer.from(bytes, 'latin1').toString();
