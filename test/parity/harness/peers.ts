/** What our etcdctl is compared with: the real tools of a release, or the recording of 3.7. */
import { expect } from 'vitest';
import { SERVER_VERSION } from '../../../src/server/member/versions.ts';
import type { EtcdRelease, Series } from '../../support/servers/binaries.ts';
import { serverSubject, subject } from '../../support/processes/subject.ts';
import { as34, isLackingIn33 } from '../differences/release-33.ts';
import type { Case } from './case.ts';
import { olderThan, withoutApiWarning } from './compare.ts';
import type { Verdict } from './record.ts';
import { portable, RECORDED_SERIES, type Recording } from './recording.ts';
import type { Played, Programs, Side, Twins } from './twins.ts';
import { checkViews } from './verdict.ts';
import { viewOf, type View } from './view.ts';

const SUBJECT = subject('etcdctl');

export interface Peer {
  /** For titles and the summary, such as `3.5.30`. */
  readonly name: string;
  readonly series: Series;
  readonly programs: Partial<Record<Side, Programs>>;
  /** Plays a case, and fails unless all its differences are known. */
  check(twins: Twins, parityCase: Case): Promise<Verdict>;
}

/** Both tools run, each on its own cluster. The real tools of 3.7 also check the recording. */
export function realPeer(release: EtcdRelease, recording: Recording): Peer {
  const { series, version } = release;
  return {
    name: version,
    series,
    programs: {
      theirs: { release, tool: release.etcdctl },
      ours: { release, tool: SUBJECT },
    },
    async check(twins, parityCase) {
      const { since, expected } = parityCase;
      if (parityCase.server !== undefined && olderThan(series, parityCase.server)) return 'skipped';
      if (series === '3.3' && isLackingIn33(parityCase)) return 'skipped';
      const tooOld = since !== undefined && olderThan(series, since);
      if (tooOld && !expected) return 'skipped';
      const recorded = series === RECORDED_SERIES ? recording.get(parityCase) : undefined;
      const played = await twins.run(parityCase, tooOld ? ['ours'] : ['theirs', 'ours'], recorded?.start);
      const ours = sideView(twins, parityCase, played, 'ours');
      if (tooOld) return checkViews(parityCase, series, undefined, ours);
      const theirs = sideView(twins, parityCase, played, 'theirs');
      if (recorded) {
        const message = "Go's output (received) differs from its recording (expected)";
        expect(portable(theirs, parityCase, version), message).toEqual(recorded.view);
      }
      return checkViews(parityCase, series, series === '3.3' ? as34(parityCase, theirs, ours) : theirs, ours);
    },
  };
}

/** Only our programs run: our etcdctl also prepares each case, on our server. */
export function recordedPeer(recording: Recording): Peer {
  const release: EtcdRelease = {
    series: RECORDED_SERIES,
    version: SERVER_VERSION,
    etcd: serverSubject(),
    etcdctl: subject('etcdctl'),
    etcdutl: undefined,
  };
  return {
    name: '3.7 (recorded)',
    series: RECORDED_SERIES,
    programs: { ours: { release, tool: SUBJECT } },
    async check(twins, parityCase) {
      const { start, view } = recording.get(parityCase);
      const ours = sideView(twins, parityCase, await twins.run(parityCase, ['ours'], start), 'ours');
      return checkViews(parityCase, RECORDED_SERIES, view, portable(ours, parityCase, SERVER_VERSION));
    },
  };
}

/** Only Go's programs run, and their output replaces the recording. */
export function recordingPeer(release: EtcdRelease, recording: Recording): Peer {
  return {
    name: `${release.version} (recording)`,
    series: release.series,
    programs: { theirs: { release, tool: release.etcdctl } },
    async check(twins, parityCase) {
      const played = await twins.run(parityCase, ['theirs']);
      const view = portable(sideView(twins, parityCase, played, 'theirs'), parityCase, release.version);
      recording.save(parityCase, { start: played.start, view });
      return 'recorded';
    },
  };
}

function sideView(twins: Twins, parityCase: Case, { outcomes }: Played, side: Side): View {
  const outcome = outcomes[side];
  if (!outcome) throw new Error(`${side} was not run`);
  if (outcome.failure !== undefined) {
    throw new Error(`${side}: ${outcome.failure}\nstdout: ${outcome.stdout}\nstderr: ${outcome.stderr}`);
  }
  const view = viewOf(outcome, parityCase, twins.surroundings(side));
  return side === 'theirs' ? withoutApiWarning(view) : view;
}
