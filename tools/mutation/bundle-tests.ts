// Runs in Stryker's sandbox, and bundles the unit tests of the mutated code into one file for mocha. Stryker's vitest
// runner reloads all modules for each of the thousands of mutants, whereas its mocha runner loads them once.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin, transform } from 'esbuild';
import { matching } from './files.ts';

const SOURCES: string[] = JSON.parse(readFileSync('tools/mutation/stryker.config.json', 'utf8')).mutate;
const FOLDERS = [
  'test/unit/operations/{backup,backup/check,glob,mirror,rollback,export-import,guarded-writer}',
  'test/unit/host/etcd-log',
  'test/unit/storage/wal',
  'test/unit/cli/{connection/contexts,commands/edits,commands/snapshot}',
];

/** The tests of these folders and the files that ask to join, without the files that ask to be left out. */
function chosenTests(): string[] {
  const inFolders = new Set(FOLDERS.flatMap((folder) => matching(`${folder}/*.test.ts`)));
  const chosen = matching('test/unit/**/*.test.ts').filter((path) => {
    const text = readFileSync(path, 'utf8');
    return inFolders.has(path) ? !/^\/\/ @not mutation: /m.test(text) : /^\/\/ @also mutation$/m.test(text);
  });
  // Much of the code is tested through its commands. These tests are slower, so they come last.
  const isCommand = (path: string): number => Number(path.startsWith('test/unit/cli/commands/'));
  return chosen.toSorted((one, other) => isCommand(one) - isCommand(other));
}

const ADAPTER = resolve('tools/mutation/vitest-on-mocha.ts');

const forMocha: Plugin = {
  name: 'for-mocha',
  setup(bundler) {
    bundler.onResolve({ filter: /^vitest$/ }, ({ path, importer }) =>
      importer === ADAPTER ? { path, external: true } : { path: ADAPTER },
    );
    // Tests find their fixtures beside their own file.
    bundler.onLoad({ filter: /\/test\/.*\.ts$/ }, async ({ path }) => {
      const define = {
        'import.meta.url': JSON.stringify(pathToFileURL(path)),
        'import.meta.dirname': JSON.stringify(resolve(path, '..')),
      };
      return { contents: (await transform(readFileSync(path), { loader: 'ts', define })).code };
    });
  },
};

const entry = [
  `import { describeFile } from 'vitest';`,
  `import './test/support/seed.ts';`,
  // Load all sources before the first test, so that Stryker can identify the code that runs only at load time.
  ...SOURCES.flatMap(matching).map((path) => `import './${path}';`),
  ...chosenTests().map((path) => `await describeFile('${path}', () => import('./${path}'));`),
];

await build({
  stdin: { contents: entry.join('\n'), resolveDir: '.' },
  outfile: 'mutation-tests.mjs',
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node26',
  banner: { js: `const require = (await import('node:module')).createRequire(import.meta.url);` },
  plugins: [forMocha],
});
