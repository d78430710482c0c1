/**
 * js-yaml builds a whole document in memory, which takes up to 40 times the size of the file. So a large mapping is
 * cut before keys at the left margin, and its sections are parsed one after the other.
 */
import { MappingError } from './parts.ts';

export const SECTION_CHARACTERS = 64 * 1024;

/** A section has too many values, so parsing it again with more text cannot help. */
export class SectionSizeError extends MappingError {}

/** A line that begins a key of the document, unless it is within brackets or quotes. */
const KEY_LINE = /(?<=^|\n)[\w/"']/g;
/** An alias and a merge key can refer to another section. */
const REFERENCE = /[\s[{,:]\*|<</;
const DOCUMENT_MARK = /^(?:---|\.\.\.)/m;
const NO_PREAMBLE = /^(?![ \t]*(?:#|$)|---[ \t]*$)/m;

/**
 * Yields the result of `parse` for each section. A text that cannot be cut safely is one section.
 * @param parse gets the text of a section and the number of its first line; throws MappingError
 */
export function* parseSections<Section>(
  text: string,
  parse: (section: string, firstLine: number) => Section,
): Generator<Section, undefined> {
  const firstKey = keyLineFrom(text, 0);
  let characters = canBeCut(text, firstKey) ? firstKey + SECTION_CHARACTERS : text.length;
  let line = 1;
  for (let start = 0; start < text.length;) {
    const end = keyLineFrom(text, start + characters);
    const section = text.slice(start, end);
    let parsed: Section;
    try {
      parsed = parse(section, line);
    } catch (error) {
      if (!(error instanceof MappingError) || error instanceof SectionSizeError || end === text.length) throw error;
      // The cut may be within brackets or quotes. A real error comes again, at the latest with the rest of the text.
      characters = 2 * section.length;
      continue;
    }
    yield parsed;
    line += section.match(/\r\n?|\n/g)?.length ?? 0;
    characters = SECTION_CHARACTERS;
    start = end;
  }
}

function keyLineFrom(text: string, from: number): number {
  KEY_LINE.lastIndex = from;
  return KEY_LINE.exec(text)?.index ?? text.length;
}

/** Whether the text is one mapping at the left margin, whose keys do not depend on each other. */
function canBeCut(text: string, firstKey: number): boolean {
  if (NO_PREAMBLE.test(text.slice(0, firstKey)) || REFERENCE.test(text)) return false;
  const mark = text.slice(firstKey).search(DOCUMENT_MARK);
  return mark < 0 || keyLineFrom(text, firstKey + mark) === text.length;
}
