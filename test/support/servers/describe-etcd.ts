import { describe } from 'vitest';
import { findReleases, lastOrEach, type EtcdRelease } from './binaries.ts';
import { byDepth } from '../depth.ts';
import { skipped } from '../skipped.ts';

/**
 * Defines a suite that runs once for each installed real etcd. Without any etcd, it is skipped, and global-setup.ts
 * prints the reason at the start of the run.
 */
export function describeEtcd(name: string, body: (release: EtcdRelease) => void): void {
  describeReleases(findReleases(), name, body);
}

/** Defines a long suite that runs only for the newest real etcd, or for every release in a soak. */
export function describeNewestEtcd(name: string, body: (release: EtcdRelease) => void): void {
  describeReleases(lastOrEach(findReleases()), name, body);
}

/** A suite for each of these releases. The gate takes only 3.3 if it is among them, and otherwise the last one. */
export function describeReleases(
  releases: readonly EtcdRelease[],
  name: string,
  body: (release: EtcdRelease) => void,
): void {
  const inGate = releases.find(({ series }) => series === '3.3') ?? releases.at(-1);
  for (const release of byDepth({ gate: releases.filter((each) => each === inGate), full: releases }))
    describe(`${name} ${release.version}`, () => body(release));
  if (releases.length === 0) skipped(name, 'needs a real etcd');
}
