import { readdirSync, readFileSync } from 'node:fs';
import { defineConfig } from 'vitest/config';
import { GATE } from './test/gate.ts';
import { DEPTH } from './test/support/depth.ts';

/** A folder of test/ is a project, so a new test file belongs to one by its place: see docs/internals/testing.md. */
const OTHERS = ['unit', 'parity', 'slow', 'matrix', 'real-node'];

/** The files of a long project at the depth of this run. */
const atDepth = (folder: string): string[] =>
  DEPTH === 'gate' ? GATE.filter((path) => path.startsWith(`${folder}/`)) : [`${folder}/**/*.test.ts`];

/** Unit tests share the modules of a worker: most of their time would go into loading them anew for each file. */
const SHARES_MODULES = ['unit'];

/**
 * Except those that use or measure what belongs to the whole process. A timer or socket of an earlier file may still be
 * active, and would start fake timers or change the figures. `simulated-cluster`, `run-defrag` and `run-doctor` fake timers.
 */
const NEEDS_OWN_PROCESS =
  /useFakeTimers|stubGlobal|spyOn\((Math|performance)|memoryUsage|getActiveResourcesInfo|\/(simulated-cluster|run-defrag|run-doctor)\.ts/;

const isolatedUnits = readdirSync(new URL('test/unit', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => `test/unit/${name}`)
  .filter((path) => NEEDS_OWN_PROCESS.test(readFileSync(new URL(path, import.meta.url), 'utf8')));

/** The files in these folders need the machine for themselves. */
const ALONE = [
  // A plain `doctor` judges the speed of the disk and the members.
  'test/integration/operations/doctor/healthy',
  // Leases have to outlast the restarts of members, which take many times as long on a busy machine.
  'test/integration/client/streams',
];

/** They run twice: on our server in `integration`, and on real etcd in `system`. */
const SCENARIOS = 'test/integration/scenarios/*.test.ts';

/** The other integration tests of `npm test`: they take seconds, and need nothing but the Node build. */
const QUICK = [
  'test/integration/server/embed/*.test.ts',
  'test/integration/cli/contexts/clusters.test.ts',
  'test/integration/package/examples/{node-test,test-clusters,use-cluster,vitest}.test.ts',
  'test/integration/server/process/{http,manifest,probes,slow-requests}.test.ts',
  'test/integration/package/code-cache.test.ts',
  'test/integration/cli/twins.test.ts',
  'test/integration/cli/commands/command-timeout.test.ts',
  'test/integration/offline/files/recorded.test.ts',
];

/** In the gate, the parity suites run the standalone executable. They start thousands of commands, and it starts faster. */
const STANDALONE = { ETCDCTL_UNDER_TEST: 'dist/standalone/etcdctl', ETCD_UNDER_TEST: 'dist/standalone/etcd' };

const sourceOf = (module: string): string => new URL(`src/${module}/index.ts`, import.meta.url).pathname;

const project = (name: string, include: string[], exclude: string[] = []) => ({
  // The examples import the package by its name; here that is its source.
  resolve: { alias: { 'etcdctl/client': sourceOf('library'), etcdctl: sourceOf('embed') } },
  test: {
    name,
    include,
    exclude,
    // Only ends what hangs: a busy machine takes many times as long as an idle one.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    expect: { poll: { timeout: 30_000, interval: 10 } },
    pool: 'forks' as const,
    setupFiles: ['test/support/seed.ts', 'test/support/cpu-time.ts', 'test/support/host-setting.ts'],
    // The cells of the matrix mostly wait for elections and timeouts.
    ...(name === 'matrix' && { maxConcurrency: 6 }),
    // A node with Kubernetes keeps two cores busy, so these files run one after the other.
    ...((name === 'real-node' || name === 'alone') && { fileParallelism: false }),
    env: {
      SCENARIO_SERVERS: name === 'system' ? 'real' : 'own',
      ...(name === 'parity' && DEPTH === 'gate' && STANDALONE),
    },
    isolate: !SHARES_MODULES.includes(name),
  },
});

export default defineConfig({
  test: {
    projects: [
      project('unit', ['test/unit/**/*.test.ts'], isolatedUnits),
      ...['parity', 'slow', 'matrix', 'real-node'].map((name) => project(name, atDepth(`test/${name}`))),
      project('unit-isolated', isolatedUnits),
      project('integration', [SCENARIOS, ...QUICK]),
      project('alone', ALONE.flatMap(atDepth)),
      // And whatever lies outside of these folders: no test is left out.
      project('system', atDepth('test'), [
        ...OTHERS.map((name) => `test/${name}/**`),
        ...ALONE.map((folder) => `${folder}/**`),
        ...QUICK,
      ]),
    ],
    globalSetup: ['test/support/global-setup.ts'],
    // Most suites wait for servers and children more than they compute.
    maxWorkers: 3,
    // Mutation testing keeps its report in coverage/ too, and vitest empties its own folder before each run.
    coverage: {
      include: ['src/**/*.ts'],
      exclude: ['**/gen/**'],
      reporter: ['text-summary', 'html'],
      reportsDirectory: 'coverage/unit',
    },
    reporters: ['default'],
    // Keeps compiled modules between runs, by their content: `npx vitest --clearCache` removes them.
    experimental: { fsModuleCache: true },
  },
});
