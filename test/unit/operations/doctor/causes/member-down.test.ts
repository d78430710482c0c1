import { expect } from 'vitest';
import { up } from '../facts.ts';
import { dataOf, settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import {
  clientUrl,
  closed,
  cluster,
  emptyData,
  etcdOf,
  failing,
  fails,
  hangs,
  isUnknown,
  locked,
  neverStarted,
  noPeerAnswers,
  peerUrl,
  ports,
  silentNode,
  stoppedNode,
  warns,
  withoutService,
  withThird,
} from './scenes.ts';

describeCause('member-stopped', {
  reports: {
    'a stopped member with sound files': [
      stoppedNode(),
      { ...fails('m1'), fix: expect.stringContaining('inspect /var/lib/etcd') },
    ],
    'a stopped member without data, whose disk may not be mounted': [
      stoppedNode({ data: emptyData, ...noPeerAnswers }),
      { fix: expect.stringMatching(/^if it has had data, check that its disk is mounted/) },
    ],
  },
  ignores: {
    'a member that runs, and serves no clients': silentNode({ process: settingsOf() }),
    'a stopped member whose files show the cause': stoppedNode({ data: dataOf(8n) }),
  },
});

const witnessed = (isUp: boolean) => withThird(failing(3, { connection: { witness: 'm1', isUp } }));
const hiddenByProxy = (isUp: boolean | undefined) =>
  cluster([up(1), up(2)], { isBehindProxy: true, hiddenPeers: async () => [{ id: 3n, isUp, isMember: true }] });

describeCause('member-down', {
  reports: {
    'a silent member to which the leader has no connection': [witnessed(false), fails('m3', { id: '3' })],
    'a member behind a proxy to which the leader has no connection': [hiddenByProxy(false), fails('3', { id: '3' })],
  },
  ignores: {
    'a silent member to which the leader is connected': witnessed(true),
    'a silent member about which no metrics exist': withThird(failing(3)),
    'a member behind a proxy about which the metrics say nothing': hiddenByProxy(undefined),
  },
});

const thirdRuns = (clientPort = hangs) => ports({ [peerUrl(3)]: etcdOf(0n), [clientUrl(3)]: clientPort });

describeCause('member-unreachable', {
  reports: {
    'a silent member about which no metrics exist': [withThird(failing(3)), fails('m3', { id: '3' })],
    'a silent member of a cluster that is reached through a tunnel': [
      cluster([{ ...up(1), endpoint: 'localhost:1' }, failing(2)]),
      isUnknown('m2'),
    ],
    'a member behind a proxy about which the metrics say nothing': [hiddenByProxy(undefined), isUnknown('3')],
  },
  ignores: {
    'a silent member to which the leader is connected': witnessed(true),
    'a silent member whose peer port answers': withThird(failing(3), thirdRuns()),
    'a member behind a proxy to which the leader is connected': hiddenByProxy(true),
  },
});

describeCause('member-not-started', {
  reports: {
    'a voter without a client URL': [withThird(neverStarted(3)), fails(peerUrl(3), { id: '3' })],
    'a voter that a restore may have left out, after the quorum was lost': [
      cluster([up(1, { leader: 0n }), failing(2), neverStarted(3)]),
      { fix: expect.stringMatching(/^if its host has data, keep it/) },
    ],
  },
  ignores: {
    'a learner without a client URL': withThird(neverStarted(3, true)),
    'a new voter whose peer port answers': withThird(neverStarted(3), thirdRuns()),
  },
});

/** m1 has lost its leader, m2 is down, and the peer port of the third member answers. */
const withoutQuorum = (third = failing(3)) => cluster([up(1, { leader: 0n }), failing(2), third], thirdRuns());

describeCause('member-not-serving', {
  reports: {
    'a running voter whose client port is closed': [withThird(failing(3), thirdRuns(closed)), fails('m3', { id: '3' })],
    'a running voter that hangs although there is a quorum': [withThird(failing(3), thirdRuns()), fails('m3')],
    'a running learner that has not joined': [
      withThird(neverStarted(3, true), thirdRuns()),
      { ...warns(peerUrl(3)), check: 'learners' },
    ],
    'an endpoint that hangs although a quorum runs': [
      withoutService({ [peerUrl(1)]: etcdOf(0n), [peerUrl(2)]: etcdOf(0n) }),
      fails('m1', { answering: 2, needed: 2 }),
    ],
    'an endpoint that hangs, and whose peer port demands a certificate': [
      withoutService({ [peerUrl(1)]: locked }),
      fails(clientUrl(1)),
    ],
  },
  ignores: {
    'a voter whose peer port is closed too': withThird(
      failing(3),
      ports({ [peerUrl(3)]: closed, [clientUrl(3)]: closed }),
    ),
    'a running voter that waits for a quorum': withoutQuorum(),
    'an endpoint that hangs while too few members run': withoutService({ [peerUrl(1)]: etcdOf(0n) }),
  },
});

describeCause('member-without-leader', {
  reports: {
    'a voter that names no leader': [withThird(up(3, { leader: 0n })), fails('m3', { id: '3' })],
    'a running voter that waits for a quorum': [cluster([up(1), failing(2), failing(3)], thirdRuns()), fails('m3')],
    'a running learner that waits for a quorum': [
      cluster([up(1), failing(2), neverStarted(3, true)], thirdRuns()),
      { ...warns(peerUrl(3)), check: 'learners' },
    ],
  },
  ignores: {
    'a running voter that hangs although there is a quorum': withThird(failing(3), thirdRuns()),
    'a learner that names no leader': withThird(up(3, { leader: 0n }, { isLearner: true })),
  },
});
