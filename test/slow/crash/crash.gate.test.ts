// @also standalone
/**
 * Servers that are killed under load must keep every acknowledged write and agree on the data, and their watchers must
 * miss no event.
 */
import { byDepth, DEPTH, SEED } from '../../support/depth.ts';
import { median } from '../../bench/measure.ts';
import { describe, expect, it } from 'vitest';
import { crashRounds, type Figures } from './rounds.ts';

const rounds = byDepth({ full: 3, soak: 300 });
const isByHand = DEPTH === 'soak';

const summary = ({ recoveryMs, ...counts }: Figures): string =>
  [
    ...Object.entries(counts).map(([name, value]) => `${name} ${value}`),
    `recovery median ${median(recoveryMs).toFixed(0)} ms, most ${Math.max(...recoveryMs).toFixed(0)} ms`,
  ].join(', ');

describe.each([1, 3])('%i process(es), killed under load', (size) => {
  it(
    `members that are killed repeatedly keep every acknowledged write and agree on the data (${rounds} rounds, seed ${SEED})`,
    async () => {
      const { figures, faults } = await crashRounds({
        size,
        rounds,
        seed: SEED,
        add: (round, so) => isByHand && round % 10 === 0 && console.log(`${size}: ${round} rounds: ${summary(so)}`),
      });
      expect(faults).toEqual([]);
      expect(figures.acknowledged).toBeGreaterThan(rounds);
      expect(figures.kills).toBeGreaterThanOrEqual(rounds);
    },
    120_000 + rounds * 30_000,
  );
});
