import { join } from 'node:path';
import { build, type BuildOptions, type Metafile, type OutputFile, type Plugin } from 'esbuild';
import { dependencies, root } from '../project.ts';
import { BUILD_CONSTANTS } from './commit.ts';

export const FOR_NODE = { platform: 'node', target: 'node26', minify: true } as const;

/** Keep names and limit line length, because Node.js prints the source line and function names of an uncaught error. */
export const READABLE = { minify: false, minifyWhitespace: true, minifySyntax: true, lineLimit: 120 };

/** A source map for stack traces, which need only positions. The text of the source would make a map four times as large. */
export const POSITIONS_MAP = { sourcemap: true, sourcesContent: false };

/** Our launchers and Jest run modules as scripts, in which `require` works and `import()` does not. */
export const AS_SCRIPT = { format: 'cjs', supported: { 'dynamic-import': false } } as const;

export const COMMON_JS = { format: 'cjs', outExtension: { '.js': '.cjs' } } as const;

export interface Bundle {
  readonly metafile: Metafile;
  /** Empty unless `write` is false. */
  readonly outputFiles: readonly OutputFile[];
}

/** Matches an import that names neither a file nor a module of Node.js. */
export const PACKAGE_IMPORT = /^[\w@][^:]*$/;

/**
 * commander is only an ES module, and imports node:process. Node.js would then open stdin and stdout at every start, which
 * takes time, and makes a pipe non-blocking for all processes that share it.
 */
export const BUNDLED_PACKAGE = 'commander';

/** Unlike esbuild's `packages: 'external'`, this drops the import of a package that only unused code needs. */
const installedPackages: Plugin = {
  name: 'installed-packages',
  setup: (bundler) =>
    bundler.onResolve({ filter: PACKAGE_IMPORT }, ({ path, kind }) => {
      if (kind === 'entry-point' || path === BUNDLED_PACKAGE) return undefined;
      const isListed = Object.keys(dependencies).some((name) => `${path}/`.startsWith(`${name}/`));
      if (!isListed) return { errors: [{ text: `${path} is not in the dependencies of package.json` }] };
      return { path, external: true, sideEffects: path === 'reflect-metadata' };
    }),
};

/** Bundles our own source and commander with esbuild. The other packages are loaded from node_modules when the bundle runs. */
export async function bundle({ plugins = [], ...options }: BuildOptions): Promise<Bundle> {
  const { metafile, outputFiles = [] } = await build({
    ...FOR_NODE,
    absWorkingDir: root,
    bundle: true,
    legalComments: 'none',
    define: { ...BUILD_CONSTANTS, 'import.meta.filename': '__filename' },
    ...options,
    plugins: [...plugins, installedPackages],
    metafile: true,
  });
  return { metafile, outputFiles };
}

/** Loads the imports that match `filter` from `path` at run time, instead of bundling them. */
export const external = (filter: RegExp, path: string): Plugin => ({
  name: `external ${path}`,
  setup: (bundler) => bundler.onResolve({ filter }, () => ({ path, external: true })),
});

/**
 * Replaces the imports that match `filter` with a file from this directory. That file's own imports are not replaced.
 */
export const replace = (filter: RegExp, name: string): Plugin => ({
  name: `replace by ${name}`,
  setup(bundler) {
    const path = join(root, 'tools', 'build', name);
    bundler.onResolve({ filter }, ({ importer }) => (importer === path ? undefined : { path }));
  },
});
