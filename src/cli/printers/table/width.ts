type StringWidth = typeof import('string-width');

let loaded: StringWidth | undefined;

/** The package takes longer to load than a short command runs. The callers are synchronous, so they cannot use `import()`. */
function loadStringWidth(): StringWidth {
  // The bundlers need this literal call. When the source runs without a build, there is no `require`.
  if (typeof require === 'function') return require('string-width');
  return process.getBuiltinModule('node:module').createRequire(import.meta.filename)('string-width');
}

/** Returns the width of a text on a terminal. For several lines, returns the width of the widest. */
export function displayWidth(text: string): number {
  if (!/[^ -~]/.test(text)) return text.length;
  if (!text.includes('\n')) {
    // The package is slow. Only the ends of a run of ASCII can join their neighbours, unless it is an escape sequence.
    const rest = text.includes('\x1b') ? text : text.replaceAll(/([ -~])[ -~]+([ -~])/g, '$1$2');
    return text.length - rest.length + (loaded ??= loadStringWidth()).default(rest);
  }
  return text.split('\n').reduce((widest, line) => Math.max(widest, displayWidth(line)), 0);
}
