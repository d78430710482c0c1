/**
 * Every way in which ours differs from Go's etcdctl on purpose. A difference
 * that is not listed fails the suite, and so does a listed one that no longer
 * shows.
 */
import type { Series } from '../../support/servers/binaries.ts';
import type { DeliberateDifference } from './difference.ts';
import { environment } from './environment.ts';
import { failures } from './failures.ts';
import { formats } from './formats.ts';
import { mended } from './mended.ts';
import { besideNewest } from './newest.ts';
import { SAME_AS_33 } from './release-33.ts';
import { progress } from './terminal.ts';

export type { DeliberateDifference } from './difference.ts';

export const differences: readonly DeliberateDifference[] = [
  ...formats,
  ...mended,
  ...failures,
  ...environment,
  ...progress,
  ...besideNewest,
];

/** The differences that are listed for the case of this name beside this peer; there should be one at most. */
export function claimants(name: string, series: Series): readonly DeliberateDifference[] {
  return differences
    .filter(({ id }) => series !== '3.3' || !SAME_AS_33.includes(id))
    .filter(({ cases, peers = [series] }) => peers.includes(series) && cases.some((pattern) => means(pattern, name)));
}

function means(pattern: string | RegExp, name: string): boolean {
  return typeof pattern === 'string' ? pattern === name : pattern.test(name);
}
