/** A member chooses its own name and URLs, so they must stay text when a user pastes a printed flag. */
import { expect, it } from 'vitest';
import { adviceFor } from '../../../../src/host/machine/member/advice.ts';
import { down, examine, factsOf, up } from './facts.ts';

it("a member's name is quoted in the flags with which a learner has to be started", async () => {
  const states = [up(1, {}, { name: 'm$(>ran)' }), down(2, undefined, { name: '', isLearner: true, clientURLs: [] })];
  const { findings } = await examine(factsOf(states), 'learners');
  expect(findings[0]?.fix).toContain(" '--initial-cluster=m$(>ran)=https://10.0.0.1:2380,NAME=https://10.0.0.2:2380';");
});

it("a member's client URL is quoted in the flag at which it has to listen", async () => {
  const peer = async (url: string) =>
    url.endsWith(':2380')
      ? ({ kind: 'etcd', clusterId: 0n, members: [] } as const)
      : ({ kind: 'closed', error: '' } as const);
  const { findings } = await examine(factsOf([up(1), up(2), down(3, 'http://a;reboot:2379')], { peer }), 'members');
  expect(findings[0]?.fix).toContain("'--listen-client-urls=http://a;reboot:2379'");
});

it.each([
  ['flag', '--name', undefined, "add '--initial-cluster=m$(>ran)=u' in"],
  ['variable', 'ETCD_NAME', undefined, "add ETCD_INITIAL_CLUSTER='m$(>ran)=u' in"],
  ['key', 'name', 'etcd.yaml', "add initial-cluster: 'm$(>ran)=u' in"],
] as const)(
  "a member's name is quoted in the advice to add a %s to this node's settings",
  (kind, name, configFile, advice) => {
    const settings = [{ kind, name, flag: 'name', value: 'm1', file: 'etcd.conf' }];
    const definition = { kind: 'unit', source: 'etcd.conf', settings, configFile } as const;
    expect(adviceFor(undefined, definition).setFlag('initial-cluster', 'm$(>ran)=u')).toContain(advice);
  },
);
