// Runs in Stryker's sandbox, and bundles the unit tests of the mutated code into one file for mocha. Stryker's vitest
// runner reloads all modules for each of the thousands of mutants, whereas its mocha runner loads them once.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin, transform } from 'esbuild';
import { matching } from './files.ts';

const SOURCES: string[] = JSON.parse(readFileSync('tools/mutation/stryker.config.json', 'utf8')).mutate;
const TESTS = [
  'test/unit/operations/backup/check/*.test.ts',
  // The simulation of months of backups takes over a minute, which is too long to repeat for each mutant.
  // The test of dry runs needs vi.mock, which mocha lacks.
  'test/unit/operations/{backup,glob,mirror,rollback,export-import,guarded-writer}/!(months|dry-run).test.ts',
  'test/unit/offline/snapshot/{access,bootstrap*,failing-disk,hash-kv,locked-database,membership,restore*,status,verify}.test.ts',
  'test/unit/offline/rescue/decide-*.test.ts',
  'test/unit/cli/connection/contexts/*.test.ts',
  'test/unit/operations/doctor/causes/{endings,restart-loop}.test.ts',
  'test/unit/operations/doctor/histories.test.ts',
  'test/unit/host/etcd-log/*.test.ts',
  'test/unit/storage/wal/*.test.ts',
  'test/unit/server/member/{append-*,disk-log-store,driver,proposals,raft-config,reopen-log,stall-detector,superseded,ticker}.test.ts',
  'test/unit/server/member/{crashes,durability,former-leader,lost-files,restart,slow-disk}.test.ts',
  // Much of the code is tested through its commands. These tests are slower, so they come last.
  'test/unit/cli/commands/edits/*.test.ts',
  'test/unit/cli/commands/doctor-{log-excerpts,log-runs,verdict}.test.ts',
  'test/unit/cli/commands/snapshot/*.test.ts',
  'test/unit/cli/commands/offline/{*backup*,restore*,verify}.test.ts',
  'test/unit/cli/commands/{deleted-objects,export-import,make-mirror-sides,rollback*}.test.ts',
];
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
  ...TESTS.flatMap(matching).map((path) => `await describeFile('${path}', () => import('./${path}'));`),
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
