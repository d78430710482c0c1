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

/** Bundlers need the plain `require`. Even under Jest, `Module._load` is the real loader of Node.js. */
const loaderOf = (name: string): string => `
try {
  module.exports = require('${name}');
} catch {
  module.exports = require('node:module')._load(require.resolve('${name}'));
}`;

/**
 * Lets a CommonJS bundle load the packages that are only ES modules, which Node.js can require but Jest cannot. The
 * plugin examines every import, so a new dependency needs no entry in a list.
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
