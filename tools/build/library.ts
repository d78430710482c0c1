import { root } from '../project.ts';
import { bundleEtcd3, externalEtcd3 } from './bundle-etcd3.ts';
import { bundle, COMMON_JS, external } from './bundle.ts';
import { writeDeclarations } from './declarations.ts';

/** The source of each file in dist/library. `exports` in package.json leads to them through a file in bin/. */
const ENTRY_POINTS = {
  index: 'src/embed/index.ts',
  client: 'src/library/index.ts',
};

/** Builds the library as CommonJS, which both `import` and `require` can load, on every Node.js version and in Jest. */
export async function buildLibrary(dist: string): Promise<void> {
  const outdir = `${dist}/library`;
  const options = { ...COMMON_JS, inject: ['tools/build/real-timers.ts'] };
  await bundle({ ...options, outdir, plugins: [externalEtcd3], entryPoints: ENTRY_POINTS });
  await bundleEtcd3(options, outdir);
  writeDeclarations(
    Object.values(ENTRY_POINTS).map((path) => root + path),
    `${outdir}/types`,
  );
  // The tour uses the built library, as any other program would.
  const plugins = [external(/embed\/index\.ts$/, '../bin/library.js')];
  await bundle({ outdir: dist, plugins, entryPoints: { tour: 'src/tour/main.ts' }, format: 'esm' });
}
