// Runs the benchmarks. They are bundled like the product, so that the measured clients run the same code.
import { spawnSync } from 'node:child_process';
import process from 'node:process';
import { build } from 'esbuild';
import { root } from './project.ts';

// This folder is as deep as test/bench, so that `../../` from `import.meta.url` is the repository root in both.
const outdir = `${root}dist/bench`;

await build({
  absWorkingDir: root,
  entryPoints: ['test/bench/main.ts'],
  outdir,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  platform: 'node',
  target: 'node26',
  format: 'esm',
  packages: 'external',
  logLevel: 'error',
});
// Drop NODE_EXTRA_CA_CERTS, which few machines set. Reading those certificates more than doubles Node's startup time.
const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env;
const argv = [`${outdir}/main.mjs`, ...process.argv.slice(2)];
const { status } = spawnSync(process.execPath, argv, { stdio: 'inherit', env });
process.exitCode = status ?? 1;
