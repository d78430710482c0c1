import { expect, it } from 'vitest';
import { readEndpoints } from '../../../../src/client/endpoints/endpoints.ts';
import { MemberEndpoints } from '../../../../src/client/endpoints/member-endpoints.ts';

it.each([
  ['a voter', {}, ['asked', 'added']],
  ['a voter without TLS, which must not get the token', { url: 'http://127.0.0.1:2' }, []],
  ['a learner', { isLearner: true }, []],
  ['an address that a proxy lists', { listedBy: 0n }, []],
  ['an address at which another cluster answers', { answeredBy: 8n }, ['asked']],
])(
  'a client with TLS adds only the safe members of its own cluster to its endpoints: %s',
  async (_, changes, expected) => {
    const { url, isLearner, listedBy, answeredBy } = {
      url: 'https://127.0.0.1:2',
      isLearner: false,
      listedBy: 7n,
      answeredBy: 7n,
      ...changes,
    };
    const events: string[] = [];
    const link = { unary: async () => (events.push('asked'), { header: { cluster_id: answeredBy } }) };
    const nodesOf = (endpoints: readonly unknown[]) =>
      endpoints.map((endpoint) => ({ endpoint, link, drop: () => {} }));
    const balancer = { nodes: nodesOf(readEndpoints(['https://127.0.0.1:1'], false)), add: () => events.push('added') };
    const caller = {
      metadata: () => ({}),
      unary: async () => ({ header: { cluster_id: listedBy }, members: [{ isLearner, clientURLs: [url] }] }),
    };
    await new MemberEndpoints(balancer as never, caller as never, nodesOf as never).sync();
    expect(events).toEqual(expected);
  },
);
