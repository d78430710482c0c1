import { expect, it } from 'vitest';
import { byDepth, seeds } from '../../support/depth.ts';
import { runSequence } from '../../support/test-cluster/sequences.ts';

const SEEDS = seeds(byDepth({ full: 10, soak: 200 }));
const STEPS = 12;

it.each(SEEDS.flatMap((seed) => (['virtual', 'system'] as const).map((clock) => ({ clock, seed }))))(
  'each of a random sequence of operations ends beside a busy client ($clock clock, seed $seed)',
  async (spec) => {
    expect(await runSequence({ ...spec, steps: STEPS })).toContain('the final reads');
  },
);

it.each(SEEDS)('a random sequence of operations on a virtual clock repeats from its seed (seed %i)', async (seed) => {
  const spec = { seed, clock: 'virtual', steps: STEPS, isBusy: false } as const;
  expect(await runSequence(spec)).toEqual(await runSequence(spec));
});
