import stringWidth from 'string-width';

/** Returns the width of a text on a terminal. For several lines, returns the width of the widest. */
export function displayWidth(text: string): number {
  if (!/[^ -~]/.test(text)) return text.length;
  if (!text.includes('\n')) {
    // `stringWidth` is slow. Only the ends of a run of ASCII can join their neighbours, unless it is an escape sequence.
    const rest = text.includes('\x1b') ? text : text.replaceAll(/([ -~])[ -~]+([ -~])/g, '$1$2');
    return text.length - rest.length + stringWidth(rest);
  }
  return text.split('\n').reduce((widest, line) => Math.max(widest, displayWidth(line)), 0);
}
