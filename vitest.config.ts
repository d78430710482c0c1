// `vitest run --mode TIER` runs a tier. Without a mode, vitest takes every file, so that any file can be run by its path.
import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { depthOf } from './test/support/depth.ts';
import { tierOf, workerOf } from './test/tiers.ts';

const root = import.meta.dirname;

/** These projects share the modules of a worker, because most of their time would go into loading them anew for each file. */
const SHARED_PROJECTS = ['unit', 'unit-timers', 'integration'];
/** These projects have the quick tests, and the gate's files of the same kind. They need no real etcd and no network. */
const LIGHT_PROJECTS = [...SHARED_PROJECTS, 'unit-isolated'];

/** The tier of a file says when it runs. Its project only says how. */
function projectsOf(file: string): string[] {
  if (file.startsWith('test/unit/')) return [workerOf(file) === 'shared' ? 'unit' : `unit-${workerOf(file)}`];
  if (file.startsWith('test/parity/')) return ['parity'];
  // A scenario runs on our server, and beyond the gate's depth also on real etcd.
  if (file.startsWith('test/integration/scenarios/'))
    return depthOf(process.env) === 'gate' ? ['integration'] : ['integration', 'system'];
  return [tierOf(file) === 'quick' ? 'integration' : 'system'];
}

const allFiles = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `test/${name}`);

/** With patterns, the watch mode also finds a new file. A single run has no `exclude`, which would replace the flag. */
const WATCHED: Record<string, { include: string[]; exclude?: string[] }> = {
  unit: { include: ['test/unit/**/*.test.ts'], exclude: ['**/*.{timers,isolated}.*'] },
  'unit-timers': { include: ['test/unit/**/*.timers{,.*}.test.ts'] },
  'unit-isolated': { include: ['test/unit/**/*.isolated{,.*}.test.ts'] },
};

/** In the gate, the parity suites run the standalone executable. They start thousands of commands, and it starts faster. */
const STANDALONE = { ETCDCTL_UNDER_TEST: 'dist/standalone/etcdctl', ETCD_UNDER_TEST: 'dist/standalone/etcd' };

const sourceOf = (module: string): string => join(root, 'src', module, 'index.ts');

const project = (name: string, files: readonly string[]) => ({
  // The mode is part of the cache's key, and all tiers should share the compiled modules.
  mode: 'test',
  // The examples import the package by its name; here that is its source.
  resolve: { alias: { 'etcdctl/client': sourceOf('library'), etcdctl: sourceOf('embed') } },
  test: {
    name,
    include: files.filter((file) => projectsOf(file).includes(name)),
    ...(process.argv.includes('watch') && WATCHED[name]),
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
    env: {
      SCENARIO_SERVERS: name === 'system' ? 'real' : 'own',
      TEST_DEPTH: process.env['TEST_DEPTH'] || (LIGHT_PROJECTS.includes(name) ? 'gate' : 'full'),
      // Each Node.js that uses TLS would read these certificates.
      ...(LIGHT_PROJECTS.includes(name) && { NODE_EXTRA_CA_CERTS: '' }),
      ...(name === 'parity' && depthOf(process.env) === 'gate' && STANDALONE),
    },
  },
});

export default defineConfig(({ mode }) => {
  // The nightly run also repeats the files of the other two tiers, with its own amounts.
  const isOneTier = mode === 'quick' || mode === 'gate';
  const files = isOneTier ? allFiles.filter((file) => tierOf(file) === mode) : allFiles;
  if (isOneTier) process.env['TEST_DEPTH'] ||= 'gate';
  if (mode === 'nightly') process.env['TEST_DEPTH'] ||= 'full';
  // A project without files would still start, and the parity suites would report the missing etcd.
  const names = new Set(files.flatMap(projectsOf));
  return {
    test: {
      projects: [...names].map((name) => project(name, files)),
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
  };
});
