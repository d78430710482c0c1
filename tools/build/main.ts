// `npm run build`: bundles the library, the server and the command-line tools into dist/.
import { copyFileSync, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import process from 'node:process';
import { root } from '../project.ts';
import { bundle, BUNDLED_PACKAGE, COMMON_JS } from './bundle.ts';
import { buildCommandLines, buildForDebugging } from './command-lines.ts';
import { BUILD_CONSTANTS } from './commit.ts';
import { nodeStamp } from './stamps.ts';

const stamp = nodeStamp(BUILD_CONSTANTS);
if (stamp.isCurrent()) process.exit(0);

// The files in dist/ may be running, so the directory is replaced only when the new one is complete.
const dist = `${root}dist`;
const partial = `${root}dist.tmp-${process.pid}`;
const previous = `${root}dist.old-${process.pid}`;
mkdirSync(partial);
process.on('exit', () => {
  for (const path of [partial, previous]) rmSync(path, { recursive: true, force: true });
});

// This import loads TypeScript, which takes longer than checking the stamp.
const { buildLibrary } = await import('./library.ts');
await buildLibrary(partial);
await bundle({
  ...COMMON_JS,
  outdir: partial,
  entryPoints: {
    'check-thread': 'src/cli/commands/check/thread.ts', // check perf runs it in threads
    sandbox: 'src/embed/sandbox/index.ts',
    etcd: 'src/server/process/etcd.ts',
  },
});
await buildCommandLines(partial);
await buildForDebugging(partial);
copyFileSync(`${root}node_modules/${BUNDLED_PACKAGE}/LICENSE`, `${partial}/${BUNDLED_PACKAGE}.LICENSE`);

if (existsSync(dist)) renameSync(dist, previous);
renameSync(partial, dist);
// The standalone executables have their own build.
if (existsSync(`${previous}/standalone`)) renameSync(`${previous}/standalone`, `${dist}/standalone`);
stamp.write();
