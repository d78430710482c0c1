/**
 * Reads a JSON object, and keeps the text of its numbers and the order of its members. It also accepts what people add
 * by hand where that has only one meaning: comments, trailing commas, single quotes and words without quotes.
 */
import { closingQuote } from '../../../base/text/closing-quote.ts';
import { duplicateKey, END, JSON_NUMBER, MappingError, type Part, type Warn } from './parts.ts';

const LITERAL = new RegExp(String.raw`(?:${JSON_NUMBER}|[Tt]rue|[Ff]alse|null)(?=[\s,\]}"]|/[/*]|$)`, 'y');
const COMMENT = /(?:\/\/|(?<!\S)#)[^\r\n]*|\/\*[^]*?\*\//y;
/** A key with a colon in it needs a space before its value, as in YAML. */
const BARE_KEY = /[\p{L}\p{N}_$./@:-]+(?=:\s)|[\p{L}\p{N}_$./@-]+(?=\s*:)/uy;
/** A word that ends with a colon is no value, because YAML reads that word as a key. */
const BARE_VALUE =
  /(?<=:\s+)[\p{L}\p{N}_./][\p{L}\p{N}_./@:+-]*(?<!:)(?=[\s,}])|(?<!:)\p{L}[\p{L}\p{N}_.-]*(?=[\s,\]])/uy;
/** Such a word is a damaged literal or another language's literal, and is not meant as text. */
const NEAR_LITERAL = /^(?:tru?|fals?|nul?|none|nan|undefined)$|^(?:true|false|null)|(?:true|false|null)$/i;
/** A backslash is an escape in JavaScript and an ordinary character in YAML, so it has two meanings. */
const SINGLE_QUOTED = /'[^'\\\r\n]*'/y;
// oxlint-disable-next-line no-control-regex -- JSON forbids these characters in a string
const NEEDS_PARSING = /[\\\0-\x1f]/;
/** Programs that write YAML may end even a document in JSON's syntax with one of these marks. */
const FINAL_MARK = /(?<=[\r\n])(?:---|\.\.\.)/y;

/** An object with the names that it has so far, or an array. */
type Open = Set<string> | 'array';

/** @throws MappingError */
export function* jsonParts(text: string, onWarning: Warn): Generator<Part, undefined> {
  const scanner = new Scanner(text, onWarning);
  if (!scanner.take('{')) throw scanner.unexpected('"{"');
  yield { kind: 'map', name: undefined };
  const enclosing: Open[] = [new Set()];
  let isFirst = true;
  for (let open = enclosing.at(-1); open !== undefined; open = enclosing.at(-1)) {
    if (!scanner.hasMember(open === 'array' ? ']' : '}', isFirst)) {
      enclosing.pop();
      isFirst = false;
      yield END;
      continue;
    }
    const part = scanner.value(open === 'array' ? undefined : scanner.name(open));
    isFirst = part.kind !== 'scalar';
    if (isFirst) enclosing.push(part.kind === 'map' ? new Set() : 'array');
    yield part;
  }
  scanner.end();
}

class Scanner {
  readonly #text: string;
  readonly #onWarning: Warn;
  #at = 0;
  #line = 1;

  constructor(text: string, onWarning: Warn) {
    this.#onWarning = onWarning;
    this.#text = text;
  }

  /** Consumes a character if it comes next. */
  take(character: string): boolean {
    if (this.#next() !== character) return false;
    this.#at++;
    return true;
  }

  /** Consumes the comma before the next member, or the closing bracket. */
  hasMember(bracket: string, isFirst: boolean): boolean {
    if (this.take(bracket)) return false;
    if (isFirst) return true;
    if (!this.take(',')) throw this.unexpected(`a comma or "${bracket}"`);
    return !this.take(bracket);
  }

  /** Consumes a name and its colon, and adds the name to those of its object. */
  name(names: Set<string>): string {
    const name = this.#quoted() ?? this.#match(BARE_KEY);
    if (name === undefined) throw this.unexpected('a key in double quotes');
    if (names.has(name)) throw duplicateKey(this.#line, name);
    names.add(name);
    if (!this.take(':')) throw this.unexpected('a colon');
    return name;
  }

  /** Consumes a scalar, or the opening bracket of an object or an array. */
  value(name: string | undefined): Exclude<Part, typeof END> {
    const quoted = this.#quoted();
    const line = this.#line;
    if (quoted !== undefined) return { kind: 'scalar', name, line, text: quoted, json: undefined };
    if (this.take('{')) return { kind: 'map', name, line };
    if (this.take('[')) return { kind: 'list', name, line };
    const text = this.#match(LITERAL);
    if (text !== undefined)
      return { kind: 'scalar', name, line, text, json: /^[TF]/.test(text) ? text.toLowerCase() : text };
    const word = this.#match(BARE_VALUE);
    if (word === undefined || NEAR_LITERAL.test(word))
      throw this.unexpected('a string in double quotes, a number, true, false or null');
    this.#onWarning('a value without quotes is stored as text', () => line);
    return { kind: 'scalar', name, line, text: word, json: undefined };
  }

  end(): void {
    if (this.#next() === '{') {
      throw new MappingError(this.#line, 'a second object follows the first', 'merge the objects, as jq -s add does');
    }
    this.#match(FINAL_MARK);
    if (this.#next() !== undefined) throw this.unexpected('the end of the file');
  }

  unexpected(expected: string): MappingError {
    const rest = this.#text.slice(this.#at, this.#at + 2);
    if (rest === '') return new MappingError(this.#line, 'unexpected end of the file');
    if (rest === '/*') return new MappingError(this.#line, 'a comment is not closed');
    return new MappingError(this.#line, `expected ${expected}`);
  }

  /** Consumes a string if it comes next. */
  #quoted(): string | undefined {
    const quote = this.#next();
    if (quote === '"') return this.#string();
    return quote === "'" ? this.#match(SINGLE_QUOTED)?.slice(1, -1) : undefined;
  }

  #string(): string {
    const start = this.#at;
    const end = closingQuote(this.#text, start + 1);
    if (end < 0) throw new MappingError(this.#line, 'unexpected end of the file in a string');
    this.#at = end + 1;
    const content = this.#text.slice(start + 1, end);
    if (!NEEDS_PARSING.test(content)) return content;
    try {
      return String(JSON.parse(this.#text.slice(start, this.#at).replaceAll(/(?<!\\)\t/g, '\\t')));
    } catch {
      const problem = /[\r\n]/.test(content)
        ? 'a string is not closed in its line'
        : 'a string has an invalid escape or a control character';
      throw new MappingError(this.#line, problem);
    }
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text)?.[0];
    this.#at += match?.length ?? 0;
    return match;
  }

  /** Skips white space and comments, and returns the character after them. */
  #next(): string | undefined {
    for (;;) {
      const character = this.#afterSpace();
      const comment = character === '/' || character === '#' ? this.#match(COMMENT) : undefined;
      if (comment === undefined) return character;
      this.#line += comment.match(/\r\n?|\n/g)?.length ?? 0;
    }
  }

  #afterSpace(): string | undefined {
    for (; ; this.#at++) {
      const character = this.#text[this.#at];
      if (character === '\n' || (character === '\r' && this.#text[this.#at + 1] !== '\n')) this.#line++;
      else if (character !== ' ' && character !== '\t' && character !== '\r') return character;
    }
  }
}
