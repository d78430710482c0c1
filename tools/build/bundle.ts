import { build, type BuildOptions, type OutputFile, type Plugin } from 'esbuild';
import { root, version } from '../project.ts';

/** The inputs of all bundles so far, relative to the repository. */
export const bundledFiles = new Set<string>();

export const FOR_NODE = { platform: 'node', target: 'node20', minify: true } as const;

/** Our launchers and Jest run modules as scripts, in which `require` works and `import()` does not. */
export const AS_SCRIPT = { format: 'cjs', supported: { 'dynamic-import': false } } as const;

export const COMMON_JS = { ...AS_SCRIPT, outExtension: { '.js': '.cjs' } } as const;

/**
 * Runs esbuild with the options that all bundles share.
 * @returns the output if `write` is false
 */
export async function bundle(options: BuildOptions): Promise<OutputFile[]> {
  const { metafile, outputFiles = [] } = await build({
    ...FOR_NODE,
    absWorkingDir: root,
    bundle: true,
    legalComments: 'none',
    define: { __VERSION__: JSON.stringify(version), 'import.meta.filename': '__filename' },
    ...options,
    metafile: true,
  });
  for (const input of Object.keys(metafile.inputs)) bundledFiles.add(input);
  return outputFiles;
}

/** Loads the imports that match `filter` from `path` at run time, instead of bundling them. */
export const external = (filter: RegExp, path: string): Plugin => ({
  name: `external ${path}`,
  setup: (bundler) => bundler.onResolve({ filter }, () => ({ path, external: true })),
});
