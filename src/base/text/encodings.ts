type Encodings = typeof import('@exodus/bytes/encoding-lite.js');

/**
 * Loads the package on first use, because that takes longer than all other work of a short command. The callers are
 * synchronous, so they cannot use `import()`.
 */
export function loadEncodings(): Encodings {
  // The bundlers need this literal call. When the source runs without a build, there is no `require`.
  if (typeof require === 'function') return require('@exodus/bytes/encoding-lite.js');
  return process.getBuiltinModule('node:module').createRequire(import.meta.filename)('@exodus/bytes/encoding-lite.js');
}
