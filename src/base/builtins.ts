/**
 * Node.js modules that are loaded on first use, because loading them takes milliseconds and few commands need them. The
 * callers are synchronous, so they cannot use `import()`. The module names are written as literals, because Bun's
 * compiler removes every module that the source does not name.
 */
export const builtins = {
  get crypto(): typeof import('node:crypto') {
    return process.getBuiltinModule('node:crypto');
  },
  get net(): typeof import('node:net') {
    return process.getBuiltinModule('node:net');
  },
  get tls(): typeof import('node:tls') {
    return process.getBuiltinModule('node:tls');
  },
  get tty(): typeof import('node:tty') {
    return process.getBuiltinModule('node:tty');
  },
  get util(): typeof import('node:util') {
    return process.getBuiltinModule('node:util');
  },
};
