/**
 * js-yaml builds a whole document in memory, which takes up to 40 times the size of the file. So a large mapping is
 * cut before keys at the left margin and before the items of their lists. Its sections are parsed one after the other.
 */
import { MappingError } from './parts.ts';

export const SECTION_CHARACTERS = 64 * 1024;

/** A section has too many values, so parsing it again with more text cannot help. */
export class SectionSizeError extends MappingError {}

/** A line that begins a key of the document, unless it is within brackets or quotes. */
const KEY_LINE = /(?<=^|\n)[\w/"']/g;
/** A merge key at the left margin gives way to the keys of other sections. */
const TOP_MERGE = /^(?=\S)[^\n:]*<</m;
const DOCUMENT_MARK = /^(?:---|\.\.\.)/m;
const NO_PREAMBLE = /^(?![ \t]*(?:#|$)|---[ \t]*$)/m;

/** A key without a value in its line, any comments, and the indentation of a first item. */
const LIST_START = /((?:[\w/][\w/.-]*|"[\w/. -]*"):(?: +#.*| *)\r?\n)(?: *(?:#.*)?\r?\n){0,100}( *)-\s/y;
/** The first line at the left margin that is no item or comment. */
const LIST_END = /^(?![ #\r\n]|-\s)/gm;

/** A list with dashes that is the value of a key at the left margin. */
interface TopList {
  readonly keyLine: string;
  /** The text that begins an item, with the line break before it. */
  readonly itemMark: string;
  /** The place after the first dash. */
  readonly start: number;
  readonly end: number;
}

interface Section<Parsed> {
  readonly parsed: Parsed;
  /** The first key repeats the key of the previous section, and has further items of its list. */
  readonly beginsInList: boolean;
  /** The section has only one key, whose list continues in the next section. */
  readonly endsInList: boolean;
}

/**
 * Yields the result of `parse` for each section. A text that cannot be cut safely is one section.
 * @param parse gets the text of a section and the number of its first line; throws MappingError
 * @param hasAnchors tells whether later aliases can refer to a section
 */
export function* parseSections<Parsed>(
  text: string,
  parse: (section: string, firstLine: number) => Parsed,
  hasAnchors: (parsed: Parsed) => boolean,
): Generator<Section<Parsed>, undefined> {
  const firstKey = keyLineFrom(text, 0);
  const lastStar = text.lastIndexOf('*');
  let takesRest = !canBeCut(text, firstKey);
  let line = 1;
  let openList: TopList | undefined;
  /** The length of the section that has just failed to parse, or 0. */
  let failedLength = 0;
  for (let start = 0; start < text.length;) {
    const key = Math.max(start, firstKey);
    // Only the first key of a section is certain to be outside of brackets and quotes, so only its list is cut.
    const list = openList ?? listAt(text, key);
    const end = takesRest ? text.length : sectionEnd(text, key, list, failedLength);
    const section = text.slice(start, end);
    let parsed: Parsed;
    try {
      parsed = openList ? parse(openList.keyLine + section, line - 1) : parse(section, line);
    } catch (error) {
      if (!(error instanceof MappingError) || error instanceof SectionSizeError || end === text.length) throw error;
      // The cut may be within brackets or quotes. A real error comes again, at the latest with the rest of the text.
      failedLength = section.length;
      continue;
    }
    if (end <= lastStar && hasAnchors(parsed)) {
      takesRest = true;
      continue;
    }
    const endsInList = list !== undefined && end < list.end;
    yield { parsed, beginsInList: openList !== undefined, endsInList };
    line += section.match(/\r\n?|\n/g)?.length ?? 0;
    openList = endsInList ? list : undefined;
    failedLength = 0;
    start = end;
  }
}

function listAt(text: string, key: number): TopList | undefined {
  LIST_START.lastIndex = key;
  const [, keyLine, indent] = LIST_START.exec(text) ?? [];
  if (keyLine === undefined) return undefined;
  const start = LIST_START.lastIndex - 1;
  LIST_END.lastIndex = start;
  return { keyLine, itemMark: `\n${indent}- `, start, end: LIST_END.exec(text)?.index ?? text.length };
}

/** Returns the place of the item or key that begins the next section. */
function sectionEnd(text: string, start: number, list: TopList | undefined, failedLength: number): number {
  const wanted = start + Math.max(SECTION_CHARACTERS, 2 * failedLength);
  if (list !== undefined && wanted < list.end) {
    const item = text.slice(0, list.end).indexOf(list.itemMark, Math.max(wanted, list.start));
    if (item >= 0) return item + 1;
  }
  if (failedLength > 0) return keyLineFrom(text, wanted);
  // The key that reaches beyond the wanted size begins a section of its own, because its value may be a long list.
  let end = keyLineFrom(text, start + 1);
  while (end < text.length) {
    const next = keyLineFrom(text, end + 1);
    if (next > wanted) break;
    end = next;
  }
  return end;
}

function keyLineFrom(text: string, from: number): number {
  KEY_LINE.lastIndex = from;
  return KEY_LINE.exec(text)?.index ?? text.length;
}

/** Whether the text is one mapping at the left margin, whose keys do not override each other. */
function canBeCut(text: string, firstKey: number): boolean {
  if (NO_PREAMBLE.test(text.slice(0, firstKey)) || TOP_MERGE.test(text)) return false;
  const mark = text.slice(firstKey).search(DOCUMENT_MARK);
  return mark < 0 || keyLineFrom(text, firstKey + mark) === text.length;
}
