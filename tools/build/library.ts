import { root } from '../project.ts';
import { bundleEtcd3, externalEtcd3 } from './bundle-etcd3.ts';
import { bundle, COMMON_JS, external } from './bundle.ts';
import { writeDeclarations } from './declarations.ts';

/** The source of each file in dist/library. `exports` in package.json leads to them through a file in bin/. */
const CLIENTS = { client: 'src/library/index.ts', operations: 'src/library/operations/index.ts' };
const ENTRY_POINTS = { index: 'src/embed/index.ts', ...CLIENTS };

/** Node.js prints the whole source line of an uncaught error, and the names of the functions in its stack. */
const READABLE = { minify: false, minifyWhitespace: true, minifySyntax: true, lineLimit: 120 };

/**
 * For the export condition `module`: a bundler can turn an ES module into either format, but not the `require` calls of
 * CommonJS. The remaining ones load only modules of Node.js, so the path of `createRequire` does not matter.
 */
const FOR_BUNDLERS = {
  format: 'esm',
  outExtension: { '.js': '.mjs' },
  banner: {
    js: "import { createRequire as etcdctlRequire } from 'node:module';\nconst require = etcdctlRequire(process.execPath);",
  },
} as const;

/** Builds the library as CommonJS, which both `import` and `require` can load, on every Node.js version and in Jest. */
export async function buildLibrary(dist: string): Promise<void> {
  const outdir = `${dist}/library`;
  const options = { ...COMMON_JS, ...READABLE, inject: ['tools/build/real-timers.ts'] };
  await bundle({ ...options, outdir, plugins: [externalEtcd3], entryPoints: ENTRY_POINTS });
  await bundle({ ...options, ...FOR_BUNDLERS, outdir, entryPoints: CLIENTS });
  await bundleEtcd3(options, outdir);
  writeDeclarations(
    Object.values(ENTRY_POINTS).map((path) => root + path),
    `${outdir}/types`,
  );
  // The tour uses the built library, as any other program would.
  const plugins = [external(/embed\/index\.ts$/, '../bin/library.js')];
  await bundle({ outdir: dist, plugins, entryPoints: { tour: 'src/tour/main.ts' }, format: 'esm' });
}
