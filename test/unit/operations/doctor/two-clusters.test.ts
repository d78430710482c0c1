/** Each fix that gives up one of two clusters saves and compares both sides before it changes anything. */
import { expect, it } from 'vitest';
import { diagnose, examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import {
  clientUrl,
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
import { memberOf, statusOf, up } from './facts.ts';
import { dataOf, settingsOf, three } from './node-facts.ts';
import { smallScreen } from './screen-rules.ts';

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
  ['a stopped node with the data of another cluster', stoppedNode(peersList(three.slice(1), 8n))],
  ['a member of another cluster that serves no clients', withThird(failing(3), ports({ [peerUrl(3)]: etcdOf(8n) }))],
  [
    'an endpoint that serves no clients, and that the other cluster does not list',
    withoutService({
      [peerUrl(1)]: etcdOf(0n),
      [peerUrl(2)]: etcdOf(8n, three.slice(1)),
      [peerUrl(3)]: etcdOf(8n, three.slice(1)),
    }),
  ],
])('doctor saves and compares both sides first for %s', async (_, scene) => {
  const [before, ...changes] = (await fixOf(scene())).split(/data directory away|`mv |snapshot restore/);
  expect(changes).not.toEqual([]);
  expect(before).toMatch(/writes of its own.*side1.*side2.*snapshot diff side1\S* side2/);
});

it('doctor shows the revisions of a revived and a restored cluster, and how to keep either', async () => {
  const fix = await fixOf(revived());
  expect(fix).toContain('snapshot diff side1-rev500.db side2-rev1000000600.db');
  expect(fix).toMatch(
    new RegExp(`member replace 3 .*To keep that side.*member add .*--only-endpoints=${clientUrl(3)}$`),
  );
  expect(fix).not.toContain('same snapshot');
});

it('a member that the kept cluster still lists is replaced, and not added', async () => {
  expect(await fixOf(stillListed())).toMatch(/If you keep \S+10\.0\.0\.2:2379, which lists m1, .*member replace 1 /);
});

it('a member of the kept cluster is not replaced because another cluster has a member with its name', async () => {
  const namesake = { ...viewOf(4), members: [{ ...memberOf(4), name: 'm1' }] };
  const fix = await fixOf(grouped([namesake], [{ ...viewOf(2), members: three }])());
  expect(fix).toContain('member add');
  expect(fix).not.toContain('member replace');
});

const screenOf = async (facts: Facts): Promise<string> =>
  smallScreen(await diagnose(facts, { checks: ['members'] }, 0));

it('if both sides have taken writes, the screen has the comparison, and no command that gives up a side', async () => {
  const screen = await screenOf(revived());
  expect(screen).toMatch(/snapshot diff[^]*--verbose/);
  expect(screen).not.toContain('etcdctl member');
});

it('if the other side has never taken a write, the screen has the steps that replace its member', async () => {
  const facts = { ...revived(), statusAt: async () => statusOf(3, { header: { revision: 1n } }) };
  expect(await screenOf(facts)).toContain('etcdctl member replace 3');
});

it('if the other side has only keys of the v2 API, the screen has the comparison, and names those keys', async () => {
  const statusAt = async () => statusOf(3, { header: { revision: 1n } });
  const screen = await screenOf({ ...revived(), statusAt, mayHaveV2Keys: async () => true });
  expect(screen).toMatch(/snapshot diff[^]*v2\s+API/);
  expect(screen).not.toContain('etcdctl member');
});

/** Each host has started with the defaults, so each is the only member of a cluster with the same IDs. */
const alone = peersList([memberOf(1, { name: 'm2', peerURLs: ['http://localhost:2380'] })]);

it('the fix for hosts that have each started alone compares all of them, and names every member', async () => {
  const fix = await fixOf(servingNode(alone, [up(1)])());
  expect(fix).toMatch(/^save and compare all sides/);
  expect(fix).toContain(`${[1, 2, 3].map((id) => `--peer=m${id}=${peerUrl(id)}`).join(' ')} --replace`);
});

it('the longer log of another host with the same default IDs does not show a loss of data', async () => {
  const list = { kind: 'list', members: [memberOf(1)], isRemoved: false, isBlank: false, lastIndex: 5n } as const;
  const facts = stoppedNode({ ...alone, data: dataOf(0n, { readList: () => list }) })();
  const codes = (await examine({ ...facts, acknowledged: async () => 9n }, ['node'])).findings.map(({ code }) => code);
  expect(codes).not.toContain('data-lost');
});

it('a host whose name --initial-cluster lacks gets no restore, which would keep that name as a further member', async () => {
  const fix = await fixOf(servingNode({ ...alone, settings: settingsOf({ name: 'debian' }) }, [up(1)])());
  expect(fix).toMatch(/FILE2`; then make each host's --name match/);
});

it('a member that was restored alone is replaced also if all members have their URLs at localhost', async () => {
  const url = (id: number): string => `http://127.0.0.1:${id}2379`;
  const members = [1, 2, 3].map((id) => memberOf(id, { clientURLs: [url(id)] }));
  const restored = { ...viewOf(9), endpoint: url(1), members: [memberOf(9, { clientURLs: [url(1)] })] };
  expect(await fixOf(grouped([restored], [{ ...viewOf(2), endpoint: url(2), members }])())).toContain(
    'member replace 1 ',
  );
});
