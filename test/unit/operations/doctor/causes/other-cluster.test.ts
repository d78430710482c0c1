import { expect } from 'vitest';
import { down, up } from '../facts.ts';
import { nodeOf, three } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import {
  clientUrl,
  cluster,
  emptyData,
  etcdOf,
  failing,
  fails,
  managed,
  neverStarted,
  noPeerAnswers,
  peersList,
  peerUrl,
  ports,
  servingNode,
  warns,
  withoutService,
  withThird,
  grouped,
  viewOf,
} from './scenes.ts';

describeCause('separate-clusters', {
  reports: {
    'endpoints in two clusters': [grouped([viewOf(1)], [viewOf(2)]), fails(undefined, { clusters: 2 })],
    'a member that is alone, although its peers list it': [
      servingNode(peersList(three, 8n), [up(1)]),
      { ...fails('m1'), check: 'node' },
    ],
    'such a member with writes of its own, whose files cannot be seen': [
      servingNode({ ...peersList(three, 8n), data: emptyData }, [up(1)]),
      { fix: expect.stringMatching(/Save both sides.*help recovery$/) },
    ],
    'a member that is alone, as are the other hosts under the names of its --initial-cluster': [
      servingNode(peersList(three.slice(1, 2), 8n), [up(1)]),
      fails('m1'),
    ],
    'a member that is alone, and whose first peers are now an unrelated cluster': [
      servingNode(peersList(three.slice(1), 8n), [up(1)]),
      warns('m1'),
    ],
  },
  ignores: {
    'two endpoints of one cluster': grouped([viewOf(1), viewOf(2)]),
    'the last member of a cluster whose other members are gone': servingNode(noPeerAnswers, [up(1)]),
  },
});

const thirdIn = (clusterId: bigint, isLearner = false) =>
  withThird(down(3, clientUrl(3), { isLearner }), ports({ [peerUrl(3)]: etcdOf(clusterId) }));
const secondIn = (clusterId: bigint) => withoutService({ [peerUrl(1)]: etcdOf(0n), [peerUrl(2)]: etcdOf(clusterId) });
/** A cluster that has never had a quorum has no data. */
const unused = three.map((member) => ({ ...member, clientURLs: [] }));
const addedElsewhere = withoutService({
  [peerUrl(1)]: etcdOf(0n, unused),
  [peerUrl(2)]: etcdOf(8n, [neverStarted(1).member, ...three.slice(1)]),
});

const fromManagedNode = { node: nodeOf(managed), ...ports({ [peerUrl(3)]: etcdOf(8n, unused) }) };

describeCause('wrong-cluster', {
  reports: {
    "a distribution's other node, which may be removed because there is a quorum": [
      withThird(failing(3), fromManagedNode),
      { fix: expect.stringMatching(/on its host: k3s manages the members itself/) },
    ],
    "a distribution's other node, which must stay because there is no quorum": [
      cluster([up(1, { leader: 0n }), failing(2), failing(3)], { ...fromManagedNode, reads: async () => [] }),
      { fix: expect.stringContaining('start it with its own data directory') },
    ],
    "a distribution's other node that was added and cannot be removed, because there is no quorum": [
      cluster([up(1, { leader: 0n }), neverStarted(3)], { ...fromManagedNode, reads: async () => [] }),
      { fix: expect.stringContaining('the other members have no quorum') },
    ],
    'a silent endpoint that was added, and can join without a change of the member list': [
      addedElsewhere,
      { fix: expect.stringContaining('Then start etcd with --initial-cluster-state=existing') },
    ],
    "a distribution's silent endpoint that was added, while the quorum of the other members is unknown": [
      () => ({ ...addedElsewhere(), node: nodeOf(managed) }),
      { fix: expect.stringContaining('ask the other members') },
    ],
    'a voter whose peer port shows another cluster ID': [thirdIn(8n), fails('m3', { id: '3' })],
    'a learner whose peer port shows another cluster ID': [thirdIn(8n, true), { ...warns('m3'), check: 'learners' }],
    'a client URL at which another cluster answers': [withThird(failing(3, { problem: 'other-cluster' })), fails('m3')],
    'a silent endpoint whose peer has another cluster ID': [secondIn(8n), fails('m1')],
  },
  ignores: {
    'a silent voter whose peer port shows the right cluster ID': thirdIn(0n),
    'a silent endpoint whose peer has the same cluster ID': secondIn(0n),
  },
});
