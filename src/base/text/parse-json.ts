import { closingQuote } from './closing-quote.ts';
import { Sign } from './signs.ts';
import { TextError } from './text-error.ts';

/**
 * The values that {@link parseJson} returns: bigint for integers, number for numbers with a fraction or an exponent.
 */
export type JsonValue = null | boolean | number | bigint | string | JsonValue[] | JsonObject;

/** A parsed JSON object. It has no prototype, so its only properties are those in the JSON text. */
export interface JsonObject {
  [name: string]: JsonValue;
}

const MAX_DEPTH = 500;
/** The time to convert an integer can grow with the square of its length. */
const MAX_DIGITS = 10_000;

/** The text may be valid JSON, but it exceeds a limit of this parser. */
export class JsonLimitError extends TextError {}

/**
 * Parses JSON without losing digits of 64-bit integers, which JSON.parse rounds.
 * @throws {TextError} `invalid JSON at offset 3: a value is missing`. An error after the first line gives the line
 * number instead of the offset.
 */
export function parseJson(text: string): JsonValue {
  const parser = new JsonParser(text);
  const value = parser.value(0);
  parser.end();
  return value;
}

function parseNumber(text: string): number | bigint {
  if (text.length > MAX_DIGITS) throw new JsonLimitError(`a number has more than ${MAX_DIGITS} characters`);
  if (!/[.eE]/.test(text)) return BigInt(text);
  if (!Number.isFinite(Number(text))) throw new JsonLimitError('a number is too large for a 64-bit float');
  return Number(text);
}

class JsonParser {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  value(depth: number): JsonValue {
    if (depth > MAX_DEPTH) throw new JsonLimitError(`the value is nested deeper than ${MAX_DEPTH} levels`);
    const first = this.#peek();
    if (first === Sign.Quote) return this.#string('a value is missing');
    if (first === Sign.OpenBrace) return this.#object(depth);
    if (first === Sign.OpenBracket) return this.#array(depth);
    const word = this.#take(/true|false|null/y);
    if (word !== undefined) return word === 'null' ? null : word === 'true';
    const number = this.#take(/-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y);
    if (number !== undefined) return parseNumber(number);
    return this.#string('a value is missing');
  }

  end(): void {
    this.#peek();
    if (this.#at < this.#text.length) throw this.#fault('unexpected text after the value');
  }

  #object(depth: number): JsonObject {
    this.#at++;
    const object: JsonObject = Object.create(null);
    if (this.#takeSign(Sign.CloseBrace)) return object;
    for (;;) {
      this.#peek();
      const name = this.#string('a name is missing');
      if (!this.#takeSign(Sign.Colon)) throw this.#fault('a colon is missing');
      object[name] = this.value(depth + 1);
      if (this.#takeSign(Sign.CloseBrace)) return object;
      if (!this.#takeSign(Sign.Comma)) throw this.#fault('a comma or } is missing');
    }
  }

  #array(depth: number): JsonValue[] {
    this.#at++;
    const items: JsonValue[] = [];
    if (this.#takeSign(Sign.CloseBracket)) return items;
    for (;;) {
      items.push(this.value(depth + 1));
      if (this.#takeSign(Sign.CloseBracket)) return items;
      if (!this.#takeSign(Sign.Comma)) throw this.#fault('a comma or ] is missing');
    }
  }

  #string(ifAbsent: string): string {
    const text = this.#text;
    const start = this.#at;
    if (text.charCodeAt(start) !== Sign.Quote) throw this.#fault(ifAbsent);
    // Most strings are short and have no escapes.
    for (let at = start + 1, code; (code = text.charCodeAt(at)) >= Sign.Space && code !== Sign.Backslash; at++) {
      if (code !== Sign.Quote) continue;
      this.#at = at + 1;
      return text.slice(start + 1, at);
    }
    this.#at = closingQuote(text, start + 1) + 1;
    try {
      return String(JSON.parse(text.slice(start, this.#at)));
    } catch {
      this.#at = start;
      throw this.#fault('the string is not closed or has a bad character');
    }
  }

  /** Skips white space, and returns the code of the next character. */
  #peek(): number {
    const code = this.#text.charCodeAt(this.#at);
    if (code > Sign.Space) return code;
    this.#take(/[ \t\r\n]*/y);
    return this.#text.charCodeAt(this.#at);
  }

  /** Consumes a sign and the white space before it. Consumes nothing if something else follows. */
  #takeSign(sign: Sign): boolean {
    const start = this.#at;
    const isThere = this.#peek() === sign;
    this.#at = isThere ? this.#at + 1 : start;
    return isThere;
  }

  /** Consumes and returns the text that a sticky pattern matches at the current position. */
  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text)?.[0];
    if (match !== undefined) this.#at += match.length;
    return match;
  }

  #fault(problem: string): TextError {
    // The fault is in the line of the next token.
    const gap = Math.max(0, this.#text.slice(this.#at).search(/\S/));
    const line = this.#text.slice(0, this.#at + gap).split('\n').length;
    return new TextError(`invalid JSON ${line > 1 ? `in line ${line}` : `at offset ${this.#at}`}: ${problem}`);
  }
}
