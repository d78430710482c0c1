/** Two of three members are lost, and an operator follows only the screens. Go's etcdctl judges the result. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, type TestContext } from 'vitest';
import { fixOn } from '../../integration/operations/doctor/incidents/read-screen.ts';
import { Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import { type EtcdRelease, findReleases, SERIES } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { printedCommands } from '../../support/printed-commands.ts';
import { eventually } from '../../support/until.ts';
import { type Node, startNodes } from './nodes.ts';
import { Operator, stepsIn, wayOutOn } from './operator.ts';

const OLD_KEYS = Array.from({ length: 60 }, (_, at) => `/key-${10 + at}-`);
const LOSSES = ['stopped', 'unreachable', 'wiped', 'damaged'] as const;
const SURVIVORS = ['runs', 'was restarted', 'is stopped'] as const;
const HAS_FIREWALL = spawnSync('unshare', ['-rmn', 'sh', '-c', 'ip link && nft list ruleset']).status === 0;

const CELLS = LOSSES.flatMap((loss) =>
  SURVIVORS.flatMap((state) => (loss === 'unreachable' ? [2] : [1, 2, 3]).map((first) => ({ loss, state, first }))),
);

/** Replaces the rules of the scene's firewall. */
async function setFirewall(scene: Scene, rules: readonly string[]): Promise<void> {
  const chain = `chain in { type filter hook input priority 0; ${rules.map((rule) => `${rule};`).join(' ')} }`;
  await scene.shell(`nft flush ruleset && nft 'table ip wall { ${chain}; }'`);
}

const cutOff = (scene: Scene, nodes: readonly Node[]): Promise<void> =>
  setFirewall(
    scene,
    nodes.map(({ host }) => `ip daddr ${host.address} drop`),
  );

const losesLeader = ({ host }: Node): Promise<void> =>
  eventually(async () => expect(await host.go('endpoint', 'status', '-w=fields')).toContain('"Leader" : 0\n'));

async function expectKeys(nodes: readonly Node[], newKeys: readonly string[]): Promise<void> {
  for (const { host } of nodes) {
    const keys = (await host.go('get', '/', '--prefix', '--keys-only')).split('\n').filter(Boolean);
    expect(keys, host.name).toEqual([...OLD_KEYS, ...newKeys]);
    expect((await host.go('member', 'list')).match(/, started, /g), host.name).toHaveLength(3);
    await host.go('put', 'written-after-the-cure', host.name);
  }
}

function suite(release: EtcdRelease): void {
  let origin: Scene;
  const snapshot = (): string => join(origin.directory, 'old.db');
  beforeAll(async () => {
    origin = new Scene(release);
    const host = await origin.one();
    for (const key of OLD_KEYS) await host.go('put', key, 'v'.repeat(500));
    await host.go('snapshot', 'save', snapshot());
    await host.stop();
  });
  afterAll(() => origin.end());

  async function withCluster(
    { skip }: TestContext,
    test: (scene: Scene, nodes: readonly [Node, Node, Node], operator: Operator) => Promise<void>,
  ): Promise<void> {
    if (!HAS_FIREWALL) skip('needs ip and nft in a network namespace');
    const scene = new Scene(release);
    let operator: Operator | undefined;
    try {
      const nodes = await startNodes(scene, snapshot());
      operator = new Operator(scene, nodes);
      await test(scene, nodes, operator);
    } catch (error) {
      console.error(operator?.transcript);
      throw error;
    } finally {
      await scene.end();
    }
  }

  for (const { loss, state, first } of CELLS) {
    const title = `with m1 and m3 ${loss}, while m2 ${state}, the screens lead from m${first} to three members with every key`;
    it.concurrent(title, { timeout: 400_000 }, (context) =>
      withCluster(context, async (scene, nodes, operator) => {
        const [m1, survivor, m3] = nodes;
        // m1 and the survivor have equal logs, and m3 is behind.
        await m3.host.stop();
        await survivor.host.go('put', '/newest', 'v');
        await m1.host.go('get', '/newest');
        for (const node of [m1, m3]) {
          await (loss === 'wiped' ? node.host.wipe() : node.host.stop());
          if (loss === 'damaged') node.damage(node === m1 ? '/key-20-' : '/key-50-');
          node.isReachable = loss !== 'unreachable';
        }
        if (loss === 'unreachable') await cutOff(scene, [m1, m3]);
        await (state === 'runs' ? losesLeader(survivor) : survivor.host.stop());
        if (state === 'was restarted') await operator.start(survivor);

        expect(await operator.cure(nodes[first - 1]!), 'whether the cure was a restore').toBe(loss !== 'stopped');
        for (const node of loss === 'unreachable' ? [m3, m1] : []) {
          await cutOff(scene, node === m3 ? [m1] : []);
          await operator.bringBack(node, survivor);
        }
        await expectKeys(nodes, ['/newest']);
      }),
    );
  }

  for (const verdict of ['drop', 'reject with tcp reset']) {
    it.concurrent(`on the small side of a partition ("${verdict}"), no unconditional step changes anything`, (context) =>
      withCluster(context, async (scene, nodes, operator) => {
        const [m1, m2, m3] = nodes;
        // All members connect from one address. After this restart, the source ports tell m2's connections apart.
        const useSourcePorts = (range: string) => scene.shell(`echo ${range} >/proc/sys/net/ipv4/ip_local_port_range`);
        await m2.host.stop();
        await scene.settles();
        await useSourcePorts('61000 65000');
        m2.start();
        await m2.host.serves();
        const peers = [`ip daddr ${m2.host.address}`, 'tcp sport 61000-65000'].map(
          (match) => `${match} tcp dport 9380 ${verdict}`,
        );
        await setFirewall(scene, peers);
        await losesLeader(m2);
        await m1.host.go('put', '/written-on-the-large-side', 'v');
        await setFirewall(scene, [...peers, `ip daddr != ${m2.host.address} tcp dport 9379-9381 ${verdict}`]);

        for (const flags of [operator.aliasFlags, ['--local']]) {
          const screen = await operator.doctor(m2, ...flags);
          expect(printedCommands(fixOn(screen)).filter((command) => command !== 'etcdctl doctor --local')).toEqual([]);
          expect(fixOn(screen)).not.toMatch(/\b(stop|restore|remove|replace|move|force)\b/);
          expect(wayOutOn(screen)).toBeDefined();
        }
        const [before, firstStep] = stepsIn(await operator.type(m2, 'etcdctl help recovery'));
        expect(before?.commands).toEqual([expect.stringMatching(/^etcdctl doctor --local/)]);
        expect(firstStep).toEqual({ text: expect.stringMatching(/^Make sure .* are off/), commands: [] });
        await setFirewall(scene, []);
        await expectKeys([m1, m2, m3], ['/written-on-the-large-side']);
      }));
  }
}

describeReleases(findReleases(process.env, SERIES).slice(0, 1), 'the loss of the majority of etcd', suite);
