// @also mutation
import { expect } from 'vitest';
import { RECORDED_RELEASES, recordedLog } from '../../../../support/etcd-logs/recorded.ts';
import { zap } from '../../../host/etcd-log/read.ts';
import { describeCause } from './describe-cause.ts';
import {
  ago,
  counted,
  given,
  HOUR,
  KILLED,
  logOf,
  pod,
  READY,
  repeated,
  runsOf,
  SIGNAL,
  TERMINATED,
  times,
  UNBOUND,
  under,
  unit,
} from './past-runs.ts';

const QUIET_START = 'simple token is not cryptographically signed';
const QUIET_STOP = 'stopping insecure grpc server due to error';
/** Warnings that etcd writes before the first line that marks its start. */
const EARLY = ['unrecognized environment variable', 'Running http and grpc server on single port'];
const startAt = (second: number, early: string): string =>
  zap(second, 'warn', early) + zap(second, 'info', 'Running: ');
const matching = (pattern: RegExp): unknown => expect.stringMatching(pattern);
/** Runs of which only the start is on record, by the seconds since each start. The last run goes on. */
const startsOnly = (...seconds: number[]) => seconds.map((each) => ({ startMs: ago(each) }));

describeCause('restart-loop', {
  reports: {
    'three kills of a member that is up again': [
      under(unit(runsOf(times(3, KILLED)))),
      {
        level: 'fail',
        member: 'm1',
        text: matching(/ended 3 times within 40 seconds, about every 20 seconds.*lasted 5 seconds.*SIGKILL/),
        values: { count: 3, period_ms: 20_000, reason: 'killed' },
      },
    ],
    'a loop that systemd gave up hours ago': [
      under(unit(runsOf(times(5, KILLED), { since: 5 * HOUR, isUp: false }))),
      { fix: matching(/systemctl reset-failed etcd\.service`; then start etcd$/) },
    ],
    'a slow loop whose latest run has lasted two periods': under(
      unit(runsOf(times(3, KILLED), { period: 600, since: 1200 })),
    ),
    'five signals under a kubelet': [under(pod(runsOf(times(5, SIGNAL)))), { level: 'fail', fix: matching(/probe/) }],
    'a pod that has only its last run on record, and often restarted in an hour': [
      under(pod(runsOf([KILLED]), counted(12, ago(HOUR + 5)))),
      { values: { count: 12, period_ms: 300_000 } },
    ],
    'an old pod whose starts the kubelet has begun to delay': under(
      pod(runsOf([KILLED]), counted(12, ago(1000 * HOUR), true)),
    ),
    "a pod whose previous container the kubelet's garbage collection has removed": [
      under(pod(startsOnly(100, 90, 70, 45, 3))),
      {
        level: 'fail',
        text: matching(/ended 4 times.*most recently before its start at.*from the kubelet, and the log holds none/),
        fix: matching(/^the kubelet no longer has the last run's log.*over once etcd has run for 2 minutes$/),
      },
    ],
    'three restarts that only the counter has': [
      under(unit(startsOnly(5), counted(3, ago(65)))),
      { level: 'fail', text: matching(/3 times within .*from systemd, and the log holds none of these runs$/) },
    ],
    'counted restarts whose last end has a time but no reason': [
      under(pod([...startsOnly(60, 40), { startMs: ago(20), endMs: ago(6) }, ...startsOnly(5)])),
      { level: 'fail', values: { count: 3 } },
    ],
    'a run of days and two short runs that have left only their starts': [
      under(pod(startsOnly(90 * HOUR, 40, 20, 5))),
      { level: 'fail', text: matching(/3 times within 35 seconds/) },
    ],
    'a high count whose times no record has, as a guess': [
      under(unit(startsOnly(600), counted(9, ago(1000 * HOUR)))),
      { level: 'warn', text: matching(/^may be in a restart loop: etcd has ended 9 times.*no record shows whether/) },
    ],
    'an old pod with many restarts whose last run was short, as a guess': [
      under(pod(runsOf([KILLED]), counted(12, ago(1000 * HOUR)))),
      { level: 'warn' },
    ],
    'a pod whose sandbox is replaced again and again': [
      under(pod(runsOf(times(5, SIGNAL)), { stopReason: { kind: 'sandbox', timeMs: ago(5), message: '' } })),
      { fix: matching(/replaced the pod's sandbox.*cgroup driver/) },
    ],
    'a log alone, in which three runs end without a farewell': [
      given(logOf(...repeated(4, READY))),
      { level: 'warn', text: matching(/3 times.*about every 30 seconds.*may be over.*probably killed/) },
    ],
    'a log alone that ends during a start after three kills': [
      given(logOf(...repeated(3, READY), [])),
      { level: 'fail' },
    ],
    'a log alone, in which five runs end by a signal': [
      given(logOf(...repeated(5, READY, TERMINATED))),
      { level: 'fail', text: matching(/etcd is down/) },
    ],
    'a log alone, in which etcd serves after five signals': [
      given(logOf(...repeated(5, READY, TERMINATED), [READY])),
      { level: 'warn' },
    ],
    'a log alone, in which three starts fail': [
      given(logOf(...repeated(3, UNBOUND))),
      { text: matching(/cannot assign/) },
    ],
    ...Object.fromEntries(
      RECORDED_RELEASES.map((release) => [
        `three failed starts of real etcd ${release}`,
        given(recordedLog(release, 'unknown-flag').repeat(3)),
      ]),
    ),
  },
  ignores: {
    'two kills': under(unit(runsOf(times(2, KILLED)))),
    'many planned restarts': under(unit(runsOf(times(9, { kind: 'planned' })))),
    'four signals': under(pod(runsOf(times(4, SIGNAL)))),
    'removed containers of a pod that has run for more than three periods': under(pod(startsOnly(200, 190, 170, 150))),
    'a removed container that had run for hours after failed starts': under(
      pod(startsOnly(5 * HOUR + 60, 5 * HOUR + 50, 5 * HOUR + 30, 5 * HOUR, 3)),
    ),
    "a pod's failed starts, of which the last is on record, after which the member answers": under(
      pod([...startsOnly(60, 50, 30), ...runsOf([{ kind: 'exited', status: 1 }], { period: 2 })]),
    ),
    'one kill after two signals': under(pod(runsOf([SIGNAL, SIGNAL, KILLED]))),
    'kills that are hours apart': under(unit(runsOf(times(5, KILLED), { period: 2 * HOUR }))),
    'a member that has run for more than three periods': under(
      unit(runsOf(times(5, KILLED), { period: 30, since: 100 })),
    ),
    'kills before a planned restart': under(unit(runsOf([...times(5, KILLED), { kind: 'planned' }]))),
    'kills before the settings were changed': under(unit(runsOf(times(5, KILLED)), { changedMs: ago(1) })),
    "kills before the node's boot": under(pod(runsOf(times(5, KILLED)), { sinceMs: ago(10) })),
    'an old pod with many restarts, and one kill after a long run': under(
      pod(runsOf([KILLED], { period: 5 * HOUR }), counted(12, ago(1000 * HOUR))),
    ),
    "a pod's lifetime count, and a run from before the reboot": under(
      pod(runsOf([KILLED]), { ...counted(12), sinceMs: ago(10) }),
    ),
    'two restarts that only the counter has': under(unit(startsOnly(5), counted(2, ago(60)))),
    'restarts that only the counter has, once etcd has run for long': under(
      unit(startsOnly(HOUR), counted(9, ago(1000 * HOUR))),
    ),
    'restarts that only the counter has, from before an edit': under(
      unit(startsOnly(5), { ...counted(3, ago(60)), changedMs: ago(2) }),
    ),
    'counted restarts whose records begin with failed starts that were cured': under(
      unit(
        [...runsOf([{ kind: 'exited', status: 1 }], { period: 2, since: 30, isUp: false }), ...runsOf([KILLED])],
        counted(5, ago(90)),
      ),
    ),
    'a container that a reboot has ended': under(pod(runsOf([{ kind: 'reboot' }]), counted(12, ago(HOUR)))),
    'failed starts without a log, after which the member answers': under(
      unit(runsOf(times(4, { kind: 'exited', status: 1 }), { period: 2 })),
    ),
    'starts that timed out, after which the member answers': under(unit(runsOf(times(4, { kind: 'start-timeout' })))),
    'one kill, long after a loop was over': under(
      unit([...runsOf(times(4, KILLED), { since: 605, isUp: false }), ...runsOf([KILLED], { period: 600 })]),
    ),
    'a log alone, in which one kill follows a cured series of failed starts': given(
      logOf(...repeated(5, UNBOUND), [READY], [READY]),
    ),
    'a log alone, in which one kill follows four signals': given(
      logOf(...repeated(4, READY, TERMINATED), [READY], [READY]),
    ),
    'a log without the level info, in which a probe has ended five starts that had no quorum': given(
      [1, 2, 3, 4, 5]
        .flatMap((at) =>
          [QUIET_START, 'failed to publish local member', QUIET_STOP].map((msg) => zap(at * 20, 'warn', msg)),
        )
        .join('') + zap(120, 'warn', QUIET_START),
    ),
    'a log without the level info, in which no line says how five runs have ended': given(
      [1, 2, 3, 4, 5, 6].map((at) => zap(at * 20, 'warn', QUIET_START)).join(''),
    ),
    ...Object.fromEntries(
      EARLY.map((early) => [
        `a log alone, in which a good start follows failed starts that are a minute apart and begin with "${early}"`,
        given(
          [60, 120, 180]
            .map(
              (at) => startAt(at, early) + zap(at, 'fatal', 'listen tcp 127.0.0.1:2380: bind: address already in use'),
            )
            .join('') +
            startAt(240, early) +
            zap(240, 'info', 'ready to serve client requests'),
        ),
      ]),
    ),
    'a log alone, in which a good start follows failed starts': given(logOf(...repeated(5, UNBOUND), [READY])),
  },
});
