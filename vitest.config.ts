import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { DEPTH } from './test/support/depth.ts';
import { ALONE, GATE, HEAVIEST, isHeavy, isListed, QUICK, requireTiers, SCENARIOS, workerOf } from './test/tiers.ts';

const root = import.meta.dirname;

/** The quick tests share the modules of a worker, because most of their time would go into loading them anew for each file. */
const SHARED_PROJECTS = ['unit', 'unit-timers', 'integration'];
const QUICK_PROJECTS = [...SHARED_PROJECTS, 'unit-isolated', 'integration-isolated'];
const FOLDER_PROJECTS = ['parity', 'slow', 'matrix', 'real-node'];

function quickProjectOf(file: string, folder: string): string {
  const worker = workerOf(file);
  if (worker === 'shared') return folder;
  // Only unit tests can do without real connections, as the files that share fake timers must.
  return folder === 'unit' ? `unit-${worker}` : `${folder}-isolated`;
}

/** test/tiers.ts says when a file runs. Its project only says how. */
function projectsOf(file: string): string[] {
  const [, folder = ''] = file.split('/');
  if (DEPTH === 'gate' && isListed(HEAVIEST, file)) return [];
  if (isListed(QUICK, file) || isHeavy(file))
    return [quickProjectOf(file, folder), ...(file.startsWith(SCENARIOS) && DEPTH !== 'gate' ? ['system'] : [])];
  if (DEPTH === 'gate' && !isListed(GATE, file)) return [];
  if (isListed(ALONE, file)) return ['alone'];
  return [FOLDER_PROJECTS.includes(folder) ? folder : 'system'];
}

const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => ({ path: `test/${name}`, projects: projectsOf(`test/${name}`) }));

requireTiers(files.map(({ path }) => path));

const filesOf = (name: string): string[] =>
  files.filter(({ projects }) => projects.includes(name)).map(({ path }) => path);

/** With patterns, the watch mode also finds a new file. A single run has no `exclude`, which would replace the flag. */
const WATCHED: Record<string, { include: string[]; exclude?: string[] }> = {
  unit: { include: ['test/unit/**/*.test.ts'], exclude: ['**/*.{timers,isolated}.*'] },
  'unit-timers': { include: ['test/unit/**/*.timers{,.heavy}.test.ts'] },
  'unit-isolated': { include: ['test/unit/**/*.isolated{,.heavy}.test.ts'] },
};

/** In the gate, the parity suites run the standalone executable. They start thousands of commands, and it starts faster. */
const STANDALONE = { ETCDCTL_UNDER_TEST: 'dist/standalone/etcdctl', ETCD_UNDER_TEST: 'dist/standalone/etcd' };

const sourceOf = (module: string): string => join(root, 'src', module, 'index.ts');

const project = (name: string) => ({
  // The examples import the package by its name; here that is its source.
  resolve: { alias: { 'etcdctl/client': sourceOf('library'), etcdctl: sourceOf('embed') } },
  test: {
    name,
    include: filesOf(name),
    ...(!process.argv.includes('run') && WATCHED[name]),
    isolate: !SHARED_PROJECTS.includes(name),
    // Only ends what hangs: a busy machine takes many times as long as an idle one.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 30_000, interval: 10 } },
    pool: 'forks' as const,
    // The library warns about the lost locks that its tests cause. A larger young generation saves the long-lived workers time.
    execArgv: ['--disable-warning=EtcdError', ...(SHARED_PROJECTS.includes(name) ? ['--max-semi-space-size=64'] : [])],
    // Keeps compiled modules between runs, by their content: `npx vitest --clearCache` removes them.
    // Only the projects have this cache. vitest's main process crashes when it formats a stack with a cached module.
    fsModuleCache: true,
    globalSetup: name.startsWith('unit') ? [] : ['test/support/build-first.ts'],
    setupFiles: [
      'test/support/environment/each-file.ts',
      ...(name.startsWith('unit') ? [] : ['test/support/budget/each-file.ts']),
      ...(SHARED_PROJECTS.includes(name) ? ['test/support/environment/shared-worker.ts'] : []),
      'test/support/seed.ts',
      'test/support/cpu-time.ts',
    ],
    // The cells of the matrix mostly wait for elections and timeouts.
    ...(name === 'matrix' && { maxConcurrency: 6 }),
    env: {
      SCENARIO_SERVERS: name === 'system' ? 'real' : 'own',
      TEST_DEPTH: process.env['TEST_DEPTH'] || (QUICK_PROJECTS.includes(name) ? 'gate' : 'full'),
      // The quick tests need no network, and reading these certificates triples the time that Node.js takes to start.
      ...(QUICK_PROJECTS.includes(name) && { NODE_EXTRA_CA_CERTS: '' }),
      ...(name === 'parity' && DEPTH === 'gate' && STANDALONE),
    },
  },
});

export default defineConfig({
  test: {
    projects: [...QUICK_PROJECTS, ...FOLDER_PROJECTS, 'system', 'alone'].map(project),
    globalSetup: ['test/support/global-setup.ts'],
    // Most suites wait for servers and children more than they compute. Each worker needs several hundred megabytes.
    maxWorkers: Math.min(availableParallelism() + 1, 6),
    // Mutation testing keeps its report in coverage/ too, and vitest empties its own folder before each run.
    coverage: {
      include: ['src/**/*.ts'],
      exclude: ['**/gen/**'],
      reporter: ['text-summary', 'html'],
      reportsDirectory: 'coverage/quick',
    },
    reporters: ['default'],
  },
});
