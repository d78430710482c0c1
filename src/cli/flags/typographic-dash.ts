/**
 * Web pages and word processors turn `--` into a typographic dash, or put an invisible space before it. A flag that is
 * pasted from there is an argument.
 */
import { printable } from '../../base/index.ts';
import { indexFlags } from './names.ts';
import type { FlagSpecs } from './spec.ts';

/** The look-alikes of a hyphen, for a character class of a regular expression. They are no letters of any alphabet. */
export const DASHES = '\u00ad\u02d7\u2010-\u2015\u2043\u207b\u208b\u2212\u2500\u2796\u2e3a\u2e3b\ufe58\ufe63\uff0d';
/** Spaces and characters without a width, in the same form. */
export const INVISIBLES = '\\s\u180e\u200b-\u200f\u202a-\u202e\u2060-\u2069';

/** A Japanese keyboard types this letter for a hyphen. Before another Japanese letter, it is part of a word. */
const LONG_VOWEL_MARK = '[\u30fc\uff70]+(?=[a-z])';
const LEAD = `(?:[${INVISIBLES}]+[${DASHES}-]|-?[${DASHES}])[${DASHES}-]*|${LONG_VOWEL_MARK}`;
const MISTYPED_FLAG = new RegExp(`^(${LEAD})([^=:\\s]*)`);

export interface MistypedFlag {
  /** The word without its value, which may be a secret. */
  readonly typed: string;
  /** The text after the dashes, which need not be the name of any flag. */
  readonly name: string;
}

/** Returns undefined unless a word begins with a look-alike of a hyphen, or with an invisible space and a hyphen. */
export function mistypedFlag(word: string): MistypedFlag | undefined {
  const [typed, , name = ''] = MISTYPED_FLAG.exec(word) ?? [];
  return typed === undefined ? undefined : { typed, name };
}

/** Returns the key in `specs` of the flag that has this name or shorthand. */
export function flagKeyOf({ name }: MistypedFlag, specs: FlagSpecs): string | undefined {
  const { byName, byShort } = indexFlags(specs);
  return (byName.get(name) ?? byShort.get(name))?.key;
}

export function dashText({ typed, name }: MistypedFlag): string {
  const start = new RegExp(`^[${INVISIBLES}]`).test(typed) ? 'an invisible space' : 'a typographic dash';
  const meant = printable(`${name.length === 1 ? '-' : '--'}${name}`);
  return `${printable(typed)} begins with ${start}, so it is not a flag. If you mean the flag, type it again as ${meant}`;
}

/** Returns a sentence for each of these words that is a mistyped flag of `specs`. Any other word may be a value. */
export const dashTexts = (words: readonly string[], specs: FlagSpecs): string[] =>
  words.flatMap((word) => {
    const flag = mistypedFlag(word);
    return flag && flagKeyOf(flag, specs) ? dashText(flag) : [];
  });
