import { globSync } from 'node:fs';
import { expect, it } from 'vitest';
import { tierOf, workerOf } from '../../tiers.ts';

it.each([
  ['test/unit/a.test.ts', 'quick', 'shared'],
  ['test/unit/gate.test.ts', 'quick', 'shared'],
  ['test/unit/a.timers.test.ts', 'quick', 'timers'],
  ['test/unit/a.isolated.gate.test.ts', 'gate', 'isolated'],
  ['test/unit/a.timers.nightly.test.ts', 'nightly', 'timers'],
  ['test/integration/a.quick.test.ts', 'quick', 'shared'],
  ['test/parity/a.gate.test.ts', 'gate', 'shared'],
  ['test/integration/a.test.ts', 'nightly', 'shared'],
])('%s has the tier %s and the worker %s', (file, tier, worker) => {
  expect([tierOf(file), workerOf(file)]).toEqual([tier, worker]);
});

// A misspelt or misplaced tier would move a file to another tier unnoticed.
it('the name of each test file has only known marks, with the tier last', () => {
  const known = /\/[\w-]+(\.\d[\w-]*)?(\.property)?(\.timers|\.isolated)?(\.quick|\.gate|\.nightly)?\.test\.ts$/;
  expect(globSync('test/**/*.test.ts').filter((file) => !known.test(file))).toEqual([]);
});
