// Runs the benchmarks. They are bundled like the product: tsx would add a call for each function that the clients in them
// make, which costs more CPU time than the requests.
import { spawnSync } from 'node:child_process';
import process from 'node:process';
import { build } from 'esbuild';
import { root } from './project.ts';

// As deep as test/bench, so that `../../` from `import.meta.url` is the repository in both.
const outdir = `${root}dist/bench`;

await build({
  absWorkingDir: root,
  entryPoints: ['main', 'mvcc', 'lease'].map((name) => `test/bench/${name}.ts`),
  outdir,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'esm',
  packages: 'external',
  logLevel: 'error',
});
// Node reads these certificates at each start, which takes longer than the start itself. Few machines have the variable.
const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env;
const argv = [`${outdir}/main.mjs`, ...process.argv.slice(2)];
const { status } = spawnSync(process.execPath, argv, { stdio: 'inherit', env });
process.exitCode = status ?? 1;
