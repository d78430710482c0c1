/** The values that js-yaml builds with our schema, in which no scalar loses its text. */
import { FAILSAFE_SCHEMA, Type } from 'js-yaml';
import { JSON_NUMBER } from './parts.ts';

/** A scalar without quotes that JSON writes without quotes too: a number, a boolean or null. */
export class Literal {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  get json(): string {
    if (this.text === '~') return 'null';
    return /^[A-Z]/.test(this.text) ? this.text.toLowerCase() : this.text;
  }

  /** js-yaml calls `toString` on a key only if the key has a `Symbol.toStringTag`. */
  get [Symbol.toStringTag](): string {
    return 'Literal';
  }

  toString(): string {
    return this.text;
  }
}

export type YamlMap = Readonly<Record<string, unknown>>;

export const isCollection = (value: unknown): value is YamlMap | unknown[] =>
  typeof value === 'object' && value !== null && !(value instanceof Literal);

export const isMap = (value: unknown): value is YamlMap => isCollection(value) && !Array.isArray(value);

/** The text of a scalar. An omitted scalar is empty. */
export const textOf = (scalar: unknown): string =>
  typeof scalar === 'string' ? scalar : scalar instanceof Literal ? scalar.text : '';

/** Numbers in other forms, such as `0640`, `+1` and `0x1F`, stay strings, because JSON would change their text. */
const LITERAL = new RegExp(`^(?:${JSON_NUMBER}|true|True|TRUE|false|False|FALSE|null|Null|NULL|~)$`);

export const MERGE_TAG = 'tag:yaml.org,2002:merge';

export const schema = FAILSAFE_SCHEMA.extend({
  implicit: [
    new Type(MERGE_TAG, { kind: 'scalar', resolve: (text) => text === '<<' }),
    new Type('tag:etcdctl:literal', {
      kind: 'scalar',
      resolve: (text: string) => LITERAL.test(text),
      construct: (text: string) => new Literal(text),
    }),
  ],
});
