import { quote, TextError } from '../../../base/index.ts';

/**
 * A JSON or YAML document is read as a flat sequence of parts, so that no tree of it has to be built: the start of a
 * map or a list, its members, and its end.
 */
export type Part = Start | Scalar | typeof END;

interface Member {
  /** The name in the enclosing map. It is undefined in a list, and for the document itself. */
  readonly name: string | undefined;
  /** Counted from 1. It is undefined in YAML, whose reader reports the problems of single lines by itself. */
  readonly line?: number;
}

export interface Start extends Member {
  readonly kind: 'map' | 'list';
}

export interface Scalar extends Member {
  readonly kind: 'scalar';
  /** The text as it is written, without quotes and escapes. */
  readonly text: string;
  /** The JSON of a number, a boolean or null; undefined for a string. */
  readonly json: string | undefined;
}

export const END = { kind: 'end' } as const;

export const JSON_NUMBER = String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?`;

/** A problem of the file. Neither its message nor its hint quotes a value, because a value may be a secret. */
export class MappingError extends TextError {
  readonly hint: string | undefined;

  constructor(line: number | undefined, problem: string, hint?: string) {
    super(line === undefined ? problem : `line ${line}: ${problem}`);
    this.hint = hint;
  }
}

export const loneSurrogate = (line: number | undefined): MappingError =>
  new MappingError(line, 'an escape stands for half of a character (a lone surrogate), which UTF-8 cannot store');

export const duplicateKey = (line: number | undefined, name: string): MappingError =>
  new MappingError(line, `the key ${quote(name)} appears twice`);

/** Takes a doubt about a value. The line is a function, because only the first doubt of each kind is shown. */
export type Warn = (doubt: string, line: () => number | undefined) => void;
