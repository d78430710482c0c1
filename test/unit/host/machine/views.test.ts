import { readFileSync, rmSync, utimesSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { differenceText } from '../../../../src/host/machine/index.ts';
import { adviceFor } from '../../../../src/host/machine/member/advice.ts';
import { upgradeRequest } from '../../../../src/cli/command-parts/upgrade/facts.ts';
import { findLocalMember } from '../../../../src/host/machine/member/local-member.ts';
import { assessUpgrade } from '../../../../src/ecosystem/upgrade/index.ts';
import { textOf, warningOf } from '../../../support/advice.ts';
import { asArgs, DEBIAN_UNIT, manifest, nodeLayouts } from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { connect, edit, MANIFEST, node, ports } from '../../../support/host/local-node.ts';

const UNIT = '/etc/systemd/system/etcd.service';
const PACKAGED_UNIT = '/usr/lib/systemd/system/etcd.service';
const url = (port: number): string => `--listen-client-urls=http://127.0.0.1:${port}`;
const unit = (...args: string[]): string => `[Service]\nExecStart=/usr/bin/etcd ${args.join(' ')}\n`;
const pod = (args: string[], mounts = {}, more = {}): string =>
  manifest('etcd', [{ name: 'etcd', command: ['etcd', ...args], ...more }], mounts);
const find = (root: NodeRoot, member = '') => findLocalMember({ env: {}, userId: 0 }, { root: root.path, member });
const relative = (root: NodeRoot, text = ''): string => text.replaceAll(root.path, '');

describe('a member that runs', () => {
  it("--local uses the running process's address if the manifest has $(POD_IP)", () => {
    const env = [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
    const root = new NodeRoot({
      [MANIFEST]: pod(['--data-dir=/d', '--listen-client-urls=http://$(POD_IP):1'], {}, { env }),
    });
    root.process(5, ['etcd', '--data-dir=/d', url(1)], { ETCD_SERVICE_HOST: '127.0.0.9' });
    expect(find(root)).toMatchObject({ pid: '5', connection: { endpoints: ['http://127.0.0.1:1'] }, warnings: [] });
  });

  it.each([
    ['its data directory', ['--data-dir=/d', url(2)], ''],
    ['its client URL', ['--data-dir=/other', url(1)], ''],
    ['its control group', ['--data-dir=/other', url(2)], '0::/system.slice/etcd.service\n'],
  ])(
    '--local matches a running member to its systemd unit by %s, even after the unit was edited',
    async (_evidence, args, cgroup) => {
      const root = new NodeRoot({ [UNIT]: unit(...args), '/proc/5/cgroup': cgroup });
      root.process(5, ['etcd', '--data-dir=/d', url(1)]);
      const { endpoint, err } = await connect(root);
      expect(endpoint).toBe('http://127.0.0.1:1');
      expect(err).toMatch(/etcd\.service and process 5; .*\nWarning: etcd runs with .*, but will next start with /);
    },
  );

  it('--local reports settings that will change when the member restarts, but hides secret values and ignores bootstrap flags', () => {
    const root = new NodeRoot({
      [UNIT]: unit(
        '--data-dir=/d --name=a --force-new-cluster --auth-token=new-secret --initial-cluster-state=existing',
      ),
    });
    root.process(5, ['etcd', '--data-dir=/d/', '--auth-token=old-secret'], { ETCD_NAME: 'a', ETCD_DEBUG: 'true' });
    expect(find(root).differences.map((each) => relative(root, differenceText(each)))).toEqual([
      `etcd runs with --auth-token=(hidden), but will next start with --auth-token=(hidden) (${UNIT})`,
      `etcd runs with ETCD_DEBUG=true, but will next start without ETCD_DEBUG (${UNIT})`,
      `etcd runs without --force-new-cluster, but will next start with --force-new-cluster=true (${UNIT})`,
    ]);
  });

  it('--local reports that the manifest mounts a different data directory than the running member uses', () => {
    const args = ['--data-dir=/d', url(1)];
    const root = new NodeRoot({
      [MANIFEST]: pod(args, { '/d': '/restored' }),
      '/restored/a': '',
      '/proc/5/root/d/a': '',
    });
    root.process(5, ['etcd', ...args]);
    expect(find(root).differences.map(({ flag }) => flag)).toEqual(['data-dir']);
  });

  it('--local reports that the configuration file was modified after the member started', () => {
    const stat = `5 (etcd) S${' 0'.repeat(18)} 100000`;
    const root = new NodeRoot({ '/c.yml': 'name: a', '/proc/stat': 'btime 1000\n', '/proc/5/stat': stat });
    root.process(5, ['etcd', '--config-file=/c.yml']);
    utimesSync(root.at('/c.yml'), 1999, 1999);
    expect(find(root).warnings).toEqual([]);
    utimesSync(root.at('/c.yml'), 2010, 2010);
    expect(find(root).warnings).toEqual([warningOf(expect.stringContaining('c.yml was changed after etcd started'))]);
  });

  it('--local reaches a running member even if its manifest is broken', async () => {
    const root = new NodeRoot();
    root.process(5, ['etcd', ...asArgs((await nodeLayouts.kubeadm(root, ports)).flags)]);
    expect(find(root).warnings).toEqual([]);
    edit(root, MANIFEST, /spec:/g, 'spec: [');
    expect(await connect(root)).toMatchObject({
      endpoint: 'https://127.0.0.1:12379',
      err: expect.stringMatching(/Warning: etcd runs, but its manifest or unit file cannot be read: .*invalid YAML/),
    });
  });

  it("in Bitnami's container, --local reads the password from the file in ETCD_ROOT_PASSWORD_FILE", async () => {
    const root = new NodeRoot({ '/password': 'pw\n' });
    root.process(5, ['etcd'], { BITNAMI_APP_NAME: 'etcd' });
    const { config } = await connect(root, '--local', { ETCD_ROOT_PASSWORD_FILE: '/password' });
    expect(config?.user).toEqual({ name: 'root', password: 'pw' });
  });
});

describe('the choice of the member', () => {
  it("--local treats a systemd unit and its alias as one unit, and applies the alias's drop-in files", () => {
    const root = new NodeRoot({
      [PACKAGED_UNIT]: DEBIAN_UNIT,
      '/etc/default/etcd': 'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1',
      '/etc/hostname': 'node7\n',
      '/etc/systemd/system/etcd2.service.d/a.conf': '[Service]\nEnvironment=ETCD_DEBUG=true',
    });
    root.link('/etc/systemd/system/etcd2.service', PACKAGED_UNIT);
    const { nextStart, connection } = find(root);
    expect(connection.endpoints).toEqual(['http://127.0.0.1:1']);
    expect(Object.fromEntries(nextStart?.env ?? [])).toMatchObject({ ETCD_NAME: 'node7', ETCD_DEBUG: 'true' });
    root.link(UNIT, '/dev/null');
    expect(() => find(root)).toThrow('no etcd member was found');
  });

  it("--local prefers a running etcd process to a stopped systemd unit, unless that unit's data directory has a database", () => {
    const root = new NodeRoot({ [UNIT]: unit('--data-dir=/d', url(1)) });
    expect(find(root).connection.endpoints).toEqual(['http://127.0.0.1:1']);
    root.process(5, ['etcd', '--data-dir=/other', url(2)]);
    expect(find(root).connection.endpoints).toEqual(['http://127.0.0.1:2']);
    root.put('/d/member/snap/db');
    expect(find(root)).toMatchObject({ running: undefined, connection: { endpoints: ['http://127.0.0.1:1'] } });
  });

  it("--local still chooses the node's own member, not an application's etcd pod, after the member's data was wiped", async () => {
    const root = await node('kubeadm');
    rmSync(root.at('/var/lib/etcd/member'), { recursive: true });
    root.process(5, ['etcd', '--data-dir=/data', '--advertise-client-urls=http://127.0.0.9:1']);
    root.link('/proc/5/ns/net', 'net:[2]');
    root.link('/proc/self/ns/net', 'net:[1]');
    expect(find(root)).toMatchObject({ distribution: 'kubeadm', running: undefined });
  });

  it("--local-member accepts a member's etcd name", async () => {
    const root = await node('kubeadm', 'debian');
    edit(root, '/etc/default/etcd', 'node1', 'other');
    expect(['node1', 'other'].map((name) => find(root, name).distribution)).toEqual(['kubeadm', 'debian']);
    expect(() => find(root, 'third')).toThrow('this node has no member third');
  });

  it('--local reports a copy of the manifest in which the pod was renamed', async () => {
    const root = await node('kubeadm');
    const text = readFileSync(root.at(MANIFEST), 'utf8').replace('name: etcd', 'name: etcd-old');
    const copy = root.put('/etc/kubernetes/manifests/old.yaml', text);
    expect(find(root).manifestCopies).toEqual([copy]);
  });
});

describe('the advice to set a flag', () => {
  it.each([
    [
      MANIFEST,
      pod(['--snapshot-count=9']),
      `change --snapshot-count to --snapshot-count=1 in ${MANIFEST}, and also in etcd.local.extraArgs `,
    ],
    [MANIFEST, pod(['--name=a']), `add --snapshot-count=1 in ${MANIFEST}, and also in etcd.local.extraArgs `],
    [UNIT, unit('--name=a'), `add --snapshot-count=1 in ${UNIT} (then run systemctl daemon-reload)`],
    [PACKAGED_UNIT, DEBIAN_UNIT, 'add ETCD_SNAPSHOT_COUNT=1 in a drop-in file (systemctl edit etcd.service)'],
    [
      '/etc/default/etcd',
      'ETCD_SNAPSHOT_COUNT=9',
      'change ETCD_SNAPSHOT_COUNT to ETCD_SNAPSHOT_COUNT=1 in /etc/default/etcd',
    ],
    ['/etc/etcd/etcd.conf.yml', 'name: a', 'add snapshot-count: 1 in /etc/etcd/etcd.conf.yml'],
    [
      '/var/lib/rancher/k3s/server/db/etcd/config',
      'name: a',
      'add snapshot-count=1 through etcd-arg in /etc/rancher/k3s/config.yaml',
    ],
  ])('the advice on how to set a flag suits a member that is configured in %s (case %#)', (path, text, advice) => {
    const root = new NodeRoot({ [path]: text });
    expect(relative(root, find(root).advice?.setFlag('snapshot-count', '1'))).toContain(advice);
  });
});

describe("the advice to set a flag through a distribution's own settings", () => {
  const definition = { kind: 'process', source: '/proc/7', settings: [], configFile: undefined } as const;

  it.each([
    ['k0s', 'add snapshot-count: "1" through spec.storage.etcd.extraArgs'],
    ['talos', 'add snapshot-count: "1" through cluster.etcd.extraArgs'],
  ] as const)('the advice for %s has the name of the flag without dashes', (distribution, advice) => {
    expect(adviceFor(distribution, definition).setFlag('snapshot-count', '1')).toContain(advice);
    expect(adviceFor(distribution, definition).setFlag('snapshot-count', undefined)).toMatch(/^remove snapshot-count /);
  });

  it.each([
    ['talos', 'listen-client-urls'],
    ['k3s', 'peer-cert-file'],
  ] as const)('the advice says that the settings of %s cannot change --%s', (distribution, flag) => {
    expect(adviceFor(distribution, definition).setFlag(flag, 'x')).toContain('cannot change it');
  });

  it("the advice for a variable says that kubeadm's older configurations have no extraEnvs", () => {
    expect(adviceFor('kubeadm', definition).origin('variable')).toMatch(/extraEnvs.*only v1beta4.*extraArgs/);
  });
});

describe('the check of an upgrade', () => {
  const REMOVED = '--experimental-compaction-batch-limit=5';

  /** Returns the obstacles for 3.7 that do not depend on the data, which these nodes lack. */
  function obstaclesOf(root: NodeRoot, version = '3.6.14'): string[] {
    const members = [{ ...upgradeRequest('3.7', find(root)).local, name: 'm', version, stored: undefined }];
    const facts = { clusterVersion: '3.6', isAuthEnabled: false, size: 1, members, obstacles: [] };
    return assessUpgrade(facts, '3.7')
      .obstacles.filter(({ code }) => code !== 'not-checked')
      .map(({ level, code, text, fix }) => relative(root, `${level} ${code}: ${text}: ${textOf(fix ?? '')}`));
  }

  it.each([
    ['both views', [REMOVED], [REMOVED], ['fail removed-setting']],
    ['only the next start', [REMOVED], [], ['warn definition-differs', 'fail removed-setting']],
    ['only the process', [], [REMOVED], ['warn definition-differs', 'warn removed-setting']],
    ['neither view', [], [], []],
  ])('the upgrade check reports a removed flag that is in %s', (_views, defined, running, expected) => {
    const root = new NodeRoot({ [UNIT]: unit('--data-dir=/d', ...defined) });
    root.process(5, ['etcd', '--data-dir=/d', ...running]);
    expect(obstaclesOf(root).map((line) => line.split(':')[0])).toEqual(expected);
  });

  it('the upgrade check fails for a removed flag that a start script adds to the process', () => {
    const root = new NodeRoot({ [UNIT]: '[Service]\nEnvironment=ETCD_DATA_DIR=/d\nExecStart=/usr/local/bin/start-it' });
    root.process(5, ['etcd', REMOVED], { ETCD_DATA_DIR: '/d' });
    expect(obstaclesOf(root)).toEqual([
      expect.stringMatching(/^fail removed-setting: .*which the running process has/),
    ]);
  });

  it('the upgrade check fails if the next start would use another data directory', () => {
    const root = new NodeRoot({ [UNIT]: unit('--data-dir=/new', url(1)) });
    root.process(5, ['etcd', '--data-dir=/d', url(1)]);
    expect(obstaclesOf(root)).toEqual([expect.stringMatching(/^fail definition-differs: .* \/d, .* \/new /)]);
  });

  it("the upgrade check warns about a copy of the manifest, and its fixes mention kubeadm's extraArgs and imageTag", () => {
    const root = new NodeRoot({ [MANIFEST]: pod([REMOVED]), [`${MANIFEST}.bak`]: pod([]) });
    expect(obstaclesOf(root, '3.6.0')).toEqual([
      expect.stringMatching(/^warn manifest-copy: the kubelet also reads \S+etcd\.yaml\.bak/),
      expect.stringMatching(/ least-patch: .*etcd\.local\.imageTag/),
      expect.stringMatching(/^fail removed-setting: .*etcd\.yaml: .*etcd\.local\.extraArgs/),
    ]);
  });
});
