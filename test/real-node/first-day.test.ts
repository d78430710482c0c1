/** Debian's package starts etcd on each host before anybody has configured it. */
import { execFileSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { fixOn } from '../integration/operations/doctor/incidents/read-screen.ts';
import { printedCommands } from '../support/printed-commands.ts';
import { describeOnNode, GO_ETCDCTL, RealNode } from '../support/real-node/index.ts';
import { OPERATORS, paste, recoverySteps } from './paste.ts';

const go = GO_ETCDCTL.systemd;
const addressOf = (at: number): string => `192.0.2.${11 + at}`;

/** Joins the nodes by a bridge that lies in the first node, and leads nowhere else. */
async function connect(first: RealNode, others: readonly RealNode[]): Promise<void> {
  await first.must('ip link add lan type bridge');
  for (const [at, other] of others.entries()) {
    const pair = ['link', 'add', `port${at}`, 'type', 'veth', 'peer', 'name', 'lan', 'netns', other.pid];
    execFileSync('nsenter', ['--target', first.pid, '--net', 'ip', ...pair]);
    await first.must(`ip link set port${at} master lan up`);
  }
  for (const [at, node] of [first, ...others].entries())
    await node.must(`ip address add ${addressOf(at)}/24 dev lan; ip link set lan up`);
}

const settingsOf = (at: number): string => `ETCD_NAME=m${at}
ETCD_LISTEN_CLIENT_URLS=http://${addressOf(at)}:2379,http://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=http://${addressOf(at)}:2379
ETCD_LISTEN_PEER_URLS=http://${addressOf(at)}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${addressOf(at)}:2380
ETCD_INITIAL_CLUSTER=${[0, 1, 2].map((each) => `m${each}=http://${addressOf(each)}:2380`).join(',')}
`;

function commandIn(text: string, words: string): string {
  const command = printedCommands(text).find((each) => each.includes(words));
  expect(command, text).toBeDefined();
  return command!;
}

describeOnNode("three hosts with Debian's package", { kind: 'systemd' }, (first) => {
  it('the printed steps make one cluster of three hosts, with the keys of the chosen host', async () => {
    const others = [1, 2].map(() => new RealNode({ kind: 'systemd' }));
    const nodes = [first, ...others];
    for (const node of others) {
      onTestFinished(() => node.remove());
      await node.boot();
    }
    await connect(first, others);
    for (const [at, node] of nodes.entries()) {
      await node.until(`${go} put key${at} value`);
      await node.write('/etc/default/etcd', settingsOf(at));
      await node.must('systemctl restart etcd');
    }

    const doctor = 'etcdctl doctor --local --skip=disk,load,network --command-timeout=30s';
    const screen = await first.run(`stty cols 80 rows 24; TERM=xterm NO_COLOR=1 ${doctor}`, { terminal: true });
    const fix = fixOn(screen.out.replaceAll('\r', '')).replaceAll(/FILE\b/g, 'side.db');
    expect(fix).toMatch(/Save each side on its own host.*choose the side to keep: etcdctl help recovery/);
    for (const node of nodes) await node.must(commandIn(fix, 'snapshot save'));
    const snapshot = Buffer.from(await nodes[1]!.must('base64 side.db'), 'base64');
    for (const node of nodes) await node.write('now.db', snapshot);

    const { stop, restore } = await recoverySteps(first, OPERATORS.root);
    for (const node of nodes) await paste(node, stop, {});
    // The file lists only its own member, at localhost. The help says to correct that with --peer.
    const peers = nodes.map((_, at) => `--peer m${at}=http://${addressOf(at)}:2380`);
    const rest = await first.must([restore, ...peers].join(' '));
    for (const [at, node] of others.entries()) await node.must(commandIn(rest, `--as m${at + 1}`));
    for (const node of nodes) await node.must(/systemctl start [\w .-]+/.exec(rest)![0]);

    for (const node of nodes) expect((await node.until(`${go} get --prefix key --keys-only`)).trim()).toBe('key1');
    expect((await first.must(`${go} member list`)).match(/, started, /g)).toHaveLength(3);
    expect(await first.run(doctor)).toMatchObject({ code: 0 });
  });
});
