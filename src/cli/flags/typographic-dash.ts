/** Web pages and word processors turn `--` into a typographic dash. A flag that is pasted from there is an argument. */
import { indexFlags, type NamedFlag } from './names.ts';
import type { FlagSpecs } from './spec.ts';

/** The typographic dashes, for a character class of a regular expression. */
export const DASHES = String.raw`\u2010-\u2015\u2212`;

const DASHED_WORD = new RegExp(String.raw`^(-?[${DASHES}][${DASHES}-]?)([a-zA-Z][a-z\d-]*)(?:=|\s*$)`);

export interface DashedFlag {
  /** The key of the flag in its `FlagSpecs`. */
  readonly key: string;
  /** The word without its value, which may be a secret. */
  readonly typed: string;
  /** The flag with hyphens. */
  readonly meant: string;
}

export const looksLikeDashedFlag = (word: string): boolean => DASHED_WORD.test(word);

/** Returns the flag that a word would be if it began with hyphens instead of a typographic dash. */
export function dashedFlag(word: string, specs: FlagSpecs): DashedFlag | undefined {
  const [, dash, name] = DASHED_WORD.exec(word) ?? [];
  if (name === undefined) return undefined;
  const { byName, byShort } = indexFlags(specs);
  const flag: NamedFlag | undefined = byName.get(name) ?? byShort.get(name);
  return flag && { key: flag.key, typed: dash + name, meant: `${name.length === 1 ? '-' : '--'}${name}` };
}

export const dashText = ({ typed, meant }: DashedFlag): string =>
  `${typed} begins with a typographic dash, so it is not a flag. If you mean the flag, type it again as ${meant}`;

/** Returns a sentence for each of these words that is a flag with a typographic dash. */
export const dashTexts = (words: readonly string[], specs: FlagSpecs): string[] =>
  words.flatMap((word) => dashedFlag(word, specs) ?? []).map(dashText);

/**
 * Returns the key and the range end for a suggested command. If the range end is a flag with a typographic dash, the flag's
 * value is left out, because it may be a password. The range then ends slightly earlier, never later. Further arguments,
 * which `get` ignores, are left out for the same reason.
 */
export const suggestedRange = (args: readonly string[]): string[] =>
  args.slice(0, 2).map((word, at) => (at === 1 && looksLikeDashedFlag(word) ? word.replace(/=.*/s, '') : word));
