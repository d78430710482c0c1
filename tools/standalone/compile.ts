// Runs in Bun, started by build.ts: compiles all tools into one
// program, and puts it into a copy of a Bun executable.
// Arguments: outfile, target, path of the Bun executable for the target, `machine code` or `bytecode`.
import { dirname, resolve } from 'node:path';
import process from 'node:process';
import { build, type BunPlugin } from 'bun';
import { BUILD_CONSTANTS } from '../build/commit.ts';
import { root } from '../project.ts';

const [outfile = '', target = '', executablePath = '', form] = process.argv.slice(2);
const isBytecode = form === 'bytecode';
const filesInside = target.includes('windows') ? 'B:/~BUN/root' : '/$bunfs/root';

/** Connections use Bun's API. Datagrams, which Node.js cannot send to unix sockets, use the C library. */
const ALIASES = new Map([
  [resolve(root, 'src/protocol/grpc/dialer.ts'), resolve(root, 'src/standalone/dialer.ts')],
  [resolve(root, 'src/server/process/service/send.ts'), resolve(root, 'src/standalone/send.ts')],
]);
if (target.includes('linux')) {
  ALIASES.set(resolve(root, 'src/base/files/flock.ts'), resolve(root, 'src/standalone/flock.ts'));
  ALIASES.set(resolve(root, 'src/base/files/record-lock.ts'), resolve(root, 'src/standalone/record-lock.ts'));
}
if (target.includes('windows'))
  ALIASES.set(resolve(root, 'src/base/files/open-unshared.ts'), resolve(root, 'src/standalone/open-unshared.ts'));

const aliases: BunPlugin = {
  name: 'aliases',
  setup(bundler) {
    bundler.onResolve({ filter: /^\..*\.ts$/ }, ({ path, importer }) => {
      const alias = ALIASES.get(resolve(dirname(importer), path));
      // An alias may import the module that it replaces.
      return alias === undefined || alias === importer ? undefined : { path: alias };
    });
  },
};

/**
 * Makes commander load node:child_process and node:util lazily, because it needs them only for external subcommands and for
 * the help. The package is bundled separately, because Bun lets plugins resolve built-in modules only when the target is Node.js.
 */
async function bundleCommander(): Promise<BunPlugin> {
  const lazy: BunPlugin = {
    name: 'lazy-builtins',
    setup: (bundler) =>
      bundler.onResolve({ filter: /^node:(child_process|util)$/ }, ({ importer, path }) => {
        const name = path === 'node:util' ? 'lazy-util' : 'lazy-child-process';
        const lazyModule = resolve(root, `tools/standalone/${name}.cts`);
        return importer === lazyModule ? undefined : { path: lazyModule };
      }),
  };
  const entrypoints = [`${root}node_modules/commander/index.js`];
  const { outputs } = await build({ root, entrypoints, target: 'node', format: 'esm', plugins: [lazy] });
  const contents = await outputs[0]!.text();
  return {
    name: 'commander',
    setup: (bundler) =>
      bundler.onLoad({ filter: /node_modules.commander.index\.js$/ }, () => ({ contents, loader: 'js' })),
  };
}

const result = await build({
  root,
  entrypoints: [`${root}src/standalone/main.ts`, `${root}src/cli/commands/check/thread.ts`],
  target: 'bun',
  format: 'esm',
  splitting: true,
  // Stack traces need the names. The option `keepNames` would set them at run time, which slows the start.
  minify: { whitespace: true, syntax: true, identifiers: false },
  bytecode: isBytecode,
  define: {
    ...BUILD_CONSTANTS,
    __STANDALONE__: 'true',
    // The path of the second entry point inside the executable.
    __CHECK_THREAD__: JSON.stringify(`${filesInside}/src/cli/commands/check/thread.js`),
  },
  plugins: [aliases, await bundleCommander()],
  compile: {
    outfile,
    target,
    executablePath,
    autoloadDotenv: false,
    autoloadBunfig: false,
    // Bytecode is interpreted until the program enables the JIT (see src/standalone/main.ts). Machine code keeps all
    // bounds checks, even those that the compiler considers redundant, because it handles data from the network.
    ...(isBytecode ? { jitPolicy: 1000 } : { aot: true, aotHarden: ['bounds-checks'] }),
    // Leaves out the parts of Bun that no tool uses. It is experimental, and has only been tried on Linux.
    ...(target.includes('linux') && { trim: { locales: ['en', 'en-US'] } }),
  },
});
// Treat warnings as errors, because they point to code that may fail at run time. The exception is reflect-metadata's
// warning about adding its own symbol, which is harmless.
const problems = result.logs.filter(
  ({ level, message, position }) =>
    level !== 'note' &&
    level !== 'info' &&
    !message.includes('TS100058') && // a regular expression built at run time is only slower
    !(message.includes('TS100014') && position?.file.includes('reflect-metadata')),
);
for (const problem of problems) console.error(problem);
if (!result.success || problems.length > 0) process.exit(1);
