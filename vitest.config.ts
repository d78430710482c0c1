import { defineConfig } from 'vitest/config';

/** A folder of test/ is a project, so a new test file belongs to one by its place: see docs/internals/testing.md. */
const OTHERS = ['unit', 'parity', 'slow', 'matrix'];

/** Unit tests share the modules of a worker: most of their time would go into loading them anew for each file. */
const SHARES_MODULES = ['unit'];

const sourceOf = (module: string): string => new URL(`src/${module}/index.ts`, import.meta.url).pathname;

const project = (name: string, include: string, exclude: string[] = []) => ({
  // The examples import the package by its name; here that is its source.
  resolve: { alias: { 'etcdctl/client': sourceOf('library'), etcdctl: sourceOf('embed') } },
  test: {
    name,
    include: [include],
    exclude,
    // Only ends what hangs: a busy machine takes many times as long as an idle one.
    testTimeout: 60_000,
    hookTimeout: 60_000,
    pool: 'forks' as const,
    // The cells of the matrix mostly wait for elections and timeouts.
    ...(name === 'matrix' && { maxConcurrency: 6 }),
    isolate: !SHARES_MODULES.includes(name),
  },
});

export default defineConfig({
  test: {
    projects: [
      ...OTHERS.map((name) => project(name, `test/${name}/**/*.test.ts`)),
      // And whatever lies outside of these folders: no test is left out.
      project(
        'integration',
        'test/**/*.test.ts',
        OTHERS.map((name) => `test/${name}/**`),
      ),
    ],
    globalSetup: ['test/support/global-setup.ts'],
    // Most suites wait for servers and children more than they compute.
    maxWorkers: 3,
    reporters: ['default'],
    // Keeps compiled modules between runs, by their content: `npx vitest --clearCache` removes them.
    experimental: { fsModuleCache: true },
  },
});
