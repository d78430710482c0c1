import { expect, it } from 'vitest';
import { depthOf } from '../../support/depth.ts';

it('an unknown TEST_DEPTH is refused', () => {
  expect(() => depthOf({ TEST_DEPTH: 'ful' })).toThrow('TEST_DEPTH is "ful", but must be one of gate, full, soak');
});
