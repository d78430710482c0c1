/** The steps that doctor prints with the real advice for kubeadm's and systemd's layouts. */
import { expect, it } from 'vitest';
import { spansOf } from '../../../../src/base/advice/render.ts';
import type { Advice } from '../../../../src/base/index.ts';
import { layOut, NEED } from '../../../../src/cli/command-parts/doctor/screen/rows.ts';
import { nodeAdvice } from '../../../../src/cli/commands/doctor/node-advice.ts';
import { findLocalMember } from '../../../../src/host/machine/index.ts';
import type { LocalNode, NodeAdvice } from '../../../../src/host/machine/facts/index.ts';
import { diagnose } from '../../../../src/operations/doctor/index.ts';
import { manifest } from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { emptyData, servingNode, stoppedNode } from '../../operations/doctor/causes/scenes.ts';
import { memberOf } from '../../operations/doctor/facts.ts';
import { dataOf, settingsOf } from '../../operations/doctor/node-facts.ts';
import { smallScreen } from '../../operations/doctor/screen-rules.ts';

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
  // Printed commands repeat the flags of an alias.
  const [cacert, cert, key] = ['ca.crt', 'peer.crt', 'peer.key'].map((name) => `/etc/kubernetes/pki/etcd/${name}`);
  const print = (value: Advice) => spansOf(value, { connection: { flags: { local: true, cacert, cert, key } } });
  const command = ['etcd', '--cert-file=/etc/kubernetes/pki/etcd/server.crt', '--initial-cluster=a'];
  const advice = adviceOn({ '/etc/kubernetes/manifests/etcd.yaml': manifest('etcd', [{ name: 'etcd', command }]) });
  const askPeer: LocalNode['askPeer'] = async (asked) =>
    asked === url(1, 2380) ? undefined : { clusterId: NEW_ID, members: listed };
  const facts = stoppedNode({ advice, data, askPeer, settings: settingsOf(FIRST_NODE), network: undefined })();
  const report = await diagnose({ ...facts, print }, { checks: ['node'] }, 0);
  const screen = smallScreen(report);
  expect(report.findings[0]?.code).toBe(code);
  expect(screen.replaceAll(/[\s\\]+/g, ' ')).toMatch(
    /etcdctl member (add|replace) .*--initial-cluster=.*manifest back/,
  );
  expect(screen.match(/.{1,80}|^$/gm)!.length, screen).toBeLessThanOrEqual(23);
});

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
