/**
 * The cases that matrix.test.ts runs under node:test, vitest and Jest. They run in a project that has installed the
 * package, so they import neither a runner nor our source.
 */
import assert from 'node:assert/strict';
import { type NodeTestHooks, type TestHooks, useCluster } from 'etcdctl';
import { PATIENT_MS } from './case.ts';
import { ENTRY_POINT_CASES } from './entry-points.ts';
import { OPTION_CASES } from './options.ts';

/** The bundle's first line defines the runner. */
declare const runner: (TestHooks | NodeTestHooks) & {
  describe(title: string, define: () => void): void;
  test(title: string, run: () => Promise<void>): void;
};

for (const [option, cases] of Object.entries(OPTION_CASES)) {
  for (const [title, run] of Object.entries(cases)) runner.test(`the option ${option} ${title}`, run);
}

for (const cases of Object.values(ENTRY_POINT_CASES)) {
  for (const [title, run] of Object.entries(cases)) runner.test(title, run);
}

runner.describe('useCluster', () => {
  const cluster = useCluster({ storage: 'disk', data: { key: 'value' }, startTimeoutMs: PATIENT_MS }, runner);
  for (const turn of ['first', 'second']) {
    runner.test(`useCluster gives the ${turn} test a running member with the initial keys`, async () => {
      assert.deepEqual(await cluster().dump(), { key: 'value' });
      await cluster().clear();
      await cluster().member('m1').stop();
    });
  }
});
