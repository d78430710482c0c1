import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../../support/fakes/fake-client.ts';
import { clients, down, failure, healthy, healthyAs, refused, voters } from './health-stubs.ts';

const hanging: Stubs = { kv: { range: failure('context deadline exceeded') } };

describe('endpoint health --wait', () => {
  it('endpoint health --wait retries until all endpoints are healthy, and reuses one client per endpoint', async () => {
    const opened: string[] = [];
    const starting: Stubs = { kv: { range: [refused, {}] }, maintenance: { alarm: {} } };
    const run = await runCli(
      ['endpoint', 'health', '--endpoints=a,b', '--wait=20s'],
      clients({ a: starting, b: { kv: { range: {} }, maintenance: { alarm: {} } } }, opened),
    );
    expect(run).toMatchObject({ code: 0, err: '' });
    expect(run.out.match(/is healthy/g)).toHaveLength(2);
    expect(opened.toSorted()).toEqual(['a', 'b']);
  });

  it('endpoint health --wait also retries fetching the member list', async () => {
    const list = { members: [{ ID: 1n, clientURLs: ['m'] }] };
    const run = await runCli(
      ['endpoint', 'health', '--endpoints=a', '--cluster', '--wait=20s'],
      clients({ a: { cluster: { memberList: [refused, refused, list, list] } }, m: healthy }),
    );
    expect(run).toMatchObject({ code: 0, err: '' });
  });

  it('endpoint health --wait prints the last result when the time is up', async () => {
    const run = await runCli(
      ['endpoint', 'health', '--endpoints=a', '--wait=10ms', '-w', 'json'],
      clients({ a: down }),
    );
    expect(run.code).toBe(1);
    expect(JSON.parse(run.out)).toMatchObject([{ health: false, error: 'context deadline exceeded: a cause' }]);
  });

  it('endpoint health --wait fails at once for an invalid setting', async () => {
    const run = await runCli(
      ['endpoint', 'health', '--endpoints=a', '--wait=1h'],
      clients({ a: new ClientError('config', 'no such file') }),
    );
    expect(run).toMatchObject({ code: 128, err: 'Error: no such file\n' });
  });
});

it('endpoint health --cluster --exit-codes warns of a foreign etcd at a shared URL, and does not list it', async () => {
  const members = [
    { ID: 1n, clientURLs: ['localhost:1'] },
    { ID: 2n, clientURLs: ['localhost:1', 'b'] },
  ];
  const a = { cluster: { memberList: { members } }, ...healthyAs(1n) };
  const run = await runCli(
    ['endpoint', 'health', '--endpoints=a', '--cluster', '--exit-codes'],
    clients({ a, b: healthyAs(2n), 'localhost:1': healthyAs(9n) }),
  );
  expect(run).toMatchObject({ code: 0, err: 'Warning: another server answers at the advertised URL localhost:1\n' });
  expect(run.out.match(/^\S+(?= is healthy)/gm)?.toSorted()).toEqual(['a', 'b']);
});

describe('endpoint health --quorum', () => {
  const health = (stubs: Readonly<Record<string, Stubs>>) =>
    runCli(['endpoint', 'health', '--endpoints=a', '--quorum'], clients(stubs));

  it('endpoint health --quorum succeeds if a majority of the voting members is healthy', async () => {
    const run = await health({ a: voters('m1', 'm2', 'm3'), m1: healthyAs(1n), m2: down, m3: healthyAs(3n) });
    expect(run.code).toBe(0);
    expect(run.err).toContain('m2 is unhealthy');
  });

  it('endpoint health --quorum says how many members are healthy and how many are needed', async () => {
    const a = { ...voters('m1', 'm2', 'm3'), ...healthyAs(1n) };
    const run = await health({ a, m1: healthyAs(1n), m2: hanging, m3: hanging });
    expect(run.code).toBe(1);
    expect(run.err).toContain('Error: unhealthy cluster\n  1 of 3 voting members healthy, 2 needed\n');
  });

  it('endpoint health --quorum counts each voting member once, and ignores learners', async () => {
    const members = [
      { ID: 1n, clientURLs: ['m1', 'm2'] },
      { ID: 3n, clientURLs: ['m3'] },
      { ID: 4n, clientURLs: ['m4'], isLearner: true },
    ];
    const a = { cluster: { memberList: { members } }, ...healthyAs(1n) };
    const run = await health({ a, m1: healthyAs(1n), m2: healthyAs(1n), m3: hanging });
    expect(run.err).toContain('1 of 2 voting members healthy');
  });

  it.each<[string, Stubs]>([
    ['the read', { kv: { range: { header: { member_id: 1n } } }, maintenance: { alarm: {} } }],
    [
      'the status, if the read is denied',
      {
        kv: { range: failure('etcdserver: permission denied') },
        maintenance: { alarm: {}, status: { header: { member_id: 1n } } },
      },
    ],
  ])('before etcd 3.5, endpoint health --quorum identifies a member by %s', async (_, m1) => {
    expect(await health({ a: { ...voters('m1'), ...down }, m1 })).toMatchObject({ code: 0, err: '' });
  });

  it('endpoint health --quorum succeeds if the only reachable member answers a linearizable read, because that proves a quorum', async () => {
    const run = await health({ a: { ...voters('m1', 'm2', 'm3'), ...healthyAs(1n) }, m1: down, m2: down, m3: down });
    expect(run).toMatchObject({ code: 0, out: expect.stringMatching(/^a is healthy.*\n$/) });
    expect(run.err).toBe(
      ['m2', 'm3'].map((name) => `Warning: member ${name} was not checked: it cannot be reached from here\n`).join(''),
    );
  });

  describe('behind a balancer, with a member that is cut off', () => {
    const silent = () => new Promise<never>(() => undefined);
    const answer = { header: { member_id: 1n } };
    const list = voters('m1', 'm2', 'm3');
    const advertised = {
      cluster: { memberList: { members: [1n, 2n, 3n].map((ID) => ({ ID, clientURLs: ['a'] })) } },
    };
    const read: Stubs = { kv: { range: [silent, answer] }, maintenance: { alarm: answer } };
    const alarms: Stubs = { kv: { range: answer }, maintenance: { alarm: [silent, answer] } };
    const cutOff: Stubs = { kv: { range: silent } };

    // The first connection fetches the member list. The last stubs serve all further connections.
    it.each<[string, Stubs[]]>([
      ['the read', [list, read]],
      ['the request for alarms', [list, alarms]],
      ['the connection', [list, cutOff, healthyAs(1n)]],
      ['the connection to a URL that all members advertise', [advertised, cutOff, healthyAs(1n)]],
    ])(
      'endpoint health --quorum succeeds behind a load balancer that sends %s to a partitioned member',
      async (_, connections) => {
        let opened = 0;
        const run = await runCli(['endpoint', 'health', '--endpoints=a', '--quorum'], ({ endpoints }) =>
          fakeClient(endpoints[0] === 'a' ? connections[Math.min(opened++, connections.length - 1)] : down),
        );
        expect(run).toMatchObject({ code: 0, out: expect.stringMatching(/^a is healthy.*\n$/) });
      },
    );
  });

  it.each<[string, Stubs, string]>([
    ['no member', healthyAs(9n), '0 of 3 voting members healthy'],
    ['a member without a quorum', hanging, '0 of 3 voting members healthy'],
    [
      'a member with an alarm',
      { ...healthy, maintenance: { alarm: { alarms: [{ alarm: 1 }] } } },
      'has a quorum, but an alarm is active',
    ],
  ])('endpoint health --quorum fails if the tunnel leads to %s', async (_, stubs, text) => {
    const run = await health({ a: { ...voters('m1', 'm2', 'm3'), ...stubs }, m1: down, m2: down, m3: down });
    expect(run).toMatchObject({ code: 1, err: expect.stringContaining(text) });
  });
});

describe('endpoint health --exit-codes', () => {
  const late = failure('context deadline exceeded');
  const alarmed: Stubs = { ...healthy, maintenance: { alarm: { alarms: [{ alarm: 1 }] } } };
  it.each<[string, number, Readonly<Record<string, Stubs | ClientError>>]>([
    ['healthy', 0, { a: healthy }],
    ['unreachable', 10, { a: down }],
    [
      'a dead member behind a proxy',
      10,
      { a: { kv: { range: failure('HTTP status code received from server: 502 (Bad Gateway)') } } },
    ],
    ['a member that hangs', 10, { a: { kv: { range: late }, maintenance: { status: late } } }],
    ['a refused certificate', 11, { a: { kv: { range: failure('context deadline exceeded', 'certificate') } } }],
    ['no user', 12, { a: { kv: { range: failure('etcdserver: user name is empty') } } }],
    [
      'a wrong password',
      12,
      { a: new ClientError('construction', 'etcdserver: authentication failed, invalid user ID or password') },
    ],
    ['no leader', 13, { a: { kv: { range: failure('etcdserver: no leader') } } }],
    ['no agreement', 13, { a: { kv: { range: late }, maintenance: { status: {} } } }],
    ['an alarm', 14, { a: alarmed }],
    ['two of a kind', 10, { a: down, b: down }],
    ['several kinds', 1, { a: down, b: alarmed }],
    ['anything else', 1, { a: { kv: { range: failure('etcdserver: corrupt cluster') } } }],
  ])('endpoint health --exit-codes reports %s with exit code %i', async (_what, code, stubs) => {
    const endpoints = Object.keys(stubs).join(',');
    const run = await runCli(['endpoint', 'health', `--endpoints=${endpoints}`, '--exit-codes'], clients(stubs));
    expect(run.code).toBe(code);
  });

  it('endpoint health --exit-codes also applies to a failure to fetch the member list', async () => {
    const run = await runCli(
      ['endpoint', 'health', '--endpoints=a', '--cluster', '--exit-codes'],
      clients({ a: { cluster: { memberList: refused } } }),
    );
    expect(run.code).toBe(10);
    expect(run.err).toMatch(/^Error: failed to fetch endpoints .*\n {2}x: a cause\n$/);
  });
});

describe('endpoint health with members that it cannot check', () => {
  const first = { ID: 1n, name: 'm1', clientURLs: ['m1'] };
  it.each([
    ['--cluster', ''],
    ['--wait=1m', 'Warning: the members were not checked: a gRPC proxy lists only itself\n'],
  ])('endpoint health succeeds behind a gRPC proxy (flag: %s, expected warning: %j)', async (flag, err) => {
    const stubs = { a: { cluster: { memberList: { members: [{ ID: 0n, clientURLs: ['p'] }] } } }, p: healthyAs(1n) };
    const run = await runCli(['endpoint', 'health', '--endpoints=a', '--cluster', flag], clients(stubs));
    expect(run).toMatchObject({ code: 0, err });
  });

  describe.each([
    [{ ID: 2n, peerURLs: ['http://p:1'] }, 'member 2 (http://p:1) has not been started'],
    [{ ...first, ID: 2n, name: 'm2' }, 'member m2 was not checked: another server answers at m1'],
  ])('%#', (second, warning) => {
    it.each([
      ['--cluster', 0],
      ['--wait=1ms', 1],
      ['--exit-codes', 1],
    ])(
      'endpoint health --cluster warns about a member that it cannot check (flag: %s, exit code: %i)',
      async (flag, code) => {
        const a = { cluster: { memberList: { members: [first, second] } }, ...healthyAs(1n) };
        const stubs = { a, m1: healthyAs(1n) };
        const run = await runCli(['endpoint', 'health', '--endpoints=a', '--cluster', flag], clients(stubs));
        expect([run.code, run.err.split('\n')[0]]).toEqual([code, `Warning: ${warning}`]);
      },
    );
  });

  it('endpoint health --wait retries a failed login', async () => {
    let logins = 0;
    const run = await runCli(['endpoint', 'health', '--endpoints=a', '--cluster', '--wait=1m'], (config) => {
      if (logins++ === 0) throw refused.wrap(refused.message, 'construction');
      return clients({ a: voters('m1'), m1: healthyAs(1n) })(config);
    });
    expect(run).toMatchObject({ code: 0, err: '' });
  });
});
