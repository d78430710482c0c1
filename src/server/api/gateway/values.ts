import { attempt, latin1, TextError } from '../../../base/index.ts';
import { END, END_BEFORE, JsonGrammar, type State } from './json-grammar.ts';

/**
 * Maximum length of one request's JSON text. After the request is converted to protobuf, gRPC's message size limit
 * applies as well.
 */
const MAX_TEXT_BYTES = 16 * 1024 * 1024;

/**
 * Yields the JSON values of a body, each as soon as it is complete; a request stream is a sequence of values. Each
 * value is the original text, with one character per byte.
 * @throws TextError if the body is not valid JSON, with the text of Go's encoding/json
 */
export async function* jsonValues(body: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const scanner = new ValueScanner();
  for await (const chunk of body) {
    yield* scanner.push(latin1(chunk));
  }
  yield* scanner.finish();
}

/** Matches the characters in a string that the JSON parser must see: quotes, backslashes and control characters. */
const NO_PLAIN_TEXT = /["\\]|\p{Cc}/gu;

/** Splits a stream of text into JSON values by finding the end of each value. */
class ValueScanner {
  /** The part of the value that earlier chunks had. It is kept apart, because reading a joined string copies it. */
  #before = '';
  #text = '';
  #at = 0;
  #grammar = new JsonGrammar();
  #state: State = this.#grammar.value;

  *push(more: string): Generator<string> {
    [this.#before, this.#text, this.#at] = [this.#before + this.#text, more, 0];
    if (this.#before.length + more.length > MAX_TEXT_BYTES) throw new TextError('http: request body too large');
    while (this.#at < this.#text.length) {
      if (this.#state === this.#grammar.text) this.#skipPlainText();
      this.#state = this.#state(this.#text.charAt(this.#at));
      if (this.#state !== END_BEFORE) this.#at += 1;
      if (this.#state === END || this.#state === END_BEFORE) yield this.#take();
    }
  }

  /** Call this at the end of the body. Only then is a trailing number known to be complete. */
  *finish(): Generator<string> {
    if (/^[ \t\r\n]*$/.test(this.#before + this.#text)) return;
    if (!this.#isNumberOver()) throw new TextError('unexpected EOF');
    yield this.#take();
  }

  #isNumberOver(): boolean {
    return attempt(() => this.#state(' ')) === END_BEFORE;
  }

  /**
   * Inside a JSON string, skips ahead to the next quote, backslash or control character. If the input has none, stops
   * at its last character, so that the parser still has a character to read.
   */
  #skipPlainText(): void {
    NO_PLAIN_TEXT.lastIndex = this.#at;
    const next = NO_PLAIN_TEXT.exec(this.#text)?.index ?? this.#text.length;
    this.#at = Math.min(next, this.#text.length - 1);
  }

  #take(): string {
    const value = (this.#before + this.#text.slice(0, this.#at)).replace(/^[ \t\r\n]+/, '');
    this.#before = '';
    this.#text = this.#text.slice(this.#at);
    this.#at = 0;
    this.#grammar = new JsonGrammar();
    this.#state = this.#grammar.value;
    return value;
  }
}
