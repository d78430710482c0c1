/** A byte-order mark may come first, decoded as Latin-1 or as UTF-8. `cat` leaves an END mark before a BEGIN mark. */
const HARMLESS = String.raw`\xef\xbb\xbf|\ufeff|-----END [A-Z\d ]+-----`;
const NOT_AT_LINE_START = new RegExp(`-----BEGIN (?<!^(?:${HARMLESS})?-----BEGIN )`, 'gm');
const NOT_AFTER_INDENTATION = new RegExp(String.raw`-----BEGIN (?<!^(?:${HARMLESS})?[ \t]*-----BEGIN )`, 'gm');
const AFTER_COMMENT_SIGN = /(?:^;|#|\/\/)[ \t]*-----BEGIN /g;

/**
 * Removes each BEGIN mark that does not begin a line, as in a comment, so that no reader finds its block. Go does not
 * find such a block either. Indented marks count only in a text without another block, as when it was copied from YAML.
 * If the text has lost its line breaks, only a comment sign right before the mark hides a block.
 */
export function withoutCommentedBlocks(text: string): string {
  if (!/[\r\n]/.test(text.trim())) return text.replaceAll(AFTER_COMMENT_SIGN, ' ');
  const asInGo = text.replaceAll(NOT_AT_LINE_START, '#');
  return asInGo.includes('-----BEGIN ') ? asInGo : text.replaceAll(NOT_AFTER_INDENTATION, '#');
}
