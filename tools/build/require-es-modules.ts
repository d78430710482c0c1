import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Plugin } from 'esbuild';
import { PACKAGE_IMPORT } from './bundle.ts';

const NAMESPACE = 'require-es-module';

function packageTypeIn(directory: string): unknown {
  const manifest = join(directory, 'package.json');
  return existsSync(manifest) ? JSON.parse(readFileSync(manifest, 'utf8')).type : packageTypeIn(dirname(directory));
}

function isOnlyEsModule(name: string): boolean {
  const file = createRequire(import.meta.url).resolve(name);
  return file.endsWith('.mjs') || (file.endsWith('.js') && packageTypeIn(dirname(file)) === 'module');
}

/**
 * The polyfill that a package needs while it loads. Our own import of the polyfill changes only the globals of Jest's
 * realm, which a package that Node.js loads does not see.
 */
const POLYFILLS = new Map([['@peculiar/x509', 'reflect-metadata']]);

const loadByNode = (name: string): string => `require('node:module')._load(require.resolve('${name}'))`;

/** Bundlers need the plain `require`. Even under Jest, `Module._load` is the real loader of Node.js. */
function loaderOf(name: string): string {
  const polyfill = POLYFILLS.get(name);
  return `
try {
  module.exports = require('${name}');
} catch {
  ${polyfill === undefined ? '' : loadByNode(polyfill)};
  module.exports = ${loadByNode(name)};
}`;
}

/**
 * Lets a CommonJS bundle load the packages that are only ES modules, which Node.js can require but Jest cannot. The
 * plugin examines every import, so a new dependency needs an entry only if it relies on a polyfill.
 */
export const requireEsModules: Plugin = {
  name: NAMESPACE,
  setup(bundler) {
    bundler.onResolve({ filter: PACKAGE_IMPORT, namespace: 'file' }, ({ path, kind }) =>
      kind !== 'entry-point' && isOnlyEsModule(path) ? { path, namespace: NAMESPACE, sideEffects: false } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: NAMESPACE }, ({ path }) => ({ contents: loaderOf(path) }));
  },
};
