import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';

/** One check. It returns nothing if all is well. */
export type Check = (facts: Facts) => Promise<readonly Finding[]>;
