import stringWidth from 'string-width';

/** Returns the width of a text on a terminal. For several lines, returns the width of the widest. */
export function displayWidth(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  if (!text.includes('\n')) return stringWidth(text);
  return text.split('\n').reduce((widest, line) => Math.max(widest, displayWidth(line)), 0);
}
