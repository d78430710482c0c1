/** Between two clusters, the operator chooses. No fix merges them. */
import { expect, it } from 'vitest';
import { diagnose, examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import {
  etcdOf,
  failing,
  grouped,
  peersList,
  peerUrl,
  ports,
  servingNode,
  stoppedNode,
  viewOf,
  withoutService,
  withThird,
} from './causes/scenes.ts';
import { answering, memberOf, statusOf, up } from './facts.ts';
import { dataOf, three } from './node-facts.ts';
import { smallScreen } from './screen-rules.ts';

const CHANGE = /rename the folder|`mv |snapshot restore|etcdctl member/;

const fixOf = async (facts: Facts): Promise<string> =>
  (await examine(facts, ['members', 'leader', 'node'])).findings[0]?.fix ?? '';

/** m3 was restored as the only member, and m1 and m2 have revived the old cluster. */
const revived = withThird(failing(3, { problem: 'other-cluster' }), {
  ...ports({ [peerUrl(3)]: etcdOf(8n, [memberOf(3)]) }),
  statusAt: async () => statusOf(3, { header: { revision: 1_000_000_600n } }),
});
const stillListed = grouped([viewOf(1)], [{ ...viewOf(2), members: three }]);

it.each([
  ['a revived cluster that lists the restored member', revived],
  ['the endpoints of both clusters', stillListed],
  ['the node of a member that is a cluster of its own', servingNode(peersList(three, 8n), [up(1)])],
  ['such a node, if the other members do not list it', servingNode(peersList(three.slice(1), 8n), [up(1)])],
  [
    'a stopped node with the data of another cluster',
    () => ({ ...stoppedNode(peersList(three.slice(1), 8n))(), containment: answering('lacks') }),
  ],
])('doctor says how to save both sides, and changes neither, for %s', async (_, scene) => {
  const fix = await fixOf(scene());
  expect(fix).toMatch(/writes of its own: \(1\) .* \(2\) .*side1.*side2.*: etcdctl help recovery$/);
  expect(fix).not.toMatch(CHANGE);
});

it.each([
  ['a member of another cluster that serves no clients', withThird(failing(3), ports({ [peerUrl(3)]: etcdOf(8n) }))],
  [
    'an endpoint that serves no clients, and that the other cluster does not list',
    withoutService({
      [peerUrl(1)]: etcdOf(0n),
      [peerUrl(2)]: etcdOf(8n, three.slice(1)),
      [peerUrl(3)]: etcdOf(8n, three.slice(1)),
    }),
  ],
])('doctor leaves the comparison to the host of %s', async (_, scene) => {
  const fix = await fixOf(scene());
  expect(fix).toMatch(/on its host, run: etcdctl doctor --local$/);
  expect(fix).not.toMatch(CHANGE);
});

const screenOf = async (facts: Facts): Promise<string> =>
  smallScreen(await diagnose(facts, { checks: ['members'] }, 0));

it('if both sides have taken writes, the screen has a row for each side, and no command that gives up a side', async () => {
  const screen = await screenOf(revived());
  expect(screen).toMatch(/^ +\(1\) 10.0.0.1:2379: revision 500, 100 keys, raft index 10000\.$/m);
  expect(screen).toMatch(/^ +\(2\) 10.0.0.3:2379: revision 1000000600, 100 keys/m);
  expect(screen).not.toContain('etcdctl member');
});

it('if the other side has never taken a write, the screen has the steps that replace its member', async () => {
  const facts = { ...revived(), statusAt: async () => statusOf(3, { header: { revision: 1n } }) };
  expect(await screenOf(facts)).toContain('etcdctl member replace 3');
});

it('if the other side has only keys of the v2 API, the screen has the choice, and names those keys', async () => {
  const statusAt = async () => statusOf(3, { header: { revision: 1n } });
  const screen = await screenOf({ ...revived(), statusAt, mayHaveV2Keys: async () => true });
  expect(screen).toMatch(/\(2\) .*revision 1,[^]*v2\s+keys[^]*help recovery/);
  expect(screen).not.toContain('etcdctl member');
});

/** Each host has started with the defaults, so each is the only member of a cluster with the same IDs. */
const alone = peersList([memberOf(1, { name: 'm2', peerURLs: ['http://localhost:2380'] })]);

it('hosts that have each started alone are saved on their own hosts, because --local refuses the other hosts', async () => {
  expect(await fixOf(servingNode(alone, [up(1)])())).toContain('on its own host: `etcdctl snapshot save FILE --local`');
});

it('the longer log of another host with the same default IDs does not show a loss of data', async () => {
  const list = { kind: 'list', members: [memberOf(1)], isRemoved: false, isBlank: false, lastIndex: 5n } as const;
  const facts = stoppedNode({ ...alone, data: dataOf(0n, { readList: () => list }) })();
  const codes = (await examine({ ...facts, acknowledged: async () => 9n }, ['node'])).findings.map(({ code }) => code);
  expect(codes).not.toContain('data-lost');
});
