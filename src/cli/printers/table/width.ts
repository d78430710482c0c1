type StringWidth = typeof import('string-width');

let loaded: StringWidth | undefined;

/** The package takes longer to load than a short command runs. The callers are synchronous, so they cannot use `import()`. */
function loadStringWidth(): StringWidth {
  // The bundlers need this literal call. When the source runs without a build, there is no `require`.
  if (typeof require === 'function') return require('string-width');
  return process.getBuiltinModule('node:module').createRequire(import.meta.filename)('string-width');
}

/**
 * Matches every character except the common narrow characters, which take one column and never join each other:
 * printable ASCII, the letters of Latin, Greek and Cyrillic, and their punctuation.
 */
const notNarrow = /[^ -~\xa0-\xac\xae-\u02ff\u0370-\u0482\u048a-\u052f\u2010-\u2027\u2116]/;

/** Returns the number of common narrow characters at the start of a text. */
export function narrowLength(text: string): number {
  const at = text.search(notNarrow);
  return at < 0 ? text.length : at;
}

/** Returns the width of a text on a terminal. For several lines, returns the width of the widest. */
export function displayWidth(text: string): number {
  if (!notNarrow.test(text)) return text.length;
  if (text.includes('\n')) return text.split('\n').reduce((widest, line) => Math.max(widest, displayWidth(line)), 0);
  // The package is slow, so it gets as little as possible. It needs an escape sequence whole.
  const rest = text.includes('\x1b') ? text : withShortRuns(text);
  return text.length - rest.length + (loaded ??= loadStringWidth()).default(rest);
}

/** Keeps only the two ends of each run of narrow characters, because only they can join their neighbours. */
function withShortRuns(text: string): string {
  let rest = '';
  for (let at = 0; at < text.length; at += Math.max(1, narrowLength(text.slice(at)) - 1)) rest += text.charAt(at);
  return rest;
}
