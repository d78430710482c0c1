import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { depthOf } from '../../support/depth.ts';
import { ALONE, GATE, GATE_INCIDENTS, QUICK } from '../../tiers.ts';

// vitest ignores a name that matches nothing, so a file that was renamed would leave its tier unnoticed.
it('every file that a tier lists exists', () => {
  expect([...QUICK, ...GATE, ...ALONE].filter((path) => !existsSync(path))).toEqual([]);
});

it('every incident that the gate lists is in a file of the gate', () => {
  const sources = GATE.filter((path) => path.includes('/incidents/')).map((path) => readFileSync(path, 'utf8'));
  expect(GATE_INCIDENTS.filter((cause) => !sources.some((text) => text.includes(`cause: '${cause}'`)))).toEqual([]);
});

it('an unknown TEST_DEPTH is refused', () => {
  expect(() => depthOf({ TEST_DEPTH: 'ful' })).toThrow('TEST_DEPTH is "ful", but must be one of gate, full, soak');
});
