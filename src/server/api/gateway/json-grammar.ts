import { quoteRune, TextError } from '../../../base/index.ts';

/**
 * A state of the JSON parser. It consumes one character and returns the next state. When a JSON value is complete, it
 * returns `END` or `END_BEFORE`.
 */
export type State = (character: string) => State;

/** Returned by a parser state if the character just read is the last character of the JSON value. */
export const END: State = () => END;
/**
 * Returned by a parser state if the JSON value ended before the character just read. This happens only for a number,
 * whose end is not known until the next character arrives.
 */
export const END_BEFORE: State = () => END_BEFORE;

/** The limit of Go's encoding/json. */
const MAX_DEPTH = 10_000;

const isSpace = (character: string): boolean => /[ \t\r\n]/.test(character);
const isDigit = (character: string): boolean => /\d/.test(character);

/** A JSON parser that takes one character at a time. Its errors have the texts of Go's encoding/json. */
export class JsonGrammar {
  /**
   * The open arrays and objects, outermost first. For an object, the entry says whether the parser is reading a name or
   * a value.
   */
  readonly #open: ('name' | 'member' | 'item')[] = [];

  readonly value: State = (character) => {
    if (isSpace(character)) return this.value;
    if (this.#open.length === MAX_DEPTH && '{['.includes(character)) throw unexpected(character, 'exceeded max depth');
    switch (character) {
      case '{':
        this.#open.push('member');
        return this.#firstName;
      case '[':
        this.#open.push('item');
        return this.#firstItem;
      case '"':
        return this.text;
      case '-':
        return firstDigit('in numeric literal', (digit) => (digit === '0' ? this.#afterInteger : this.#integer));
      case '0':
        return this.#afterInteger;
      case 't':
        return this.#word('true', 1);
      case 'f':
        return this.#word('false', 1);
      case 'n':
        return this.#word('null', 1);
      default:
        if (isDigit(character)) return this.#integer;
        throw unexpected(character, 'looking for beginning of value');
    }
  };

  /** The parser's state while it reads the characters of a JSON string. */
  readonly text: State = (character) => {
    if (character === '"') return this.#over();
    if (character === '\\') return this.#escape;
    if (character < ' ') throw unexpected(character, 'in string literal');
    return this.text;
  };

  readonly #firstItem: State = (character) => {
    if (isSpace(character)) return this.#firstItem;
    return character === ']' ? this.#close() : this.value(character);
  };

  readonly #firstName: State = (character) => {
    if (isSpace(character)) return this.#firstName;
    return character === '}' ? this.#close() : this.#name(character);
  };

  readonly #name: State = (character) => {
    if (isSpace(character)) return this.#name;
    if (character !== '"') throw unexpected(character, 'looking for beginning of object key string');
    this.#open[this.#open.length - 1] = 'name';
    return this.text;
  };

  readonly #escape: State = (character) => {
    if (character === 'u') return this.#hexadecimal(4);
    if (!/["\\/bfnrt]/.test(character)) throw unexpected(character, 'in string escape code');
    return this.text;
  };

  readonly #afterValue: State = (character) => {
    if (isSpace(character)) return this.#afterValue;
    const inside = this.#open.at(-1);
    if (inside === 'name') {
      if (character !== ':') throw unexpected(character, 'after object key');
      this.#open[this.#open.length - 1] = 'member';
      return this.value;
    }
    const [end, next, context] =
      inside === 'member' ? ['}', this.#name, 'after object key:value pair'] : [']', this.value, 'after array element'];
    if (character === ',') return next;
    if (character === end) return this.#close();
    throw unexpected(character, context);
  };

  readonly #integer: State = (character) => (isDigit(character) ? this.#integer : this.#afterInteger(character));

  readonly #afterInteger: State = (character) =>
    character === '.'
      ? firstDigit('after decimal point in numeric literal', () => this.#fraction)
      : this.#afterFraction(character);

  readonly #fraction: State = (character) => (isDigit(character) ? this.#fraction : this.#afterFraction(character));

  readonly #afterFraction: State = (character) =>
    character === 'e' || character === 'E' ? this.#exponent : this.#afterNumber(character);

  readonly #exponent: State = (character) => {
    const digits = firstDigit('in exponent of numeric literal', () => this.#power);
    return character === '+' || character === '-' ? digits : digits(character);
  };

  readonly #power: State = (character) => (isDigit(character) ? this.#power : this.#afterNumber(character));

  #afterNumber(character: string): State {
    return this.#open.length === 0 ? END_BEFORE : this.#afterValue(character);
  }

  #hexadecimal(left: number): State {
    return (character) => {
      if (!/[\da-fA-F]/.test(character)) throw unexpected(character, 'in \\u hexadecimal character escape');
      return left === 1 ? this.text : this.#hexadecimal(left - 1);
    };
  }

  #word(word: string, at: number): State {
    return (character) => {
      const expected = word.charAt(at);
      if (character !== expected) throw unexpected(character, `in literal ${word} (expecting '${expected}')`);
      return at + 1 === word.length ? this.#over() : this.#word(word, at + 1);
    };
  }

  #close(): State {
    this.#open.pop();
    return this.#over();
  }

  #over(): State {
    return this.#open.length === 0 ? END : this.#afterValue;
  }
}

/** Expects a digit, then continues with `next`. */
function firstDigit(context: string, next: (digit: string) => State): State {
  return (character) => {
    if (!isDigit(character)) throw unexpected(character, context);
    return next(character);
  };
}

const unexpected = (character: string, context: string): TextError =>
  new TextError(`invalid character ${character === '"' ? `'"'` : quoteRune(character.charCodeAt(0))} ${context}`);
