import { join } from 'node:path';
import { root } from '../project.ts';
import { AS_SCRIPT, bundle, COMMON_JS, external, POSITIONS_MAP, READABLE, replace } from './bundle.ts';
import { writeDeclarations } from './declarations.ts';
import { requireEsModules } from './require-es-modules.ts';

/** The source of each file in dist/library. `exports` in package.json leads to them through a file in bin/. */
const CLIENTS = { client: 'src/library/index.ts', operations: 'src/library/operations/index.ts' };
const ENTRY_POINTS = { index: 'src/embed/index.ts', ...CLIENTS };

/**
 * The build for the export condition `module`. A bundler can convert an ES module to either format, but cannot convert
 * `require` calls. This build keeps its names, but has no source map, which keeps the package below its size limit.
 */
const FOR_BUNDLERS = { format: 'esm', outExtension: { '.js': '.mjs' } } as const;

/** Builds the library as CommonJS, which both `import` and `require` can load, on every Node.js version and in Jest. */
export async function buildLibrary(dist: string): Promise<void> {
  const outdir = `${dist}/library`;
  const options = { ...READABLE, outdir, inject: ['./tools/build/real-timers.ts'] };

  await bundle({
    ...options,
    ...COMMON_JS,
    ...AS_SCRIPT,
    ...POSITIONS_MAP,
    plugins: [requireEsModules],
    entryPoints: ENTRY_POINTS,
  });
  const encodings = replace(/^\.\/encodings\.ts$/, 'static-encodings.ts');
  await bundle({ ...options, ...FOR_BUNDLERS, plugins: [encodings], entryPoints: CLIENTS });
  writeDeclarations(
    Object.values(ENTRY_POINTS).map((path) => join(root, path)),
    `${outdir}/types`,
  );
  // The tour uses the built library, as any other program would.
  const plugins = [external(/embed\/index\.ts$/, '../bin/library.js')];
  await bundle({ outdir: dist, plugins, entryPoints: { tour: 'tools/tour/main.ts' }, format: 'esm' });
}
