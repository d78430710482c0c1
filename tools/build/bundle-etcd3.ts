// Puts the package etcd3 into the library, so that nobody has to install it with its dependencies, one of which has an
// install script that npm warns of.
import { copyFileSync, cpSync, existsSync, mkdirSync, realpathSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { BuildOptions, Plugin } from 'esbuild';
import ts from 'typescript';
import { root } from '../project.ts';
import { bundle } from './bundle.ts';

/** Where the bundle is, seen from the library. The package reads `../proto` of its own directory. */
const BUNDLE = './etcd3/lib/index.cjs';

/** Lets the library load etcd3 as tools/build/load-etcd3.cts says. Of its other files the library has copies. */
export const externalEtcd3: Plugin = {
  name: 'external-etcd3',
  setup(bundler) {
    bundler.onResolve({ filter: /^etcd3(\/lib\/connection-pool\.js)?$/ }, ({ path }) => ({ path, namespace: 'etcd3' }));
    bundler.onResolve({ filter: /.*/, namespace: 'etcd3' }, ({ path }) => ({ path, external: true }));
    bundler.onLoad({ filter: /.*/, namespace: 'etcd3' }, ({ path }) => ({
      contents: `module.exports = require('${BUNDLE}')('${path}');`,
    }));
  },
};

/**
 * @param options esbuild's, as for the library
 * @param library its directory
 */
export async function bundleEtcd3(options: BuildOptions, library: string): Promise<void> {
  await bundle({ ...options, entryPoints: ['tools/build/load-etcd3.cts'], outfile: join(library, BUNDLE) });
  cpSync(join(root, 'node_modules/etcd3/proto'), join(library, 'etcd3/proto'), { recursive: true });
  copyDeclarations(join(library, 'types'));
}

/**
 * Copies the declarations of etcd3 and of the packages that they import. TypeScript takes two packages of one name and
 * version for the same, so a program may still pass our clients to functions that expect those of its own etcd3.
 */
function copyDeclarations(types: string): void {
  const modules = realpathSync(join(root, 'node_modules'));
  const entry = join(modules, 'etcd3/lib/index.d.ts');
  const program = ts.createProgram([entry], { module: ts.ModuleKind.NodeNext, types: [] });
  const copy = (path: string): void => {
    const to = join(types, 'node_modules', relative(modules, path));
    mkdirSync(dirname(to), { recursive: true });
    copyFileSync(path, to);
  };
  for (const { fileName } of program.getSourceFiles()) {
    const [, name] = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(fileName) ?? [];
    if (name === undefined || /^(typescript|undici-types|@types\/node)$/.test(name)) continue;
    copy(fileName);
    // Its own package.json, or that of a folder, says what kind of module it is.
    for (let path = dirname(fileName); !/node_modules(\/@[^/]+)?$/.test(path); path = dirname(path)) {
      if (existsSync(join(path, 'package.json'))) copy(join(path, 'package.json'));
    }
  }
}
