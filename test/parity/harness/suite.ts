/** Turns cases into vitest suites: one per peer and topology, a test per case. */
import { afterAll, describe, it } from 'vitest';
import { findReleases, SERIES } from '../../support/servers/binaries.ts';
import { byDepth } from '../../support/depth.ts';
import { skipped } from '../../support/skipped.ts';
import { suites, type SuiteName } from '../cases/index.ts';
import { nameOf, type Case, type Since } from './case.ts';
import { olderThan } from './compare.ts';
import { type Peer, realPeer, recordedPeer, recordingPeer } from './peers.ts';
import { record, type Verdict } from './record.ts';
import { RECORDED_SERIES, Recording } from './recording.ts';
import { topologies, type Topology } from './topology.ts';
import { Twins } from './twins.ts';

/** To stay within its time, the gate runs only these suites on real etcd. It compares the others with the recording. */
const ON_REAL_ETCD_IN_GATE: readonly SuiteName[] = ['endpoint', 'txn'];

/** The releases to compare with, such as `3.5`. 3.3 is compared only if it is named. */
const wantedFor = (name: SuiteName): readonly string[] =>
  process.env.PARITY_SERIES?.split(',') ??
  byDepth({
    gate: [...(ON_REAL_ETCD_IN_GATE.includes(name) ? ['3.5'] : []), RECORDED_SERIES],
    full: ['3.4', '3.5', RECORDED_SERIES],
  });

/** The suites that leave out old releases, which would add minutes and no other output. */
const OLDEST_PEERS: Partial<Record<SuiteName, Since>> = {
  'slow checks': '3.5',
  'slow runbooks': '3.5',
  unattended: '3.4',
};
const CASE_TIMEOUT_MS = 300_000;

export function parity(name: SuiteName): void {
  const cases: readonly Case[] = suites[name].flat();
  const peers = findPeers(new Recording(name), wantedFor(name));
  if (peers.length === 0) skipped(`parity of ${name}`, `needs a real etcd ${wantedFor(name).join(' or ')}`);
  for (const peer of peers) {
    describe(`parity of ${name} with ${peer.name}`, () => {
      const oldest = OLDEST_PEERS[name];
      if (oldest !== undefined && olderThan(peer.series, oldest)) {
        skipped(name, `this suite runs beside etcd ${oldest} and later`);
        return;
      }
      for (const topology of topologies) {
        const chosen = cases.filter((parityCase) => (parityCase.on ?? 'plain') === topology);
        if (chosen.length > 0) describe(topology, () => onTopology(peer, topology, chosen));
      }
    });
  }
}

/**
 * Repeats the cases that succeeded with Go's etcdctl 3.7 on terminals without a shell, as a script behind
 * `kubectl exec -it` has them. The output has to equal the recording there too.
 */
export function parityOnTerminals(): void {
  const names = Object.keys(suites).filter((name) => !(name in OLDEST_PEERS)) as SuiteName[];
  const played = names.flatMap((name) => {
    const recording = new Recording(name);
    const succeeds = (one: Case): boolean => {
      const { exitCode, messages } = recording.get(one).view;
      // The warning before a range is deleted appears on every terminal. Its text depends on whether stdin is one too.
      return exitCode === 0 && !messages.some((line) => /^(Error|Warning: Keys between)/.test(line));
    };
    const all: readonly Case[] = suites[name].flat();
    const cases = all.filter((one) => !one.terminal && !one.closedStdin && succeeds(one));
    return cases.map((one) => ({ parityCase: { ...one, outputTerminals: true }, peer: recordedPeer(recording) }));
  });
  for (const topology of topologies) {
    const chosen = played.filter(({ parityCase }) => (parityCase.on ?? 'plain') === topology);
    if (chosen.length === 0) continue;
    describe(`on terminals without a shell, ${topology}`, () => {
      const twins = new Twins(topology, chosen[0]!.peer.programs);
      afterAll(() => twins.close());
      for (const { parityCase, peer } of chosen) {
        it(nameOf(parityCase), { timeout: CASE_TIMEOUT_MS }, async () => {
          await peer.check(twins, parityCase);
        });
      }
    });
  }
}

function findPeers(recording: Recording, wanted: readonly string[]): Peer[] {
  if (process.env.REWRITE_RECORDINGS === '1') {
    const [newest] = findReleases(process.env, [RECORDED_SERIES]);
    if (newest === undefined) throw new Error(`REWRITE_RECORDINGS=1 needs etcd ${RECORDED_SERIES}`);
    return [recordingPeer(newest, recording)];
  }
  return SERIES.filter((series) => wanted.includes(series)).flatMap((series) => {
    const [release] = findReleases(process.env, [series]);
    if (release) return [realPeer(release, recording)];
    return series === RECORDED_SERIES ? [recordedPeer(recording)] : [];
  });
}

function onTopology(peer: Peer, topology: Topology, cases: readonly Case[]): void {
  const twins = new Twins(topology, peer.programs);
  afterAll(() => twins.close());
  for (const parityCase of cases) {
    it(nameOf(parityCase), { timeout: CASE_TIMEOUT_MS }, async (context) => {
      const done = (verdict: Verdict): void =>
        record({ release: peer.name, name: nameOf(parityCase), covers: parityCase.covers, verdict });
      context.onTestFailed(() => {
        done('failed');
        console.log(twins.logTails());
      });
      const verdict = await peer.check(twins, parityCase);
      if (verdict !== 'recorded') done(verdict);
      if (verdict === 'skipped') context.skip(`etcd ${peer.series} has no such command or flag`);
    });
  }
}
