import { describe, expect, it } from 'vitest';
import { explanationLines } from '../../../../src/client/errors.ts';
import { askQuorum, explainCall, mayLackQuorum, type MemberAccess } from '../../../../src/client/explain/index.ts';
import { parseMetrics } from '../../../../src/client/inspect/index.ts';
import { isLate } from '../../../../src/client/pages/pages.ts';
import { Deadline } from '../../../../src/base/index.ts';
import { GrpcError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { textOf } from '../../../support/advice.ts';
import { FakeServer, type Reach, type Serve } from '../support/links.ts';

interface Told {
  /** The leader that the member reports, or the error with which it refuses the request. */
  readonly leader?: bigint | GrpcError;
  readonly reach?: Reach;
  readonly isLearner?: boolean;
  readonly isUnstarted?: boolean;
  /** The ID of the member that answers at this address, if that is a different member. */
  readonly id?: bigint;
  /** The member's advertised URL, if it differs from the address at which it answers. */
  readonly url?: string;
  readonly isEndpoint?: boolean;
}

/** Explains a failure in a cluster of the members m1, m2, and so on. m1 is a configured endpoint. */
async function explained(
  members: readonly Told[],
  health = '',
  metrics = '',
): Promise<{ lines: string[]; servers: readonly FakeServer[] }> {
  const list = members.map(({ isLearner = false, isUnstarted = false, url }, i) => ({
    ID: BigInt(i + 1),
    name: isUnstarted ? '' : `m${i + 1}`,
    peerURLs: [],
    clientURLs: isUnstarted ? [] : [url ?? `m${i + 1}:1`],
    isLearner,
  }));
  const servers = members.map(({ leader = 0n, reach = 'up', id }, i) => {
    const serve: Serve = (path) => {
      if (path.endsWith('/MemberList')) return { members: list };
      if (leader instanceof GrpcError) throw leader;
      return { header: { member_id: id ?? BigInt(i + 1) }, leader };
    };
    return new FakeServer(`m${i + 1}`, reach, serve);
  });
  const nodes = servers.filter((_, i) => i === 0 || members[i]?.isEndpoint).map(({ node }) => node);
  if (members[0]?.reach !== 'refused') await Promise.all(nodes.map(({ link }) => link.connect()));
  const access: MemberAccess = {
    nodes,
    health: async () => health,
    metrics: async () => parseMetrics(metrics),
    successes: () => 0,
    metadata: () => ({ token: 'secret' }),
    reach: async (urls) => servers.filter(({ node }) => urls.includes(node.endpoint.text)).map(({ node }) => node),
  };
  const quorum = await askQuorum(access);
  const endpoints = nodes.map(({ endpoint }) => ({ endpoint, failure: undefined, isConnected: true }));
  const error = new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded');
  const { explanations } = explainCall(error, { deadline: Deadline.after(0) }, { endpoints, quorum });
  return { lines: explanationLines(explanations).map(textOf), servers };
}

const down: Told = { reach: 'refused' };

describe('a deadline that etcd notices before the client does', () => {
  const reported = new GrpcError(StatusCode.Unknown, 'context deadline exceeded');

  it('the client asks about the quorum, but not after another error with the code Unknown', () => {
    expect([reported, new GrpcError(StatusCode.Unknown, 'something else')].map(mayLackQuorum)).toEqual([true, false]);
  });

  it("the error keeps Go's message, and says that the request was not answered in time", () => {
    const endpoints = [{ endpoint: new FakeServer('m1').node.endpoint, failure: undefined, isConnected: true }];
    const error = explainCall(reported, { deadline: Deadline.after(0) }, { endpoints });
    expect(error.message).toBe('rpc error: code = Unknown desc = context deadline exceeded');
    expect(error.details.map(textOf)[0]).toBe('m1:1: connected, but the request was not answered in time');
    expect(isLate(error)).toBe(true);
  });
});

describe('a call that timed out without a leader', () => {
  it('the error for a lost quorum says which members answer and how many are needed', async () => {
    expect((await explained([{}, down, down])).lines).toEqual([
      'quorum is lost: 1 of 3 voting members answers (m1), 2 are needed',
      'm2 m2:1: connection refused',
      'm3 m3:1: connection refused',
      'hint: start one of them again; if their disks are gone: etcdctl help recovery',
    ]);
    expect((await explained([{}, down, {}, down, { isUnstarted: true }, down, down])).lines).toEqual([
      'quorum is lost: 2 of 7 voting members answer (m1, m3), 4 are needed',
      '5: never started',
      'm2 m2:1: connection refused',
      'm4 m4:1: connection refused',
      'm6 m6:1: connection refused',
      'm7 m7:1: connection refused',
      'hint: start 2 of them again; if their disks are gone: etcdctl help recovery',
    ]);
  });

  it('the quorum check ignores learners, and counts a member as down if another member answers at its address', async () => {
    expect((await explained([{}, { id: 1n }, { isLearner: true }])).lines).toEqual([
      'quorum is lost: 1 of 2 voting members answers (m1), 2 are needed',
      'm2 m2:1: another member answers there',
      'hint: start one of them again; if their disks are gone: etcdctl help recovery',
    ]);
  });

  it('if a majority answers but there is no leader, the error says that the members cannot reach each other', async () => {
    const { lines } = await explained([{}, {}, down]);
    expect(lines[0]).toBe('there is no leader, though 2 of 3 voting members answer (m1, m2)');
    expect((await explained([{}, { leader: 2n }, { leader: 2n }])).lines[0]).toBe(
      'm1:1 sees no leader, but others do (m2, m3): it is cut off from them',
    );
  });

  it.each([
    ['through one tunnel', [{ url: 'far1:1' }, { url: 'far2:1' }, { url: 'far3:1' }]],
    ['if all members advertise one URL', [{}, { url: 'm1:1' }, { url: 'm1:1' }]],
  ])(
    'an error does not claim a lost quorum if the client cannot reach the other members itself (%s)',
    async (_route, members) => {
      const peers =
        'etcd_network_active_peers{Local="1",Remote="2"} 1\netcd_network_active_peers{Local="1",Remote="3"} 0';
      const start = 'm1:1 sees no leader, and m2, m3 cannot be asked from here';
      const hint = "hint: run this command on the other members' hosts to see whether they have a leader";
      expect((await explained(members)).lines).toEqual([start, hint]);
      expect((await explained(members, '', peers.replaceAll('"1"', '"4"'))).lines).toEqual([start, hint]);
      expect((await explained(members, '', peers)).lines).toEqual([
        `${start}; it is connected to m2; it has no connection to m3: they are down, or it is cut off from them`,
        hint,
      ]);
    },
  );

  it('an error does not claim that the quorum is lost if another endpoint has a leader', async () => {
    const { lines } = await explained([{}, { url: 'far:1', leader: 2n, isEndpoint: true }, down, down, down]);
    expect(lines[0]).toBe('m1:1 sees no leader, but others do (m2): it is cut off from them');
    expect(lines.join()).not.toContain('recovery');
  });

  it('the quorum check sends the auth token only to configured endpoints, and counts a member that denies access as running', async () => {
    const refusal = new GrpcError(StatusCode.InvalidArgument, 'etcdserver: user name is empty');
    const { lines, servers } = await explained([{}, { leader: refusal }, down]);
    expect(lines[0]).toContain('2 of 3 voting members answer (m1, m2)');
    const tokens = servers.map(({ calls }) => calls.map(({ options }) => options.metadata?.['token']));
    expect(tokens).toEqual([['secret', 'secret'], [undefined], []]);
    expect(servers[1]?.closes).toBe(1);
  });

  it('a lost quorum is detected even when authentication is on and nobody can sign in', async () => {
    const refusal = new GrpcError(StatusCode.InvalidArgument, 'etcdserver: user name is empty');
    const health = '{"health":"false","reason":"RAFT NO LEADER"}';
    expect((await explained([{ leader: refusal }, down, down], health)).lines[0]).toMatch(
      /^m1:1: this member sees no leader/,
    );
  });

  it('a timeout is not blamed on a lost quorum if there is a leader or if no member can be queried', async () => {
    const before = ['m1:1: connected, but the request was not answered in time', expect.stringContaining('hint: ')];
    expect((await explained([{ leader: 2n }, {}, down])).lines).toEqual(before);
    expect((await explained([down, {}, {}])).lines).toEqual(before);
    const refusal = new GrpcError(StatusCode.InvalidArgument, 'etcdserver: user name is empty');
    expect((await explained([{ leader: refusal }, down, down])).lines).toEqual(before);
  });
});
