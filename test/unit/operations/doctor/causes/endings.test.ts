// @also mutation
import { expect, it } from 'vitest';
import { diagnose, examine } from '../../../../../src/operations/doctor/engine.ts';
import type { Probe } from '../../../../../src/host/machine/facts/index.ts';
import { factsOf, up, withMetrics } from '../facts.ts';
import { describeCause } from './describe-cause.ts';
import {
  ago,
  given,
  HOUR,
  KILLED,
  logOf,
  NO_RECORDS,
  OUT_OF_MEMORY,
  pod,
  READY,
  runsOf,
  SIGNAL,
  times,
  under,
  unit,
} from './past-runs.ts';
import type { PodState } from '../../../../../src/host/machine/pods/supervisor-records.ts';

const MIB = 2 ** 20;
const matching = (pattern: RegExp): unknown => expect.stringMatching(pattern);

const limitOf = (mib: number, changedMs?: number) => ({
  memoryLimit: { bytes: mib * MIB, setting: 'MemoryMax', place: 'memory.conf', changedMs },
});

const NODE_FULL = { kind: 'out-of-memory', shortage: 'node' } as const;

describeCause('memory-limit', {
  reports: {
    'a kill that the kernel attributes to a generous limit, without a guess about the node': [
      under(pod(runsOf([{ kind: 'out-of-memory', shortage: 'own-limit' }]), limitOf(4096))),
      { fix: 'set MemoryMax to 8Gi in memory.conf, or remove the limit' },
    ],
    'repeated kills for lack of memory': [
      under(unit(runsOf(times(2, OUT_OF_MEMORY)), limitOf(200))),
      {
        level: 'fail',
        text: matching(/for lack of memory 2 times.*MemoryMax is 210 MB, and its database has 100 MB/),
        fix: 'set MemoryMax=2G in memory.conf, or remove the limit; then run `systemctl daemon-reload`',
      },
    ],
    'one kill for lack of memory, hours ago': [
      under(pod(runsOf([OUT_OF_MEMORY], { since: 3 * HOUR }), limitOf(200))),
      { level: 'warn' },
    ],
    'two kills for lack of memory that are hours apart': [
      under(pod(runsOf(times(2, OUT_OF_MEMORY), { period: 3 * HOUR }), limitOf(200))),
      { level: 'warn' },
    ],
    'a kill for lack of memory under a generous limit': [
      under(pod(runsOf([OUT_OF_MEMORY]), limitOf(4096))),
      { fix: matching(/^set MemoryMax to 8Gi .*whether the node itself ran out of memory$/) },
    ],
    'a kill of unknown origin under a small limit, as a guess': [
      under(unit(runsOf([KILLED], { isUp: false }), limitOf(200))),
      { level: 'fail', text: matching(/probably at its memory limit/) },
    ],
  },
  ignores: {
    'a small limit without a kill': under(unit(runsOf([SIGNAL]), limitOf(50))),
    'a kill of unknown origin under a large limit': under(unit(runsOf([KILLED]), limitOf(4096))),
    'a kill that somebody asked systemd for': under(unit(runsOf([{ ...KILLED, isRequested: true }]), limitOf(200))),
    'kills before the limit was changed': under(unit(runsOf(times(3, OUT_OF_MEMORY)), limitOf(400, ago(1)))),
    'a kill two days ago': under(unit(runsOf([OUT_OF_MEMORY], { since: 48 * HOUR }), limitOf(200))),
  },
});

const EXIT = 'etcd.service: Main process exited, code=';

describeCause('member-killed', {
  reports: {
    'a member that is down after a kill': [
      under(unit(runsOf([KILLED], { isUp: false }))),
      { text: matching(/SIGKILL/) },
    ],
    'a member without a limit that is down for lack of memory': [
      under(unit(runsOf([OUT_OF_MEMORY], { isUp: false }))),
      { fix: matching(/more memory/) },
    ],
    'a recent kill because the node was out of memory, although the unit has a limit': [
      under(unit(runsOf([NODE_FULL]), limitOf(200))),
      { level: 'warn', text: matching(/on its whole node/), fix: matching(/^give the node more memory/) },
    ],
    'a recent kill at the limit of an enclosing cgroup': [
      under(unit(runsOf([{ kind: 'out-of-memory', shortage: { cgroup: '/db.slice' } }]), limitOf(200))),
      { level: 'warn', fix: matching(/^raise the memory limit of \/db.slice/) },
    ],
    "a kill because the pods together have used up the node's allocatable memory": [
      under(pod(runsOf([{ kind: 'out-of-memory', shortage: 'pods' }]), limitOf(200))),
      { fix: matching(/^give the node more memory, or limit or move the pods/) },
    ],
    'a recent kill for lack of memory without a limit': [under(unit(runsOf([OUT_OF_MEMORY]))), { level: 'warn' }],
    'a start that took too long for systemd': [
      under(unit(runsOf([{ kind: 'start-timeout' }], { isUp: false }))),
      { fix: matching(/quorum/) },
    ],
    "a log alone that ends with systemd's report of a kill": given(`${logOf([READY])}${EXIT}killed, status=9/KILL\n`),
  },
  ignores: {
    'a kill for lack of memory two days ago': under(unit(runsOf([NODE_FULL], { since: 48 * HOUR }))),
    'a member that runs again after a kill': under(unit(runsOf([KILLED]))),
    'a member that was stopped on request': under(unit(runsOf([{ kind: 'planned' }], { isUp: false }))),
    'a kill that the memory limit explains': under(unit(runsOf([OUT_OF_MEMORY], { isUp: false }), limitOf(200))),
    'a log alone that just ends': given(logOf([READY])),
  },
});

const STOPPING = 'Stopping etcd.service - etcd...\n';

describeCause('member-stopping', {
  reports: {
    'a unit that systemd has begun to stop': under(
      unit([{ startMs: ago(HOUR), end: { kind: 'planned' } }]),
      '3.5.37',
      false,
    ),
    "a log alone that ends with systemd's announcement": given(logOf([READY]) + STOPPING),
  },
  ignores: {
    'a unit that has stopped': under(unit(runsOf([{ kind: 'planned' }], { isUp: false }))),
    "a log alone that ends with systemd's report": given(`${logOf([READY])}${STOPPING}Stopped etcd.service - etcd.\n`),
  },
});

const NO_PROGRAM = { kind: 'never-started', error: 'no such program' } as const;

describeCause('never-started', {
  reports: {
    'a unit whose program is missing': [
      under(unit(runsOf([NO_PROGRAM], { isUp: false }))),
      { text: matching(/no such program/) },
    ],
    'a pod whose image is missing': [
      under(pod([], { startError: 'no image' })),
      { text: matching(/kubelet.*no image/) },
    ],
    'a kubelet that is not running': [
      under(pod([], { service: { unit: 'kubelet', isStopped: true } })),
      { fix: 'run `systemctl start kubelet`' },
    ],
    "a log alone with systemd's error": given(
      'etcd.service: Failed at step EXEC spawning /usr/bin/etcd: No such file\n',
    ),
  },
  ignores: {
    'a unit that runs after a failed start': under(unit(runsOf([NO_PROGRAM]))),
    'a unit that was changed after a failed start': under(
      unit(runsOf([NO_PROGRAM], { isUp: false }), { changedMs: ago(1) }),
    ),
    'a pod that runs while the kubelet is stopped': under(
      pod(runsOf([]), { service: { unit: 'kubelet', isStopped: true } }),
    ),
  },
});

const PROBE: Probe = {
  name: 'livenessProbe',
  scheme: 'http',
  host: '127.0.0.1',
  port: 2381,
  path: '/livez',
  patienceMs: 90_000,
};
const probing = (changes: Partial<Probe>, since = 5, state: Partial<PodState> = {}) =>
  pod(runsOf([], { since }), { probes: [{ ...PROBE, ...changes }], ...state });
const failedProbe = (seconds: number) =>
  ({ stopReason: { kind: 'probe', timeMs: ago(seconds), message: 'statuscode: 503' } }) as const;

describeCause('probe-fails', {
  reports: {
    'a probe of another port': [
      under(probing({ port: 2391 })),
      { fix: 'set --listen-metrics-urls=http://127.0.0.1:2381,http://127.0.0.1:2391 in etcd.yaml' },
    ],
    "a probe of the pod's address while etcd listens on loopback": [
      under(probing({ host: undefined })),
      { fix: matching(/^use the host/) },
    ],
    'a probe with TLS of a listener without TLS': [
      under(probing({ scheme: 'https' })),
      { fix: matching(/^use the scheme HTTP /) },
    ],
    'a probe of /livez with etcd 3.3': [under(probing({}), '3.3.15'), { fix: matching(/^use the path \/health/) }],
    "a failed probe that the pod's events name": [
      under(pod(runsOf([SIGNAL], { isUp: false }), failedProbe(5))),
      { text: matching(/503/) },
    ],
  },
  ignores: {
    "kubeadm's probe": under(probing({})),
    'a probe of localhost': under(probing({ host: 'localhost' })),
    'a probe of a listener on all addresses': under(
      probing({}, 5, { listeners: { metrics: ['http://0.0.0.0:2381'], others: [] } }),
    ),
    'a probe of another port that etcd has outlasted': under(probing({ port: 2391 }, HOUR)),
    'a pod whose listeners are unknown': under(probing({ port: 2391 }, 5, { listeners: undefined })),
    'a single failed probe of a member that runs again': under(pod(runsOf([SIGNAL]), failedProbe(5))),
    'a failed probe of an earlier run': under(pod(runsOf([KILLED], { isUp: false }), failedProbe(HOUR))),
  },
});

describeCause('cgroup-drivers-differ', {
  reports: {
    'a pod that was ended by a signal, with cgroup v2': [
      under(pod(runsOf([SIGNAL]), { differingDrivers: { cgroupVersion: 2 } })),
      { level: 'fail', fix: matching(/SystemdCgroup = true/) },
    ],
    'a pod that has run for hours since it was ended': [
      under(pod(runsOf([SIGNAL], { since: 3 * HOUR }), { differingDrivers: { cgroupVersion: 2 } })),
      { level: 'warn' },
    ],
    'a pod that has not been ended yet': [
      under(pod(runsOf([]), { differingDrivers: { cgroupVersion: 2 } })),
      { level: 'warn' },
    ],
  },
  ignores: {
    'differing drivers with cgroup v1': under(pod(runsOf([SIGNAL]), { differingDrivers: { cgroupVersion: 1 } })),
    'equal drivers': under(pod(runsOf(times(5, SIGNAL)))),
  },
});

it("a loop of kills on a node without memory is not blamed on the unit's limit", async () => {
  const { findings } = await examine(under(unit(runsOf(times(3, NODE_FULL)), limitOf(200)))(), ['log']);
  expect(findings).toMatchObject([{ code: 'restart-loop', fix: matching(/^give the node more memory/) }]);
});

it('the memory limit comes before the restart loop that it causes, and has the only fix', async () => {
  const { findings } = await examine(under(unit(runsOf(times(6, OUT_OF_MEMORY)), limitOf(200)))(), ['log']);
  expect(findings.map(({ code, fix }) => [code, fix !== undefined])).toEqual([
    ['memory-limit', true],
    ['restart-loop', false],
  ]);
});

it('a log that is not found is a skip, which does not fail a strict run', async () => {
  const facts = factsOf(undefined, {
    records: async () => [{ ...NO_RECORDS, unread: [{ place: '/var/log/etcd.log' }] }],
  });
  expect(await diagnose(facts, { checks: ['log'], isStrict: true }, 0)).toMatchObject({
    isOk: true,
    results: [{ skipped: [{ code: 'no-log', text: 'no log of etcd was found in /var/log/etcd.log' }] }],
  });
});

it('the overview calls only a member with a leader a leader or a follower', async () => {
  const states = [up(1), up(2), up(3, { leader: 0n }), up(4, {}, { isLearner: true })];
  const { overview } = await diagnose(factsOf(states), { checks: [] }, 0);
  expect(overview?.members.map(({ role }) => role)).toEqual(['leader', 'follower', 'voter', 'learner']);
});

it("the overview gives a member's uptime if its metrics can be read", async () => {
  const samples = [{ name: 'process_start_time_seconds', labels: new Map(), value: ago(90) / 1000 }];
  const { overview } = await diagnose(factsOf([up(1), up(2)], withMetrics(samples)), { checks: [] }, 0);
  expect(overview?.members.map(({ uptimeMs }) => uptimeMs)).toEqual([90_000, undefined]);
});
