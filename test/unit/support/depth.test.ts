import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { depthOf } from '../../support/depth.ts';
import { ALONE, FULL_ONLY, GATE, GATE_INCIDENTS, HEAVIEST, isListed, QUICK, requireTiers } from '../../tiers.ts';

// vitest ignores a name that matches nothing, so a file that was renamed would leave its tier unnoticed.
it('every file that a tier lists exists', () => {
  expect([...QUICK, ...GATE, ...HEAVIEST, ...FULL_ONLY, ...ALONE].filter((path) => !existsSync(path))).toEqual([]);
});

it('an integration test without a tier is an error that names the file', () => {
  expect(() => requireTiers(['test/integration/cli/commands/new.test.ts'])).toThrow(
    'no tier for test/integration/cli/commands/new.test.ts. Add each file to QUICK, GATE or FULL_ONLY in test/tiers.ts',
  );
});

it('a heavy file, a file in a quick folder and a file outside test/integration need no entry in a tier', () => {
  const files = ['integration/cli/new.heavy', 'integration/scenarios/new', 'slow/new'];
  expect(() => requireTiers(files.map((name) => `test/${name}.test.ts`))).not.toThrow();
});

it('no file of the quick tests or the gate is also listed for the full run only', () => {
  expect(FULL_ONLY.filter((file) => isListed([...QUICK, ...GATE], file))).toEqual([]);
});

it('every incident that the gate lists is in a file of the gate', () => {
  const sources = GATE.filter((path) => path.includes('/incidents/')).map((path) => readFileSync(path, 'utf8'));
  expect(GATE_INCIDENTS.filter((cause) => !sources.some((text) => text.includes(`cause: '${cause}'`)))).toEqual([]);
});

it('an unknown TEST_DEPTH is refused', () => {
  expect(() => depthOf({ TEST_DEPTH: 'ful' })).toThrow('TEST_DEPTH is "ful", but must be one of gate, full, soak');
});
