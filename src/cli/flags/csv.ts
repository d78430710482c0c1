import { SPACES } from '../../base/go/space.ts';
import { TextError, utf8Encode } from '../../base/index.ts';

const bareQuote = 'bare " in non-quoted-field';
const strayQuote = 'extraneous or missing " in quoted-field';

/**
 * Parses the first record of a CSV text like Go's encoding/csv. Skips blank lines before the record
 * and ignores the text after it. An empty text has no fields.
 * @throws {TextError} `parse error on line 1, column 2: bare " in non-quoted-field`, or `EOF` if
 * there are only blank lines
 */
export function parseCsvLine(text: string): string[] {
  if (text === '') return [];
  const reader = new RecordReader(text);
  const fields = [reader.field()];
  while (reader.takeComma()) fields.push(reader.field());
  return fields;
}

/** Formats fields as one CSV line like Go's encoding/csv. {@link parseCsvLine} returns the same fields. */
export function formatCsvLine(fields: readonly string[]): string {
  return fields
    .map((field) => (field === '\\.' || needsQuotes.test(field) ? `"${field.replaceAll('"', '""')}"` : field))
    .join(',');
}

/** Matches a field that needs quotes: it has a quote, a comma or a line break, or starts with a space. */
const needsQuotes = new RegExp(`[",\r\n]|^[${SPACES}]`);

class RecordReader {
  readonly #lines: string[];
  /** The unread part of the current line, including its line feed. */
  #line = '';
  #lineNumber = 0;
  #firstLineNumber = 1;
  /** Length of the complete current line in bytes, to compute columns. */
  #lineBytes = 0;

  constructor(text: string) {
    this.#lines = splitLines(text);
    while (this.#line === '' || this.#line === '\n') {
      if (!this.#nextLine()) throw new TextError('EOF');
    }
    this.#firstLineNumber = this.#lineNumber;
  }

  takeComma(): boolean {
    if (!this.#line.startsWith(',')) return false;
    this.#line = this.#line.slice(1);
    return true;
  }

  field(): string {
    return this.#line.startsWith('"') ? this.#quotedField() : this.#plainField();
  }

  #plainField(): string {
    const field = /^[^,\n]*/.exec(this.#line)?.[0] ?? '';
    const at = field.indexOf('"');
    if (at >= 0) throw this.#error(at, bareQuote);
    this.#line = this.#line.slice(field.length);
    return field;
  }

  #quotedField(): string {
    let field = '';
    this.#line = this.#line.slice(1);
    for (;;) {
      const [, inside = '', doubled] = /^([^"]*)("")?/.exec(this.#line) ?? [];
      field += inside;
      this.#line = this.#line.slice(inside.length);
      if (doubled !== undefined) {
        field += '"';
        this.#line = this.#line.slice(2);
      } else if (this.#line !== '') {
        if (!/^"(,|\n?$)/.test(this.#line)) throw this.#error(0, strayQuote);
        this.#line = this.#line.slice(1);
        return field;
      } else if (!this.#nextLine()) {
        throw this.#error(0, strayQuote);
      }
    }
  }

  /** Moves to the next line. At the end of the text, returns false and changes nothing. */
  #nextLine(): boolean {
    const line = this.#lines.shift();
    if (line === undefined) return false;
    this.#line = line;
    this.#lineNumber++;
    this.#lineBytes = utf8Encode(line).length;
    return true;
  }

  /** @param ahead characters between the current position and the error */
  #error(ahead: number, problem: string): TextError {
    const column = this.#lineBytes - utf8Encode(this.#line.slice(ahead)).length + 1;
    const start = this.#firstLineNumber;
    const isLater = start !== this.#lineNumber;
    const where = `parse error on line ${this.#lineNumber}, column ${column}`;
    return new TextError(`${isLater ? `record on line ${start}; ` : ''}${where}: ${problem}`);
  }
}

/**
 * Splits a text into lines with their line feeds. Removes a carriage return before a line feed or
 * at the end of the text.
 */
function splitLines(text: string): string[] {
  return text
    .replace(/\r$/, '')
    .replaceAll('\r\n', '\n')
    .split(/(?<=\n)/);
}
