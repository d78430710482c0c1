/** `--local`, `doctor` and a restore on a host whose etcd runs in real Docker. Go's etcdctl says what is true. */
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { BUILDS, describeOnNode, GO_ETCDCTL, type RealNode } from '../support/real-node/index.ts';
import { indentedLines, OPERATORS, paste, recoverySteps, restoreByPrintedSteps } from './paste.ts';

interface Finding {
  readonly code: string;
  readonly level: string;
  readonly text: string;
  readonly fix?: string;
}

const GO = `ETCDCTL_API=3 ${GO_ETCDCTL.docker}`;
const ETCD = 'etcd:1 etcd --name=m1 --data-dir=/data';
const VOLUME = '/var/lib/docker/volumes/data/_data';

/** The machine is shared with the node's own load, so the checks of speed would depend on chance. */
async function doctor(node: RealNode, launcher = '', flags = '--local') {
  const { code, out } = await node.run(`${launcher} etcdctl ${flags} --skip=disk,load,network doctor --write-out=json`);
  const checks: readonly Finding[] = JSON.parse(out).checks;
  // Whether Debian's release of etcd has known faults is not up to these tests.
  const findings = checks.filter((each) => ['fail', 'warn'].includes(each.level) && each.code !== 'release-data-fault');
  return { code, checks, findings, named: (wanted: string) => findings.find((each) => each.code === wanted) };
}

const commandsIn = (finding: Finding | undefined): string[] =>
  [...(finding?.fix ?? '').matchAll(/(?:run|with) `([^`]+)`/g)].flatMap(([, command]) => command ?? []);

describeOnNode('etcd in Docker', { kind: 'docker' }, (node) => {
  const healthy = (): Promise<string> => node.until(`${GO} endpoint health`);
  const create = (flags: string, command = ETCD): Promise<string> =>
    node.must(`docker run --detach --name=etcd --network=host ${flags} ${command}`);
  const inspect = (field: string): string => `docker inspect --format='{{.${field}}}' etcd`;

  beforeEach(async () => {
    await node.must(`docker ps --all --quiet | xargs -r docker rm --force; docker volume prune --force
      rm -rf /srv/data /root/now.db /home/*/now.db`);
    await node.install('standalone');
  });

  it.each(BUILDS)('a healthy container passes with the %s build, also after three planned restarts', async (build) => {
    await node.install(build);
    await create('--restart=always --volume=data:/data');
    await healthy();
    expect(await doctor(node)).toMatchObject({ code: 0, findings: [] });
    for (let count = 0; count < 3; count++) {
      await node.must('docker restart etcd');
      await healthy();
    }
    const { code, findings, checks } = await doctor(node);
    expect({ code, findings }).toEqual({ code: 0, findings: [] });
    expect(checks).toContainEqual(expect.objectContaining({ check: 'log', level: 'ok' }));
  });

  it('doctor names the memory limit of a container in a loop of kills, and the printed command cures it', async () => {
    await create('--restart=always --memory=100m --memory-swap=100m --volume=data:/data');
    await healthy();
    await node.must('head -c 700000 /dev/urandom | base64 -w0 >value');
    for (let count = 0; count < 15; count++) await node.until(`${GO} put /big/${count} <value`);
    const overload = `for i in $(seq 8); do ${GO} --command-timeout=5s get /big/ --prefix >/dev/null 2>&1 & done; wait`;
    await node.until(`${GO} endpoint health; ${overload}; (($(${inspect('RestartCount')}) >= 3))`);
    await healthy();

    const { code, named } = await doctor(node);
    expect([code, named('memory-limit')?.text]).toEqual([1, expect.stringContaining('--memory is 105 MB')]);
    expect(named('restart-loop')).toBeDefined();
    await paste(node, commandsIn(named('memory-limit')), {});
    const restarts = await node.must(inspect('RestartCount'));
    await node.must(overload);
    expect(await node.must(inspect('RestartCount'))).toBe(restarts);
    await node.must('docker restart etcd');
    await healthy();
    expect(await doctor(node)).toMatchObject({ code: 0, findings: [] });
  });

  it.each([
    ['has exited', '--restart=no', 'exited'],
    ['is restarting', '--restart=always', 'restarting'],
  ])(
    'doctor names the wrong owner of a volume while the container %s, and its commands cure it',
    async (_, policy, status) => {
      await node.must('mkdir /srv/data');
      await create(`${policy} --user=1001 --volume=/srv/data:/data`);
      await node.until(`${inspect('State.Status')} | grep -x ${status}`);
      const { code, named } = await doctor(node);
      expect([code, named('data-not-writable')?.text]).toEqual([
        2,
        expect.stringContaining('1001 cannot write /srv/data'),
      ]);
      await paste(node, commandsIn(named('data-not-writable')), {});
      await healthy();
      expect(await doctor(node)).toMatchObject({ code: 0, findings: [] });
    },
  );

  it('doctor reports data without a volume from the host, from inside the container, and while it is stopped', async () => {
    await create('--volume=/opt/package/dist/standalone/etcdctl:/usr/local/bin/etcdctl:ro --volume=/usr/lib:/lib:ro');
    await healthy();
    for (const launcher of ['', 'docker exec etcd']) {
      const { code, named } = await doctor(node, launcher);
      expect([code, named('data-outside-volumes')?.text]).toEqual([1, expect.stringContaining('directory /data is')]);
    }
    expect(await node.must('etcdctl help recovery')).not.toContain('/proc/');
    await node.must(`${GO} snapshot save now.db; docker stop etcd`);
    const refused = await node.run('etcdutl snapshot restore now.db --as m1 --data-dir /data --replace');
    expect(refused).toMatchObject({
      code: 1,
      err: expect.stringContaining('the container etcd has no volume for /data'),
    });
    await paste(node, commandsIn((await doctor(node)).named('data-outside-volumes')), {});
    await node.must('test -s in-container-*/member/snap/db');
  });

  it('doctor passes inside a container that has a volume', async () => {
    await create(
      '--volume=data:/data --volume=/opt/package/dist/standalone/etcdctl:/usr/local/bin/etcdctl:ro --volume=/usr/lib:/lib:ro',
    );
    await healthy();
    expect(await doctor(node, 'docker exec etcd')).toMatchObject({ code: 0, findings: [] });
  });

  it("--local does not take another container's etcd for a container whose port that etcd has taken", async () => {
    await node.must(`docker run --detach --name=other --network=host --volume=other:/data ${ETCD}`);
    await healthy();
    await create('--volume=data:/data');
    await node.must('docker wait etcd');
    expect(await node.run('etcdctl --local put a b')).toMatchObject({
      code: 1,
      err: expect.stringContaining('which cluster'),
    });
    expect((await node.run('etcdctl --local-member=etcd --command-timeout=1s put a b')).code).not.toBe(0);
    expect(await node.must(`${GO} get a`)).toBe('');
    expect((await doctor(node, '', '--local-member=etcd')).named('port-in-use')).toBeDefined();
  });

  it("doctor reads the journal's copy of the log, and prints a working command for a log that it cannot read", async () => {
    await create('--log-driver=journald --volume=data:/data');
    await healthy();
    await node.until('journalctl CONTAINER_NAME=etcd | grep "ready to serve"');
    expect((await doctor(node)).checks).toContainEqual(expect.objectContaining({ check: 'log', level: 'ok' }));
    await node.must('docker rm --force etcd');
    await create('--log-driver=local --volume=data:/data');
    await healthy();
    const [command = 'false'] =
      /docker logs.*/.exec(await node.must('etcdctl --local --skip=disk,load,network doctor')) ?? [];
    expect(await node.must(`${command} 2>&1`)).toContain('ready to serve');
  });

  it("doctor quotes Docker's reason for a container that cannot be started", async () => {
    await node.run('docker run --name=etcd --network=host --volume=data:/data etcd:1 /missing/etcd --data-dir=/data');
    expect((await doctor(node)).named('never-started')?.text).toMatch(/^Docker cannot start .*\/missing\/etcd/);
  });

  it("doctor reads the containers that have a kubelet's labels, although the pod's folder has no link to them", async () => {
    const folder = `/var/log/pods/kube-system_etcd-node1_${'a'.repeat(32)}/etcd`;
    const container = { name: 'etcd', command: ['etcd', '--name=m1', '--data-dir=/data'] };
    const volume = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
    const spec = {
      containers: [{ ...container, ...volume }],
      volumes: [{ name: 'data', hostPath: { path: '/srv/data' } }],
    };
    onTestFinished(async () => void (await node.must('rm -r /etc/kubernetes /var/log/pods')));
    await node.must(`mkdir -p ${folder} /etc/kubernetes/manifests /srv/data`);
    await node.write(
      '/etc/kubernetes/manifests/etcd.yaml',
      JSON.stringify({ kind: 'Pod', metadata: { name: 'etcd', namespace: 'kube-system' }, spec }),
    );
    const run = (number: number, command: string) =>
      node.run(`docker run --network=host --log-driver=journald --label=io.kubernetes.pod.name=etcd-node1 \\
        --label=io.kubernetes.container.logpath=${folder}/${number}.log etcd:1 ${command}`);

    await run(0, 'etcd --no-such-flag');
    await node.until('journalctl | grep no-such-flag');
    expect((await doctor(node)).named('setting-refused')?.text).toContain('no-such-flag');
    await run(1, '/missing/etcd');
    expect((await doctor(node)).named('never-started')?.text).toMatch(/^the kubelet cannot start .*\/missing\/etcd/);
  });

  it.each([
    ['root', 'help', 'node'],
    ['sudo', 'restore', 'standalone'],
  ] as const)(
    'as %s, etcd serves the restored data after the steps that %s prints, with the %s build',
    async (who, from, build) => {
      const operator = OPERATORS[who];
      await node.install(build);
      await node.must(`docker volume create data; chown 1001 ${VOLUME}`);
      await create('--restart=always --user=1001 --volume=data:/data');
      await healthy();
      await node.must(`${GO} put state good`);
      const { save, stop, restore } = await recoverySteps(node, operator);
      expect([stop, restore]).toEqual([[`${operator.sudo}docker stop etcd`], expect.stringContaining(VOLUME)]);
      await node.must(save, { user: operator.user });
      await node.must(`${GO} put state bad`);

      const running = await node.run(restore, { user: operator.user });
      expect([running.code, indentedLines(running.err, 4)]).toEqual([1, stop]);
      await restoreByPrintedSteps(node, operator, from);
      expect(await node.must(`${GO} get state --print-value-only`)).toBe('good\n');
      expect(await doctor(node)).toMatchObject({ code: 0, findings: [] });
    },
  );
});
