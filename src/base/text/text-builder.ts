import { asBuffer } from '../bytes.ts';
import { Sign } from './signs.ts';

const BUFFER_BYTES = 16 * 1024;
/** From this length on, copying a part costs more than joining it. */
const LONG_PART = 100;

/**
 * Joins the parts of a text. Short parts in ASCII are collected in a buffer, because `+=` allocates an object for each
 * part, which takes most of the time for a Kubernetes object with its hundreds of fields.
 */
export class TextBuilder {
  static #idle: TextBuilder | undefined;
  readonly #bytes = new Uint8Array(BUFFER_BYTES);
  readonly #view = asBuffer(this.#bytes);
  #used = 0;
  /** The text before the bytes in the buffer. */
  #text = '';

  /** Returns the text that `write` adds. */
  static build(write: (builder: TextBuilder) => void): string {
    const builder = TextBuilder.#idle ?? new TextBuilder();
    TextBuilder.#idle = undefined;
    write(builder);
    builder.#flush();
    const text = builder.#text;
    builder.#text = '';
    TextBuilder.#idle = builder;
    return text;
  }

  add(part: string): void {
    const { length } = part;
    const start = this.#used;
    const bytes = this.#bytes;
    if (length >= LONG_PART || start + length > BUFFER_BYTES) return this.#join(part);
    for (let at = 0; at < length; at++) {
      const code = part.charCodeAt(at);
      if (code >= 0x80) return this.#join(part);
      bytes[start + at] = code;
    }
    this.#used = start + length;
  }

  addSign(sign: Sign): void {
    if (this.#used === BUFFER_BYTES) this.#flush();
    this.#bytes[this.#used++] = sign;
  }

  addSpaces(count: number): void {
    const end = this.#used + count;
    if (end > BUFFER_BYTES) return this.#join(' '.repeat(count));
    const bytes = this.#bytes;
    for (let at = this.#used; at < end; at++) bytes[at] = Sign.Space;
    this.#used = end;
  }

  #join(part: string): void {
    this.#flush();
    this.#text += part;
  }

  #flush(): void {
    if (this.#used > 0) this.#text += this.#view.toString('latin1', 0, this.#used);
    this.#used = 0;
  }
}
