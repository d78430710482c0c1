/** The steps that doctor prints with the real advice for kubeadm's and systemd's layouts. */
import { expect, it } from 'vitest';
import { spansOf } from '../../../../src/base/advice/render.ts';
import type { Advice } from '../../../../src/base/index.ts';
import { layOut, NEED } from '../../../../src/cli/command-parts/doctor/screen/rows.ts';
import { nodeAdvice } from '../../../../src/cli/commands/doctor/node-advice.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { findLocalMember } from '../../../../src/host/machine/index.ts';
import type { DataDirectory, LocalNode, NodeAdvice } from '../../../../src/host/machine/facts/index.ts';
import { diagnose } from '../../../../src/operations/doctor/index.ts';
import type { Member } from '../../../../src/protocol/wire/index.ts';
import { manifest } from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { emptyData, servingNode, stoppedNode } from '../../operations/doctor/causes/scenes.ts';
import { answering, memberOf } from '../../operations/doctor/facts.ts';
import { dataOf, settingsOf } from '../../operations/doctor/node-facts.ts';
import { smallScreen } from '../../operations/doctor/screen-rules.ts';

const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const UNIT = '/etc/systemd/system/etcd.service';

/** Returns the advice for a node with these files, as if they were below `/`. */
function adviceOn(files: Record<string, string>): NodeAdvice {
  const root = new NodeRoot(files);
  const local = findLocalMember({ env: {}, userId: undefined }, { root: root.path, member: '' });
  const advice = nodeAdvice(local, local.definition!, local.advice!);
  const unrooted = <Value>(value: Value): Value => JSON.parse(JSON.stringify(value).replaceAll(root.path, ''));
  return { ...unrooted(advice), change: (edits) => unrooted(advice.change(edits)) };
}

const url = (id: number, port: number): string => `https://192.168.100.10${id}:${port}`;
const members = [1, 2, 3].map((id) =>
  memberOf(id, { name: `control-plane-${id}`, peerURLs: [url(id, 2380)], clientURLs: [url(id, 2379)] }),
);
const FIRST_NODE = {
  name: 'control-plane-1',
  'listen-client-urls': url(1, 2379),
  'advertise-client-urls': url(1, 2379),
  'listen-peer-urls': url(1, 2380),
  'initial-advertise-peer-urls': url(1, 2380),
  'initial-cluster': `control-plane-1=${url(1, 2380)},control-plane-2=${url(2, 2380)}`,
};
const stored = (clusterId: bigint, isBlank: boolean) =>
  dataOf(clusterId, { readList: () => ({ kind: 'list', members, isRemoved: false, holdsRemoval: true, isBlank }) });
const [OLD_ID, NEW_ID] = [0x1111_2222_3333_4444n, 0x5555_6666_7777_8888n];

it.each([
  ['data-lost', emptyData, members],
  ['data-lost', stored(NEW_ID, true), members],
  ['member-removed', stored(NEW_ID, false), members.slice(1)],
  ['foreign-data', stored(OLD_ID, false), members.slice(1)],
  ['foreign-data', stored(OLD_ID, false), members],
])("kubeadm's steps for rejoining fit the screen with their verdict: %s, case %#", async (code, data, listed) => {
  const { report, screen } = await onKubeadm(data, listed);
  expect(report.findings[0]?.code).toBe(code);
  expect(oneLine(screen)).toMatch(/etcdctl member (add|replace) .*--initial-cluster=.*manifest back/);
  expect(heightOf(screen), screen).toBeLessThanOrEqual(23);
});

const ALL_KEYS_GONE = answering('not-contradicted', undefined, 'all-keys');
const addedAgain = [{ ...members[0]!, ID: 11n, name: '', clientURLs: [] }, ...members.slice(1)];
const damaged = { ...stored(NEW_ID, false), databaseGap: () => ({ index: 5n, start: 9n }) };

it.each([
  ['is stopped', stored(NEW_ID, false), members, /let the kubelet start etcd/],
  ['was removed', stored(NEW_ID, false), members.slice(1), /member\.old-.*etcdctl doctor --only-endpoints=/],
  ['was removed and added again', stored(NEW_ID, false), addedAgain, /member\.old-.*manifest back/],
  ['is damaged', damaged, members, /member\.old-.*etcdctl doctor --only-endpoints=/],
])("both cases of a doubt fit the screen if kubeadm's member %s", async (_, data, listed, steps) => {
  const { screen } = await onKubeadm(data, listed, ALL_KEYS_GONE);
  expect(oneLine(screen)).toMatch(/if the other members have kept their own data .* save both sides/);
  expect(oneLine(screen)).toMatch(steps);
  expect(heightOf(screen), screen).toBeLessThanOrEqual(23);
});

it('if the cluster needs a login, the screen asks for it, and has no other step', async () => {
  const refuse = () => Promise.reject(new ClientError('rpc', 'etcdserver: user name is empty'));
  const { screen } = await onKubeadm(stored(NEW_ID, false), members, refuse);
  expect(oneLine(screen)).toContain('first run doctor again with --user');
  expect(screen).not.toContain('kubelet');
});

it('the step that moves the manifest away first makes the folder for it', async () => {
  expect(oneLine((await onKubeadm(emptyData, members)).screen)).toContain(
    `run \`mkdir -p /etc/kubernetes/manifests.stopped\`, and stop etcd by moving ${MANIFEST} there`,
  );
});

const oneLine = (screen: string): string => screen.replaceAll(/[\s\\]+/g, ' ');
const heightOf = (screen: string): number => screen.match(/.{1,80}|^$/gm)!.length;

async function onKubeadm(data: DataDirectory, listed: readonly Member[], containment = answering('contains')) {
  // Printed commands repeat the flags of an alias.
  const [cacert, cert, key] = ['ca.crt', 'peer.crt', 'peer.key'].map((name) => `/etc/kubernetes/pki/etcd/${name}`);
  const print = (value: Advice) => spansOf(value, { connection: { flags: { local: true, cacert, cert, key } } });
  const command = ['etcd', '--cert-file=/etc/kubernetes/pki/etcd/server.crt', '--initial-cluster=a'];
  const advice = adviceOn({ [MANIFEST]: manifest('etcd', [{ name: 'etcd', command }]) });
  const askPeer: LocalNode['askPeer'] = async (asked) =>
    asked === url(1, 2380) ? undefined : { clusterId: NEW_ID, members: listed };
  const facts = stoppedNode({
    advice,
    data,
    askPeer,
    settings: { ...settingsOf(FIRST_NODE), source: MANIFEST },
    network: undefined,
  })();
  const report = await diagnose({ ...facts, print, containment }, { checks: ['node'] }, 0);
  return { report, screen: smallScreen(report) };
}

it('evidence gives way to a long fix before the verdict scrolls off the screen', () => {
  const row = (label: string, height: number) => ({ label, text: Array<string>(height).fill('x'), need: NEED.always });
  const labelsWith = (height: number) =>
    layOut(
      [
        row('', 1),
        { ...row('last run', 2), givesWay: true },
        row('FAIL', 2),
        {
          ...row('fix', 0),
          steps: Array.from({ length: height }, () => ({ kind: 'text' as const, text: 'x'.repeat(60) })),
        },
      ],
      80,
      23,
    ).labels;
  expect([labelsWith(18), labelsWith(19)]).toEqual([
    ['', 'last run', 'FAIL', 'fix'],
    ['', 'FAIL', 'fix'],
  ]);
});

const fixesOf = async (node: Partial<LocalNode>): Promise<string> =>
  (await diagnose(servingNode(node)(), { checks: ['node'] }, 0)).findings.map(({ fix }) => fix).join('\n');

const DIFFERENCE = { kind: 'folder', flag: 'data-dir', now: '/a', next: '/b', file: 'etcd.yaml' } as const;

it('the restart that applies an edited unit comes after a reload of systemd', async () => {
  const advice = adviceOn({ [UNIT]: '[Service]\nExecStart=/usr/bin/etcd\n' });
  expect(await fixesOf({ advice, differences: [DIFFERENCE] })).toMatch(/daemon-reload`; then restart etcd/);
});

it('a second manifest comes before the settings that differ because of it, and the screen advises no restart', async () => {
  const facts = servingNode({ differences: [DIFFERENCE], duplicates: ['etcd.yaml.bak'] })();
  const screen = smallScreen(await diagnose(facts, { checks: ['node'] }, 0));
  expect(screen).toMatch(/^fix .*move it out of that folder[^]*^effects +definition differs/m);
  expect(screen).not.toMatch(/\brestart\b/);
});
