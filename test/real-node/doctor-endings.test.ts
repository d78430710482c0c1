/** `doctor --local` names what ends etcd under the real systemd and the real kubelet, and its first fix cures that. */
import { expect, it } from 'vitest';
import { BUILDS, describeOnNode, GO_ETCDCTL, type RealNode } from '../support/real-node/index.ts';

interface Entry {
  readonly check: string;
  readonly level: string;
  readonly code: string;
  readonly text?: string;
  readonly fix?: string;
  readonly values?: Readonly<Record<string, string | number>>;
}

interface Report {
  readonly ok: boolean;
  readonly checks: readonly Entry[];
  readonly first_fix?: string;
  readonly members?: readonly { readonly uptime_ms?: number }[];
}

/** The machine is shared with the node's own load, so the checks of speed would depend on chance. */
const DOCTOR = '--skip=disk,load,network doctor --write-out=json';

async function doctor(node: RealNode, connection: string = '--local'): Promise<Report & { readonly code: number }> {
  const { code, out } = await node.run(`etcdctl ${connection} ${DOCTOR}`);
  return { ...JSON.parse(out), code };
}

/** Runs doctor once. It has to fail, and its first fix has to be that of the code. Returns that finding and the report. */
async function diagnosis(
  node: RealNode,
  code: string,
  connection?: string,
): Promise<Entry & { readonly report: Report }> {
  const report = await doctor(node, connection);
  const first = report.checks.find(({ fix }) => fix !== undefined && fix === report.first_fix);
  expect(first, JSON.stringify(report.checks)).toMatchObject({ code, level: 'fail' });
  expect(report.code).not.toBe(0);
  return { ...first!, report };
}

/** Kills etcd three times. Returns the uptime in seconds after which the manual calls such a loop over. */
async function killThrice(node: RealNode, running: () => Promise<unknown>): Promise<number> {
  const killsMs: number[] = [];
  for (let count = 0; count < 3; count++) {
    await node.must('pid=$(pgrep -xo etcd); kill -KILL $pid; while [ -d /proc/$pid ]; do sleep 0.1; done');
    killsMs.push(Date.now());
    await running();
  }
  const periods = killsMs.slice(1).map((timeMs, at) => Math.ceil((timeMs - killsMs[at]!) / 1000) + 3);
  return Math.max(60, 3 * Math.max(...periods));
}

const hasRunFor = (node: RealNode, seconds: number): Promise<string> =>
  node.until(`[ $(ps -o etimes= -p $(pgrep -xo etcd)) -gt ${seconds} ]`);

const HEALTHY = { code: 0, log: ['ok'] };

async function verdict(node: RealNode, connection?: string): Promise<{ code: number; log: string[] }> {
  const { code, checks } = await doctor(node, connection);
  return { code, log: checks.filter(({ check }) => check === 'log').map((each) => each.text ?? each.code) };
}

/** What `doctor --log` finds in the unit's journal, apart from the slowness of a busy machine. */
async function findingsInJournal(node: RealNode): Promise<Entry[]> {
  const { out } = await node.run('journalctl --sync; journalctl -u etcd -o json | etcdctl doctor --log=- -w=json');
  const { checks }: Report = JSON.parse(out);
  const ignored = ['ok', 'end-of-log', 'slow-requests', 'disk-stalls'];
  return checks.filter(({ code }) => !ignored.includes(code));
}

/** Runs the `systemctl` commands of a fix, as the operator would after the edit that the fix describes. */
async function runCommands(node: RealNode, fix: string = ''): Promise<void> {
  await node.must(
    [...fix.matchAll(/`(systemctl (?:daemon-reload|reset-failed|start|restart)[^`]*)`/g)]
      .map(([, command]) => command)
      .join('\n'),
  );
}

const groups = (pattern: RegExp, text: string = ''): string[] => {
  expect(text).toMatch(pattern);
  return pattern.exec(text)?.slice(1) ?? [];
};

/** Writes about 40 MB. A read of all keys then needs several times as much memory. */
const fill = (etcdctl: string): string =>
  `head -c 750000 /dev/urandom | base64 -w0 >/tmp/value; for i in $(seq 40); do ${etcdctl} put /big/$i </tmp/value; done`;

/** Reads all keys several times at once, until etcd's process has been replaced or is gone. */
const overload = (etcdctl: string): string => `pid=$(pgrep -xo etcd)
  while [ -d /proc/$pid ]; do for i in 1 2 3 4 5 6; do ${etcdctl} get /big/ --prefix >/dev/null 2>&1 & done; wait; done`;

describeOnNode('doctor under systemd', { kind: 'systemd' }, (node) => {
  const etcdctl = GO_ETCDCTL.systemd;
  const running = (): Promise<string> => node.until(`systemctl is-active etcd && ${etcdctl} endpoint health`);
  const restart = (): Promise<string> => node.must('systemctl reset-failed etcd; systemctl restart etcd');

  it.each(BUILDS)('a healthy unit passes, also right after five planned restarts (%s build)', async (build) => {
    await node.install(build);
    for (let count = 0; count < 5; count++) await restart();
    expect(await verdict(node)).toEqual(HEALTHY);
    expect(await findingsInJournal(node)).toEqual([]);
    expect((await doctor(node)).members).toEqual([expect.objectContaining({ uptime_ms: expect.any(Number) })]);
  });

  it('doctor names a misspelt flag of a unit, and passes once the flag is corrected', async () => {
    await node.must('echo DAEMON_ARGS=--snapshot-cuont=5000 >>/etc/default/etcd; ! systemctl restart etcd');
    const { text, fix } = await diagnosis(node, 'setting-refused');
    expect(text).toContain('snapshot-cuont');
    expect(fix).toMatch(/--snapshot-count.*\/etc\/default\/etcd|\/etc\/default\/etcd.*--snapshot-count/);
    await node.must('sed -i s/snapshot-cuont/snapshot-count/ /etc/default/etcd');
    await runCommands(node, fix);
    expect(await verdict(node)).toEqual(HEALTHY);
  });

  it("doctor quotes systemd's error if etcd is never started, and passes once the unit is corrected", async () => {
    const dropIn = '/etc/systemd/system/etcd.service.d/user.conf';
    await node.write(dropIn, '[Service]\nGroup=absent\n');
    await node.must('systemctl daemon-reload; systemctl reset-failed etcd; ! systemctl restart etcd');
    const { text, fix } = await diagnosis(node, 'never-started');
    expect(text).toMatch(/GROUP|group/);
    await node.must(`rm ${dropIn}`);
    await runCommands(node, fix);
    expect(await verdict(node)).toEqual(HEALTHY);
  });

  it('doctor names a failing ExecStartPre=, on the node and in the journal, and passes once it is removed', async () => {
    const dropIn = '/etc/systemd/system/etcd.service.d/pre.conf';
    await node.write(dropIn, '[Service]\nExecStartPre=/bin/false\n');
    await node.must(
      'systemctl daemon-reload; systemctl reset-failed etcd; ! systemctl restart etcd; journalctl --sync',
    );
    const { text, fix } = await diagnosis(node, 'never-started');
    expect(text).toContain('before etcd has failed');
    expect(await findingsInJournal(node)).toEqual([expect.objectContaining({ code: 'never-started', text })]);
    await node.must(`rm ${dropIn}`);
    await runCommands(node, fix);
    expect(await verdict(node)).toEqual(HEALTHY);
    expect(await findingsInJournal(node)).toEqual([]);
  });

  it("doctor names a unit's memory limit beside the database's size, and passes once the limit is raised", async () => {
    const dropIn = '/etc/systemd/system/etcd.service.d/memory.conf';
    await node.write(dropIn, '[Service]\nMemoryMax=150M\nMemorySwapMax=0\nStartLimitBurst=100\n');
    await node.must(`${fill(etcdctl)}; systemctl daemon-reload; systemctl restart etcd`);
    for (let count = 0; count < 3; count++) {
      await node.run(overload(etcdctl));
      await running();
    }
    const { text, fix, report } = await diagnosis(node, 'memory-limit');
    expect(text).toMatch(/MemoryMax is 157 MB, and its database has \d+ MB/);
    expect(report.checks.map(({ code }) => code)).toContain('restart-loop');
    const [value, file] = groups(/^set MemoryMax=(\w+) in (\S+),/, fix);
    await node.must(`sed -i 's/^MemoryMax=.*/MemoryMax=${value}/' ${file}`);
    await runCommands(node, fix);
    await node.must(
      `for i in 1 2 3 4 5 6; do ${etcdctl} --command-timeout=1m get /big/ --prefix >/dev/null & done; wait`,
    );
    expect(await verdict(node)).toEqual(HEALTHY);
    await node.must(`rm ${dropIn}; systemctl daemon-reload`);
  });

  it('doctor reports repeated kills of a unit while etcd is up, and passes after the kills have stopped', async () => {
    await restart();
    const overAfter = await killThrice(node, running);
    const { text, fix, values } = await diagnosis(node, 'restart-loop');
    expect(text).toMatch(/ended 3 times within .*, about every .*killed with SIGKILL/);
    expect(values).toMatchObject({ count: 3, reason: 'killed' });
    expect(fix).toContain('find out what kills etcd, and stop it');
    // The journal has microseconds, and the two ways to read it may round them differently.
    const alike = { ...values, period_ms: expect.closeTo(Number(values?.['period_ms']), -1) };
    expect(await findingsInJournal(node)).toMatchObject([{ code: 'restart-loop', level: 'fail', values: alike }]);
    await hasRunFor(node, overAfter);
    expect(await verdict(node)).toEqual(HEALTHY);
  });
});

describeOnNode('doctor under the kubelet', { kind: 'kubeadm' }, (node) => {
  const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
  const PKI = '/etc/kubernetes/pki/etcd';
  const files = `--cacert=${PKI}/ca.crt --cert=${PKI}/healthcheck-client.crt --key=${PKI}/healthcheck-client.key`;
  const etcdctl = `${GO_ETCDCTL.kubeadm} ${files}`;
  const throughKubectl = `--kube-pod=kube-system/etcd-control-plane-1 ${files}`;
  const running = (): Promise<string> => node.until(`${etcdctl} endpoint health`);
  /** The kubelet must not see a half-written manifest, or sed's temporary file. */
  const edit = (script: string): Promise<string> =>
    node.must(`sed -E '${script}' ${MANIFEST} >/etc/new; mv /etc/new ${MANIFEST}`);

  it.each(BUILDS)('a healthy static pod passes, on the node and through kubectl (%s build)', async (build) => {
    await node.install(build);
    expect(await verdict(node)).toEqual(HEALTHY);
    expect(await verdict(node, throughKubectl)).toEqual(HEALTHY);
  });

  it('doctor reads the log of a crash-looping etcd pod through kubectl', async () => {
    const command = ['etcd', '--name=app', '--listen-client-urls=http://127.0.0.1:12379', '--snapshot-cuont=5'];
    const image = (await node.must(`awk '/image:/ { print $2 }' ${MANIFEST}`)).trim();
    const spec = { hostNetwork: true, nodeName: 'control-plane-1', containers: [{ name: 'etcd', image, command }] };
    await node.write(
      '/root/pod.json',
      JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec }),
    );
    await node.until('kubectl apply -f /root/pod.json');
    // A loop needs three ends. After two restarts, the status may still show the third run as running.
    await node.until(
      'kubectl get pod app -o json | jq -e ".status.containerStatuses[0] | .restartCount >= 3 and .state.running == null"',
    );
    const { text, report } = await diagnosis(node, 'setting-refused', '--kube-pod=default/app');
    expect(text).toContain('snapshot-cuont');
    expect(report.checks).toContainEqual(expect.objectContaining({ code: 'restart-loop' }));
    await node.must('kubectl delete pod app --now');
  });

  it('a static pod passes right after three planned restarts', async () => {
    // An API server without etcd makes the kubelet wait for its requests, which would only slow the next tests down.
    await node.must('mv /etc/kubernetes/manifests/kube-* /root');
    for (let count = 0; count < 3; count++) {
      await node.must(`mv ${MANIFEST} /root`);
      await node.until('! pgrep -x etcd');
      await node.must(`mv /root/etcd.yaml ${MANIFEST}`);
      await running();
    }
    expect(await verdict(node)).toEqual(HEALTHY);
  });

  it('doctor names a misspelt flag of a manifest, and passes once the flag is corrected', async () => {
    await edit('s/--snapshot-count/--snapshot-cuont/');
    await node.until('grep -rq "not defined" /var/log/pods/kube-system_etcd-*');
    const { text, fix } = await diagnosis(node, 'setting-refused');
    expect(text).toContain('snapshot-cuont');
    expect(fix).toContain('--snapshot-count');
    expect(fix).toContain(MANIFEST);
    await edit('s/--snapshot-cuont/--snapshot-count/');
    await running();
    expect(await verdict(node)).toEqual(HEALTHY);
  });

  it("doctor quotes the kubelet's error if etcd's image is missing, and passes once the image is corrected", async () => {
    await edit('s/(image: .*)/\\1-absent/');
    await node.until('! pgrep -x etcd && journalctl -u kubelet | grep "Error syncing pod.*-absent" >/dev/null');
    expect((await diagnosis(node, 'never-started')).text).toMatch(/the kubelet cannot start etcd: .*-absent/);
    await edit('s/-absent//');
    await running();
    expect(await verdict(node)).toEqual(HEALTHY);
  });

  it("doctor names a failing probe, and passes once etcd listens at the probe's address", async () => {
    await node.must(`cp ${MANIFEST} /root/etcd.yaml`);
    const impatient = 's/(failureThreshold:) .*/\\1 5/; s/(initialDelaySeconds|periodSeconds): .*/\\1: 1/';
    await edit(`s/(--listen-metrics-urls=.*):2381/\\1:2391/; ${impatient}`);
    await node.until(
      'ls /var/log/pods/kube-system_etcd-*/etcd/[1-9].log && grep -rq :2391 /var/log/pods/kube-system_etcd-*',
    );
    const { text, fix } = await diagnosis(node, 'probe-fails');
    expect(text).toMatch(/asks http:\/\/127\.0\.0\.1:2381\/\w+, but etcd does not listen there/);
    const [value] = groups(/--listen-metrics-urls=([\w:/.,]+\d)/, fix);
    await edit(`s|(--listen-metrics-urls=).*|\\1${value}|`);
    await node.until(`${etcdctl} endpoint health && ss -Hltn sport :2381 | grep -q .`);
    expect(await verdict(node)).toEqual(HEALTHY);
    await node.must(`mv /root/etcd.yaml ${MANIFEST}`);
    await node.until(`! ss -Hltn sport :2391 | grep -q . && ${etcdctl} endpoint health`);
  });

  it("doctor names a pod's memory limit beside the database's size, and passes once the limit is raised", async () => {
    await node.must(fill(etcdctl));
    await edit('s/^( *)requests:/\\1limits: {memory: 150Mi}\\n&/');
    const runsWithLimit = (bytes: number): Promise<string> =>
      node.until(`grep -q ${bytes} /var/lib/containerd/*.cri/containers/*/status && ${etcdctl} endpoint health`);
    await runsWithLimit(150 * 2 ** 20);
    for (let count = 0; count < 3; count++) {
      await node.run(overload(etcdctl));
      await running();
    }
    const { text, fix } = await diagnosis(node, 'memory-limit');
    expect(text).toMatch(/resources\.limits\.memory is 157 MB, and its database has \d+ MB/);
    const [value] = groups(new RegExp(`^set resources.limits.memory to (\\w+) in ${MANIFEST}`), fix);
    await edit(`s/memory: 150Mi/memory: ${value}/`);
    await runsWithLimit(Number.parseInt(value ?? '', 10) * 2 ** 30);
    expect(await verdict(node)).toEqual(HEALTHY);
  });

  it('doctor reports repeated kills of a pod while etcd is up, and passes after the kills have stopped', async () => {
    const overAfter = await killThrice(node, running);
    const { text, fix, values } = await diagnosis(node, 'restart-loop');
    expect(text).toMatch(/ended 3 times within .*, about every .*killed with SIGKILL/);
    expect(values).toMatchObject({ count: 3, reason: 'killed' });
    expect(fix).toContain('find out what kills etcd, and stop it');
    // The kubelet's garbage collection sometimes leaves only the log of the running container.
    await node.must('ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log | tail -n +2 | xargs rm');
    expect(await verdict(node)).toEqual({ code: 1, log: [expect.stringContaining('count comes from the kubelet')] });
    // Without a log, an end is dated by the next start. The kubelet's growing delay then lengthens the periods.
    const periodMs = Number((await diagnosis(node, 'restart-loop')).values?.['period_ms']);
    await hasRunFor(node, Math.max(overAfter, Math.ceil((3 * periodMs) / 1000) + 3));
    expect(await verdict(node)).toEqual(HEALTHY);
  });
});
