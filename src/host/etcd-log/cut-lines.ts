/** Completes a line that a pager has cut inside one of the rules' phrases. */
import { rules } from './rules.ts';

/** A shorter beginning could belong to a message that no rule knows. */
const MIN_TELLING_LENGTH = 12;
/** Hundreds of etcd's messages begin with these words, so they tell nothing. */
const OPENING = /^(?:[Ff]ailed to |cannot |could not |error )/;
/** What less, systemctl and people put in the place of the rest. */
const CUT_MARK = /\s?(?:>|…|\.\.\.)$/;
const MAX_MARK_LENGTH = ' ...'.length;
/** The parts of a pattern that are not literal text. */
const SYNTAX = /\\[a-zA-Z]|\[[^\]]*\]|\{[\d,]+\}|\(\?(?::|<?[!=])|(?<!\\)[()|^$.*+?]/;

const phrases = Object.values(rules)
  .flatMap(({ pattern }) => pattern.source.split(SYNTAX))
  .map((phrase) => phrase.replaceAll('\\', '').trim())
  .filter((phrase) => phrase.length > MIN_TELLING_LENGTH);
const MAX_PHRASE_LENGTH = Math.max(...phrases.map(({ length }) => length));
const byBeginning = new Map<string, Set<string>>();
/** The last characters of each phrase, for each place at which it can be cut. One look-up rules out most lines. */
const possibleEnds = new Set<string>();
for (const phrase of phrases) {
  const beginning = phrase.slice(0, MIN_TELLING_LENGTH);
  byBeginning.getOrInsert(beginning, new Set()).add(phrase);
  for (let end = MIN_TELLING_LENGTH; end <= phrase.length; end++)
    possibleEnds.add(phrase.slice(end - MIN_TELLING_LENGTH, end));
}

/**
 * Returns the text once for each phrase that can continue it. The result is empty if nothing shows a cut: a mark, an
 * open bracket, or an end in the middle of a word.
 */
export function completionsOf(line: string): string[] {
  const tail = line.slice(-MAX_PHRASE_LENGTH);
  const markLength = CUT_MARK.exec(tail.slice(-MAX_MARK_LENGTH))?.[0].length ?? 0;
  const end = tail.slice(0, tail.length - markLength);
  if (!possibleEnds.has(end.slice(-MIN_TELLING_LENGTH))) return [];
  for (let at = 0; at <= end.length - MIN_TELLING_LENGTH; at++) {
    if (at > 0 && !' "('.includes(end.charAt(at - 1))) continue;
    const candidates = byBeginning.get(end.slice(at, at + MIN_TELLING_LENGTH));
    if (candidates === undefined) continue;
    const begun = end.slice(at);
    const rests = [...candidates].flatMap((phrase) => (phrase.startsWith(begun) ? [phrase.slice(begun.length)] : []));
    if (rests.length === 0 || begun.replace(OPENING, '').length < MIN_TELLING_LENGTH) continue;
    const isCut =
      end !== tail || line.lastIndexOf('(') > line.lastIndexOf(')') || rests.every((rest) => /^\w/.test(rest));
    return isCut ? rests.map((rest) => line.slice(0, line.length - tail.length) + end + rest) : [];
  }
  return [];
}
