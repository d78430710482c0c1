import type { Facts } from '../facts.ts';
import type { Observation } from '../finding.ts';

/** One check. It returns its findings, what it had to skip, and the figures that are good. */
export type Check = (facts: Facts) => Promise<readonly Observation[]>;
