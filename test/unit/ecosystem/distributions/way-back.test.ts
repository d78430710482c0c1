import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { distributions, type Returning, wayBack } from '../../../../src/ecosystem/distributions/index.ts';
import { textOf } from '../../../support/advice.ts';

const LISTED = { id: 0xabn, hasStarted: true };

function stepsOf(member: Returning, host: Parameters<typeof wayBack>[1]): string {
  const way = wayBack(member, host);
  return 'steps' in way ? textOf(way.steps) : 'command' in way ? textOf(way.command) : way.kind;
}

const changesIn = (text: string): string[] => text.match(/member (add|remove|replace)|kubeadm join/g) ?? [];

it("the guide's table of the ways back has the same commands as the messages", () => {
  const section = /^## Bring a member back\n([^]*?)^##/m.exec(readFileSync('docs/guides/members.md', 'utf8'))?.[1];
  const rows = section?.match(/^\| (yes|no) .*/gm) ?? [];
  expect(rows.map(changesIn)).toEqual(
    [
      stepsOf({ entry: LISTED }, 'sound'),
      stepsOf({ entry: LISTED }, 'defined'),
      stepsOf({ entry: LISTED }, 'new'),
      stepsOf({ entry: undefined }, 'defined'),
    ].map(changesIn),
  );
});

it.each([undefined, ...distributions])('with %s, a listed member is added only after its removal', (distribution) => {
  for (const host of ['sound', 'defined', 'new'] as const)
    for (const hasStarted of [true, false])
      expect(changesIn(stepsOf({ entry: { ...LISTED, hasStarted }, distribution }, host))[0]).not.toBe('member add');
});

it.each([
  ['https://192.0.2.10:2380', '192.0.2.10'],
  ['https://[2001:db8::1]:2380', '2001:db8::1'],
  ['https://m1.test:2380', 'ADDRESS'],
])('a new kubeadm node with the peer URL %s joins at %s, and is not added first', (url, address) => {
  const steps = stepsOf({ entry: LISTED, peerUrls: [url], distribution: 'kubeadm' }, 'new');
  expect(changesIn(steps)).toEqual(['member remove', 'kubeadm join']);
  expect(steps).toContain(`kubeadm join --control-plane --apiserver-advertise-address=${address}`);
});
