/** Where `doctor --local` finds etcd's log and its supervisor's records, and what it may read and run for that. */
import { execFileSync } from 'node:child_process';
import { chmodSync, chownSync, lchownSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { inputLimits } from '../../../../src/base/index.ts';
import { podRecords } from '../../../../src/cli/commands/doctor/pod-records.ts';
import { Journal } from '../../../../src/host/machine/logs/journal.ts';
import { systemTools } from '../../../../src/host/machine/logs/system-tools.ts';
import { readUnit, runsOfUnit } from '../../../../src/host/machine/supervisors/systemd/records.ts';
import { readPod } from '../../../../src/cli/connection/kubectl/pod.ts';
import { withText } from '../../../support/advice.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { edit, MANIFEST } from '../../../support/host/local-node.ts';
import {
  CONTAINER,
  etcdLine,
  GUEST,
  journalOf,
  nodeOf,
  podLog,
  recordsOf,
  START_MS,
  timeAt,
  touch,
  UID,
} from './node-records.ts';
import { needs } from '../../../support/skipped.ts';

describe('the files of a static pod', () => {
  it("doctor reads the pod's previous container, also from before the manifest got a new UID, and no other pod", async () => {
    const root = await nodeOf('kubeadm');
    const earlier = 'f'.repeat(32);
    touch(root.put(podLog(earlier, 7), etcdLine('3.3.1')), 0);
    touch(root.at(`/var/log/pods/kube-system_etcd-node1_${earlier}`), 0);
    root.put(podLog(UID, 9), etcdLine('3.3.2', 10));
    root.put(podLog(UID, 10), etcdLine('3.3.3', 20));
    root.put(podLog(UID, 0, 'etcd-events-node1'), etcdLine('3.3.4', 30));
    root.put(podLog('0c1f4f7e-5d0a-4c55-9c57-3a4d1c6f0001', 0, 'etcd-backup-1'), etcdLine('3.3.5', 30));
    expect(withText(await recordsOf(root))).toMatchObject({
      versions: ['3.3.1', '3.3.2', '3.3.3'],
      supervisor: { title: 'the kubelet', restarts: { count: 10 } },
      logCommand: `tail -n 100 '${root.path}/var/log/pods'/kube-system_etcd-*/etcd/*.log`,
    });
  });

  it('doctor reads the log of a pod whose manifest has a UID with dashes', async () => {
    const [root, uid] = [await nodeOf('kubeadm'), '0c1f4f7e-5d0a-4c55-9c57-3a4d1c6f0001'];
    edit(root, MANIFEST, 'metadata:', `metadata:\n  uid: ${uid}`);
    root.put(podLog(uid, 0), etcdLine('3.3.5'));
    expect(await recordsOf(root)).toMatchObject({ versions: ['3.3.5'] });
  });

  it("doctor takes each start from the kubelet's files, and the last end from containerd's status", async () => {
    const root = await nodeOf('kubeadm');
    for (const seconds of [0, 10, 30])
      touch(root.put(`/var/lib/kubelet/pods/${UID}/containers/etcd/${seconds}`), seconds);
    root.put(podLog(UID, 2), etcdLine('3.3.15', 31));
    root.link(`/var/log/containers/etcd-node1_kube-system_etcd-${CONTAINER}.log`, podLog(UID, 2));
    const times = { CreatedAt: (START_MS + 30_100) * 1e6, FinishedAt: (START_MS + 40_000) * 1e6 };
    const status = JSON.stringify({ ...times, ExitCode: 137, Reason: 'OOMKilled' });
    root.put(`/var/lib/containerd/io.containerd.grpc.v1.cri/containers/${CONTAINER}/status`, status);
    expect((await recordsOf(root)).supervisor?.runs).toEqual([
      { startMs: START_MS },
      { startMs: START_MS + 10_000 },
      { startMs: START_MS + 30_000, endMs: expect.closeTo(START_MS + 40_000), end: { kind: 'out-of-memory' } },
    ]);
  });

  it('doctor leaves out the starts from before the manifest was moved away, and keeps a start without a log', async () => {
    const root = await nodeOf('kubeadm');
    for (const seconds of [0, 10, 20, 30, 50])
      touch(root.put(`/var/lib/kubelet/pods/${UID}/containers/etcd/${seconds}`), seconds);
    touch(root.put(podLog(UID, 1), etcdLine('3.3.15', 31)), 40);
    touch(root.at(`/var/log/pods/kube-system_etcd-node1_${UID}`), 20);
    const runs = [20, 30, 50].map((seconds) => ({ startMs: START_MS + seconds * 1000 }));
    expect((await recordsOf(root)).supervisor).toMatchObject({ runs, restarts: { count: 2 } });
  });

  it("doctor takes the kubelet's error about etcd's pod, and ignores its delays and its errors about other pods", async () => {
    const root = await nodeOf('kubeadm');
    const failure = (pod: string, error: string): string =>
      `E0101 pod_workers.go:1] "Error syncing pod, skipping" err="${error}" pod="kube-system/${pod}"`;
    const others = [failure('etcd-node1', 'CrashLoopBackOff'), failure('kube-apiserver-node1', 'no image')];
    const errorOf = async (...lines: string[]) =>
      (await recordsOf(root, { '--unit=kubelet': journalOf(...lines) })).supervisor?.advice.startProblem(undefined)
        ?.text;
    expect(await errorOf(...others)).toBeUndefined();
    const own = failure('etcd-node1', String.raw`image \"etcd:9\" is missing`);
    expect(await errorOf(own, ...others)).toBe('the kubelet cannot start etcd: image "etcd:9" is missing');
    const waits = failure('etcd-node1', 'ImagePullBackOff: Back-off pulling image');
    expect(await errorOf(own, waits)).toContain('is missing');
    expect(await errorOf(waits)).toContain('Back-off pulling image');
  });

  it.each([
    ['0::/system.slice/kubepods-pod1.slice:cri-containerd:c1\n', { cgroupVersion: 2 }],
    ['4:memory:/system.slice/kubepods-pod1.slice:cri-containerd:c1\n0::/\n', { cgroupVersion: 1 }],
    ['0::/kubepods.slice/kubepods-pod1.slice/cri-containerd-c1.scope\n', undefined],
  ])("a container's cgroup shows whether the cgroup drivers differ: %j", async (cgroup, differingDrivers) => {
    const root = await nodeOf('kubeadm');
    root.put('/proc/7/cgroup', cgroup);
    expect((await recordsOf(root)).supervisor).toMatchObject({ differingDrivers });
  });

  it('doctor reads only the end of a large log', async () => {
    const root = await nodeOf('kubeadm');
    root.put(podLog(UID, 0), `${etcdLine('3.3.1')}${'x'.repeat(inputLimits.logEnd.maxBytes)}\n${etcdLine('3.3.2', 5)}`);
    expect((await recordsOf(root)).versions).toEqual(['3.3.2']);
  });
});

describe('the journal and log files', () => {
  it.each([
    ['debian', 'etcd.service'],
    ['k3s', 'k3s.service'],
  ] as const)('for %s, doctor reads the journal of %s', async (layout, unit) => {
    const root = await nodeOf(layout);
    const records = await recordsOf(root, { [`--unit=${unit}`]: journalOf(etcdLine('3.4.1')) });
    expect(records).toMatchObject({ versions: ['3.4.1'], sources: [`the journal of ${unit}`] });
    expect(records.calls).toEqual(
      records.calls.map(() => expect.arrayContaining(['journalctl', `--directory=${root.path}/var/log/journal`])),
    );
  });

  it('doctor reads the volatile journal of another root while that journal has files', async () => {
    const root = await nodeOf('debian');
    root.put('/run/log/journal/0123/system.journal');
    expect((await recordsOf(root)).calls[0]).toContain(`--directory=${root.path}/run/log/journal`);
  });

  it('doctor reads the file of --log-outputs, and names the places that have no log', async () => {
    const root = await nodeOf('kubeadm');
    edit(root, MANIFEST, /--listen-metrics-urls=[^'\n]*/g, '--log-outputs=/var/lib/etcd/etcd.log');
    const { log, unread } = await recordsOf(root);
    expect(log).toBeUndefined();
    expect(unread).toEqual([
      { place: expect.stringContaining('/var/log/pods') },
      { place: root.at('/var/lib/etcd/etcd.log') },
    ]);
    root.put('/var/lib/etcd/etcd.log', etcdLine('3.4.1'));
    expect((await recordsOf(root)).versions).toEqual(['3.4.1']);
  });

  it('doctor does not wait for a log that is a pipe', async () => {
    const root = new NodeRoot();
    root.process(5, ['etcd', '--log-outputs=/pipe']);
    execFileSync('mkfifo', [root.at('/pipe')]);
    expect((await recordsOf(root)).unread).toMatchObject([{ error: expect.stringContaining('not a regular file') }]);
  });

  it("the kernel's log turns a kill of unknown origin into a kill for lack of memory", async () => {
    const root = await nodeOf('debian');
    const unit = {
      '_UID=0': journalOf('Starting etcd...', 'etcd.service: Main process exited, code=killed, status=9/KILL'),
    };
    const endWith = async (program: string) => {
      const kernel = journalOf(`Memory cgroup out of memory: Killed process 7 (${program}) total-vm:1kB`);
      return (await recordsOf(root, { ...unit, '_TRANSPORT=kernel': kernel })).supervisor?.runs[0]?.end?.kind;
    };
    expect([await endWith('etcd'), await endWith('java')]).toEqual(['out-of-memory', 'killed']);
  });

  const exit = (how: string): string => `etcd.service: Main process exited, code=${how}`;
  it.each([
    [
      ['Starting etcd', 'Started etcd', 'Stopping etcd', exit('killed, status=9/KILL'), 'Started etcd'],
      ['planned', undefined],
    ],
    [
      ['Started etcd', exit('exited, status=1/FAILURE'), 'Stopped etcd', 'Started etcd', exit('killed, status=9/KILL')],
      ['exited', 'killed'],
    ],
    [
      ['Starting etcd', exit('killed, status=9/KILL'), "etcd.service: Failed with result 'oom-kill'."],
      ['out-of-memory'],
    ],
    [
      [exit('killed, status=9/KILL'), 'Stopped etcd', 'Starting etcd', 'Started etcd'],
      ['killed', undefined],
    ],
    [['Starting etcd', 'etcd.service: start operation timed out. Terminating.'], ['start-timeout']],
    [
      ['etcd.service: Failed at step EXEC spawning /x', 'Starting etcd', exit('exited, status=203/EXEC')],
      ['never-started'],
    ],
  ])("systemd's messages %j give runs that end as %j", (messages, ends) => {
    const runs = runsOfUnit(messages.map((message, timeMs) => ({ message, timeMs })));
    expect(runs.map(({ end }) => end?.kind)).toEqual(ends);
  });
});

describe('what root reads for another user', () => {
  needs('/proc');

  function withSecret(root: NodeRoot): NodeRoot {
    root.put('/etc/passwd', `guest:x:${GUEST}:${GUEST}::/:\n`);
    chmodSync(root.path, 0o755);
    chmodSync(root.put('/secret', etcdLine('3.3.15')), 0o600);
    return root;
  }
  const refused = { log: undefined, unread: [{ error: expect.stringContaining('user guest controls') }] };

  it("root reads the --log-outputs of another user's process only if that user can read the file", async ({ skip }) => {
    skip(process.geteuid?.() !== 0, 'only root can act for another user');
    const root = withSecret(new NodeRoot());
    root.process(5, ['etcd', '--log-outputs=/secret']);
    root.put('/proc/5/status', `Uid:\t${GUEST}\nGid:\t${GUEST}\n`);
    expect(await recordsOf(root)).toMatchObject(refused);
    chmodSync(root.at('/secret'), 0o644);
    expect((await recordsOf(root)).versions).toEqual(['3.3.15']);
  });

  it("root does not follow another user's link from a pod's log to a file that this user cannot read", async ({
    skip,
  }) => {
    skip(process.geteuid?.() !== 0, 'only root can act for another user');
    const root = withSecret(await nodeOf('kubeadm'));
    root.link(podLog(UID, 0), '/secret');
    expect((await recordsOf(root)).versions).toEqual(['3.3.15']);
    lchownSync(root.at(podLog(UID, 0)), GUEST, GUEST);
    expect(await recordsOf(root)).toMatchObject(refused);
  });

  it("root does not read the logs of a pod that another user's manifest names", async ({ skip }) => {
    skip(process.geteuid?.() !== 0, 'only root can act for another user');
    const root = withSecret(await nodeOf('kubeadm'));
    execFileSync('chmod', ['-R', 'a+rX', root.at('/etc')]);
    chmodSync(root.put(podLog(UID, 0), etcdLine('3.3.15')), 0o640);
    chownSync(root.at(MANIFEST), GUEST, GUEST);
    expect(await recordsOf(root)).toMatchObject(refused);
  });
});

describe('journalctl and systemctl', () => {
  function folderWith(script: string, tool = 'journalctl'): string {
    const root = new NodeRoot();
    chmodSync(root.put(`/${tool}`, `#!/bin/sh\n${script}\n`), 0o755);
    return root.path;
  }

  it("the system's tools are not taken from PATH, and inherit no variable", async () => {
    const folder = folderWith('/usr/bin/env');
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('PATH', folder);
    vi.stubEnv('ETCDCTL_PASSWORD', 'hunter2');
    await expect(systemTools(['/no-such-path'])('journalctl', [])).rejects.toThrow('journalctl is not installed');
    const variables = (await systemTools([folder])('journalctl', [])).toString();
    expect(variables).toContain('LC_ALL=C');
    expect(variables).not.toMatch(/hunter2|^PATH=/m);
  });

  it("a restarting unit counts as failed with CentOS 7's systemctl, which exits with 1 and has no NRestarts", async () => {
    const folder = folderWith('echo ActiveState=activating; echo SubState=auto-restart; exit 1', 'systemctl');
    const answer = await systemTools([folder])('systemctl', ['show']);
    const journal = new Journal('', systemTools([]));
    const properties = answer
      .toString()
      .trim()
      .split('\n')
      .map((line) => line.split('=') as [string, string]);
    vi.spyOn(journal, 'properties').mockResolvedValue(new Map(properties));
    expect(await readUnit(journal, 'etcd.service', [], undefined)).toMatchObject({ failedUnit: 'etcd.service' });
  });

  it.each([
    ['hangs', 'exec /bin/sleep 1000', 50, 'no result within'],
    ['prints without end', 'exec /usr/bin/yes', 600_000, 'the output is larger than 32 MiB'],
    ['fails', 'echo No journal files were opened >&2; exit 1', 600_000, 'journalctl: No journal files were opened'],
  ])('a journalctl that %s is ended, and its output is not used', async (_, script, timeoutMs, error) => {
    await expect(systemTools([folderWith(script)], timeoutMs)('journalctl', [])).rejects.toThrow(error);
  });
});

describe('through kubectl', () => {
  const podWith = (name: string, status: object, isReady = false) =>
    readPod({
      metadata: { name, namespace: 'db', uid: name },
      spec: { containers: [{ name: 'etcd' }] },
      status: {
        conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
        containerStatuses: [{ name: 'etcd', ...status }],
      },
    });
  const terminated = { exitCode: 0, startedAt: timeAt(0), finishedAt: timeAt(60) };
  const running = { startedAt: timeAt(70) };

  it('doctor reads the named pod and the troubled pods, with their previous containers and their own events', async () => {
    const all = [
      podWith('named', { state: { running } }, true),
      podWith('calm', { state: { running } }, true),
      podWith('restarted', { state: { running }, lastState: { terminated } }, true),
      podWith('waiting', { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: { terminated } }),
    ] as const;
    const event = { message: 'Container etcd failed liveness probe', lastTimestamp: timeAt(59) };
    const events = JSON.stringify({ items: [{ ...event, involvedObject: { uid: 'restarted' } }] });
    const output = async (...args: readonly string[]) => Buffer.from(args[0] === 'get' ? events : etcdLine('3.4.1'));
    expect(await podRecords({ output }, { named: all[0], all }, START_MS + 80_000)).toMatchObject([
      { isRunning: true, sources: ['kubectl logs named'] },
      {
        sources: ['kubectl logs restarted --previous', 'kubectl logs restarted'],
        supervisor: { stopReason: { kind: 'probe' } },
      },
      {
        isRunning: false,
        sources: ['kubectl logs waiting'],
        supervisor: { restarts: { isBackingOff: true }, stopReason: undefined },
      },
    ]);
  });

  it("the advice about a static pod names its manifest, because the API server's pod is only a copy", async () => {
    const metadata = { name: 'etcd-n1', annotations: { 'kubernetes.io/config.mirror': '1' } };
    const containers = [{ name: 'etcd', resources: { limits: { memory: '1Gi' } } }];
    const named = readPod({ metadata, spec: { nodeName: 'n1', containers } });
    const [records] = await podRecords({ output: async () => Buffer.from('{}') }, { named, all: [named] });
    expect(records?.supervisor?.memoryLimit?.place).toBe("etcd's manifest on the node n1");
  });

  it("without the right to read logs, doctor still has the pod's status", async () => {
    const named = podWith('a', { state: { waiting: { reason: 'ErrImagePull', message: 'not found' } } });
    const output = (): Promise<Buffer> => Promise.reject(new Error('forbidden'));
    const [records] = await podRecords({ output }, { named, all: [named] });
    expect(records).toMatchObject({ log: undefined, unread: [{ error: 'forbidden' }] });
    expect(records?.supervisor?.advice.startProblem(undefined)?.text).toContain('ErrImagePull: not found');
  });
});
