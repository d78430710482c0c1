import { beforeEach, it } from 'vitest';
import { type Feature, has } from './system.ts';

/** Registers a placeholder for tests that cannot run here, so that the run reports them as skipped, with the reason. */
export function skipped(title: string, reason: string): void {
  // oxlint-disable-next-line vitest/expect-expect -- It is never run to its end.
  it(title, ({ skip }) => skip(reason));
}

/** Skips all tests of the surrounding file or `describe` if the system lacks a feature. */
export function needs(feature: Feature): void {
  beforeEach(({ skip }) => skip(!has(feature), `needs ${feature}`));
}

/** Returns `it` for a single test that needs a feature. If the system lacks the feature, the test is skipped. */
export function itWith(feature: Feature): typeof it {
  if (has(feature)) return it;
  const placeholder = (title: string): void => skipped(title, `needs ${feature}`);
  return Object.assign(placeholder, { each: () => placeholder }) as unknown as typeof it;
}
