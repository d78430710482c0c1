/** A byte-order mark may come first, decoded as Latin-1 or as UTF-8. */
const COMMENT_LINE = /^(?:\xef\xbb\xbf|\ufeff)?[ \t]*(?:#|;|\/\/).*/gm;
const MARKED_BEGIN = /(?:^;|#|\/\/)[ \t]*-----BEGIN /g;

/**
 * Removes each BEGIN mark that is commented out, so that no reader finds its block. If the text has lost its line
 * breaks, the end of a comment is unknown, so only a comment sign right before the mark counts.
 */
export function withoutCommentedBlocks(text: string): string {
  const hasLines = /[\r\n]/.test(text.trim());
  const rest = hasLines ? text.replaceAll(COMMENT_LINE, (line) => line.replaceAll('-----BEGIN ', '')) : text;
  return rest.replaceAll(MARKED_BEGIN, '');
}
