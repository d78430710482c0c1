import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { type ClientConfig, HttpRequestError } from '../../../../src/client/index.ts';
import { parseMetrics } from '../../../../src/client/inspect/index.ts';
import { createInspector, findMetrics, observePeers } from '../../../../src/operations/cluster/index.ts';
import type { ClusterAccess } from '../../../../src/operations/index.ts';
import { finish } from './simulated-cluster.ts';

const access = { requestTimeoutMs: 5000, freshBounds: () => ({ deadline: Deadline.never }) } as ClusterAccess;
const of = (id: number): string => `etcd_server_id{server_id="${id}"} 1`;

/** A fake network. `serve` returns the metrics at a URL, or undefined for a closed port. */
function network(serve: (url: string) => string | undefined, config: Partial<ClientConfig> = {}) {
  const asked: string[] = [];
  const metrics = async (url: string) => {
    asked.push(url);
    const text = serve(url);
    if (text === undefined) throw new Error('connection refused');
    return parseMetrics(text);
  };
  const inspector = { ...createInspector({ endpoints: [], ...config } as ClientConfig), metrics };
  return { asked, deps: { access, inspector } };
}

describe('findMetrics', () => {
  const own = 'https://127.0.9.1:2379';
  const find = (served: Record<string, string>, config?: Partial<ClientConfig>, endpoint = own) => {
    const { asked, deps } = network((url) => served[url], config);
    return findMetrics(deps, { endpoint, status: { header: { member_id: 1n } } }).then((found) => ({
      ...found,
      asked,
    }));
  };

  it("findMetrics uses the given URL whose metrics have the member's ID", async () => {
    const served = { 'http://a:1': of(2), 'http://b:1': of(1), [own]: of(1) };
    expect(await find(served, { metricsUrls: ['http://a:1', 'http://b:1'] })).toMatchObject({ url: 'http://b:1' });
  });

  it('findMetrics also tries the metrics port 2381 at the address of a loopback endpoint', async () => {
    const served = { 'http://127.0.9.2:2381': of(1) };
    expect(await find(served, { endpoints: ['127.0.9.2:2379'] })).toMatchObject({ url: 'http://127.0.9.2:2381' });
  });

  it.each([of(2), 'process_open_fds 5'])(
    "findMetrics rejects another server's metrics at a usual port: %s",
    async (text) => {
      expect(await find({ 'http://127.0.9.1:2381': text })).toMatchObject({ isRuledOut: true });
    },
  );

  it('findMetrics tries no other port if the client port is not 2379', async () => {
    expect((await find({}, {}, 'https://127.0.9.1:4002')).asked).toEqual(['https://127.0.9.1:4002']);
  });

  it('findMetrics reports a given URL that fails, and hides its password', async () => {
    expect(await find({}, { metricsUrls: ['http://me:secret@a:1'] })).toMatchObject({
      error: 'http://***@a:1: connection refused',
      isRuledOut: false,
    });
  });

  it.each([
    [new HttpRequestError('timeout'), false],
    [new HttpRequestError(500), false],
    [new HttpRequestError(404), true],
    [new Error('status 500, no answer in time'), true],
  ])('after "%s" at the endpoint, findMetrics rules the metrics out: %s', async (failure, isRuledOut) => {
    const { deps } = network(() => {
      throw failure;
    });
    const found = await findMetrics(deps, { endpoint: own, status: { header: { member_id: 1n } } });
    expect(found).toEqual({ error: failure.message, isRuledOut });
  });

  it('findMetrics tries the usual ports at the advertised address of a member that has answered elsewhere', async () => {
    const { deps } = network((url) => (url === 'https://127.0.9.2:2383' ? of(1) : undefined));
    const member = { clientURLs: ['https://127.0.9.2:2379'] };
    const found = await findMetrics(deps, { endpoint: own, member, status: { header: { member_id: 1n } } });
    expect(found).toMatchObject({ url: 'https://127.0.9.2:2383' });
  });

  it.each([
    ['after a connection does not rule the metrics out', true, { isRuledOut: false }],
    ['before a connection is taken for a firewall', false, { isRuledOut: true, blocked: ['https://127.0.9.1:2383'] }],
  ])('a timeout at a usual port %s', async (_, wasConnected, expected) => {
    const { deps } = network((url) => {
      if (url.endsWith(':2383')) throw new HttpRequestError('timeout', { wasConnected });
      return undefined;
    });
    expect(await findMetrics(deps, { endpoint: own, status: { header: { member_id: 1n } } })).toMatchObject(expected);
  });

  it('findMetrics repeats the request to a balancer until the right member answers', async () => {
    const { asked, deps } = network(() => of(4 - asked.length));
    const found = await findMetrics(deps, { endpoint: own, status: { header: { member_id: 1n } } });
    expect([found.samples?.[0]?.labels.get('server_id'), asked.length]).toEqual(['1', 3]);
  });
});

describe('observePeers at a follower', () => {
  type State = 'up' | 'frozen' | 'killed' | 'just killed';

  /** The witness is member 1, and its leader is member 2. As in etcd, a frozen peer stays active and accepts writes. */
  function observe(states: readonly State[], size: number, phaseMs: number) {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const startMs = performance.now();
    const { deps } = network(() => {
      const nowMs = performance.now() - startMs;
      const beats = (at: number): number => 2 * size * Math.floor((nowMs + phaseMs + 450 * at) / (5000 / 3));
      const heard = states.reduce((sum, state, at) => sum + (state === 'up' ? beats(at) : 0), 0);
      return [
        of(1),
        `etcd_network_peer_received_bytes_total{From="0"} ${heard}`,
        `etcd_network_peer_received_bytes_total{From="2"} ${states[0] === 'up' ? nowMs : 0}`,
        ...states.flatMap((state, at) => {
          const accepted = { up: Infinity, frozen: Infinity, killed: 0, 'just killed': 4 * size }[state];
          const hasFailed = state === 'just killed' && beats(at) > accepted;
          return [
            `etcd_network_peer_sent_bytes_total{To="${at + 2}"} ${Math.min(beats(at), accepted)}`,
            `etcd_network_peer_sent_failures_total{To="${at + 2}"} ${hasFailed ? 2 : 0}`,
          ];
        }),
      ].join('\n');
    });
    const ids = states.map((_, at) => BigInt(at + 2));
    const witness = { id: 1n, leader: 2n, metrics: { url: '', samples: [] } };
    return finish(observePeers(deps, witness, ids)).then((verdicts) => ids.map((id) => verdicts.get(id)));
  }

  it.each<[readonly State[], readonly (boolean | undefined)[]]>([
    [
      ['up', 'up'],
      [true, true],
    ],
    [
      ['up', 'frozen'],
      [true, false],
    ],
    [
      ['up', 'killed'],
      [true, false],
    ],
    [
      ['up', 'just killed'],
      [true, false],
    ],
    [
      ['up', 'up', 'up', 'up'],
      [true, true, true, true],
    ],
    [
      ['up', 'up', 'killed', 'up'],
      [true, true, false, true],
    ],
    [
      ['up', 'up', 'frozen', 'up'],
      [true, undefined, undefined, undefined],
    ],
  ])(
    'observePeers recognises the peer states %j from link heartbeats of any size and timing',
    async (states, verdicts) => {
      for (const size of [2, 28, 30])
        for (const phaseMs of [0, 700, 1600]) expect(await observe(states, size, phaseMs)).toEqual(verdicts);
    },
  );

  it('observePeers reports a frozen leader as not connected', async () => {
    expect((await observe(['frozen', 'up'], 30, 0))[0]).toBe(false);
  });
});
