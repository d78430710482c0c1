/** Compares the normalised results of both tools for one case, and lists the aspects that differ. */
import type { Series } from '../../support/servers/binaries.ts';
import type { Case, Expected, Since } from './case.ts';
import { withoutExplanations } from './messages.ts';
import { versionDifference } from './versions.ts';
import type { Aspect, View } from './view.ts';

export interface Mismatch {
  readonly aspect: Aspect;
  readonly theirs: unknown;
  readonly ours: unknown;
}

const ASPECTS: readonly Aspect[] = ['exitCode', 'stdout', 'messages', 'after'];

/** The aspects in which the views differ, once the known differences of the release are taken away. */
export function compare(parityCase: Case, series: Series, theirs: View, ours: View): Mismatch[] {
  const [left, right] = project(parityCase, series, theirs, ours);
  return mismatches(left, { ...right, messages: withoutExplanations(right.messages, left.messages) });
}

/** Returns the known release differences that the case declares but that do not occur. */
export function staleVersions(parityCase: Case, series: Series, theirs: View, ours: View): string[] {
  const { versions = [] } = parityCase;
  return versions.filter((name) => {
    if (!olderThan(series, versionDifference(name).since)) return false;
    const others = { ...parityCase, versions: versions.filter((other) => other !== name) };
    return compare(others, series, theirs, ours).length === 0;
  });
}

/**
 * Go's etcdctl 3.6 warns about ETCDCTL_API=3, which every runbook sets. Our etcdctl must not warn, so the warning is
 * removed only from Go's output.
 */
export function withoutApiWarning(view: View): View {
  const warning = 'unrecognized environment variable ETCDCTL_API';
  return { ...view, messages: view.messages.filter((line) => line !== warning) };
}

/** Compares our output with the case's own expectation, for when the real etcdctl is too old. */
export function compareExpected(expected: Expected, ours: View): Mismatch[] {
  const { exitCode = 0, stdout = '', stderr = '', after = ours.after } = expected;
  const lines = stderr.split('\n').filter((line) => line !== '');
  const shown = typeof stdout === 'string' ? stdout : stdout.test(ours.stdout) ? ours.stdout : String(stdout);
  const view = { exitCode, stdout: shown, messages: lines, after };
  return mismatches(view, { ...ours, messages: withoutExplanations(ours.messages, lines) });
}

export function olderThan(series: Series, since: Since): boolean {
  return Number(series.slice(2)) < Number(since.slice(2));
}

function project(parityCase: Case, series: Series, theirs: View, ours: View): [View, View] {
  let [left, right] = [theirs, ours];
  for (const name of parityCase.versions ?? []) {
    const difference = versionDifference(name);
    if (!olderThan(series, difference.since)) continue;
    left = difference.theirs?.(left) ?? left;
    right = difference.ours?.(right) ?? right;
  }
  return [left, right];
}

function mismatches(theirs: View, ours: View): Mismatch[] {
  return ASPECTS.filter((aspect) => JSON.stringify(theirs[aspect]) !== JSON.stringify(ours[aspect])).map((aspect) => ({
    aspect,
    theirs: theirs[aspect],
    ours: ours[aspect],
  }));
}
