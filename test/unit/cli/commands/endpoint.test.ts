import { describe, expect, it } from 'vitest';
import { type Client, type ClientConfig, ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';

const refused = new ClientError('rpc', 'context deadline exceeded', {
  explanations: [{ endpoint: 'b:1', cause: 'connection refused', hint: 'check --endpoints' }],
});

/** Returns a fake client for each endpoint. A connection to several endpoints gets the client for the whole cluster. */
const byEndpoint =
  (stubs: Readonly<Record<string, Stubs | ClientError>>) =>
  (config: ClientConfig): Client => {
    const stub = stubs[config.endpoints.join(',')];
    if (stub === undefined) throw new Error(`unexpected client for ${config.endpoints.join(',')}`);
    if (stub instanceof ClientError) throw stub;
    return fakeClient({ ...stub, endpoints: config.endpoints });
  };

const two = '--endpoints=a:1, b:1';
const why = '  b:1: connection refused\n  hint: check --endpoints\n';
const status = { header: { member_id: 1n }, leader: 1n, version: '3.7.1', dbSize: 100n, dbSizeInUse: 50n };

describe('endpoint status', () => {
  it('endpoint status lists the endpoints that answer, explains the others, and exits with 1', async () => {
    const run = await runCli(
      ['endpoint', 'status', two, '-w', 'json'],
      byEndpoint({ 'a:1': { maintenance: { status } }, 'b:1': { maintenance: { status: refused } } }),
    );
    expect(run.code).toBe(1);
    expect(JSON.parse(run.out)).toMatchObject([{ Endpoint: 'a:1', Status: { version: '3.7.1' } }]);
    expect(run.err).toBe(`Failed to get the status of endpoint b:1 (context deadline exceeded)\n${why}`);
  });

  it.each([
    ['', 1],
    ['3.3', 2],
    ['3.4.45', 2],
    ['3.5', 2],
    ['3.5.33', 2],
    ['3.5.34', 1],
    ['3.6.14', 2],
    ['3.6.15', 1],
    ['3.7.1', 2],
    ['3.7.2', 1],
    ['3.7', 1],
  ])('with ETCDCTL_REPLACES=%s, endpoint status -w fields has RaftTerm %i times', async (release, count) => {
    const { out } = await runCli(
      ['endpoint', 'status', '--endpoints=a:1', '-w', 'fields'],
      byEndpoint({ 'a:1': { maintenance: { status } } }),
      { env: { ETCDCTL_REPLACES: release, ETCDCTL_API: '3' } },
    );
    expect(out.match(/^"RaftTerm"/gm)).toHaveLength(count);
  });

  it('endpoint status queries every member with --cluster or ETCDCTL_CLUSTER', async () => {
    const members = [{ clientURLs: ['http://m1:1', 'http://m1:2'] }, { clientURLs: ['http://m2:1'] }];
    const clients = byEndpoint({
      'a:1': { cluster: { memberList: { members } } },
      'http://m1:1': { maintenance: { status } },
      'http://m1:2': { maintenance: { status } },
      'http://m2:1': { maintenance: { status } },
    });
    for (const run of [
      await runCli(['endpoint', 'status', '--cluster', '--endpoints=a:1'], clients),
      await runCli(['endpoint', '--cluster', 'status', '--endpoints=a:1'], clients),
      await runCli(['endpoint', 'status', '--endpoints=a:1'], clients, { env: { ETCDCTL_CLUSTER: 'true' } }),
    ]) {
      expect(run).toMatchObject({ code: 0, err: '' });
      expect(run.out.split('\n').map((line) => line.split(',')[0])).toEqual([
        'http://m1:1',
        'http://m1:2',
        'http://m2:1',
        '',
      ]);
    }
  });

  it('without a quorum, endpoint status --cluster uses the member list of a single member', async () => {
    const memberList = ({ linearizable }: { linearizable?: boolean }) =>
      linearizable ? refused : { members: [{ clientURLs: ['http://m1:1'] }, { clientURLs: ['http://m2:1'] }] };
    const clients = byEndpoint({
      'a:1': { cluster: { memberList } },
      'http://m1:1': { maintenance: { status } },
      'http://m2:1': { maintenance: { status: refused } },
    });
    const run = await runCli(['endpoint', 'status', '--cluster', '--endpoints=a:1'], clients);
    expect(run).toMatchObject({ code: 1, out: expect.stringMatching(/^http:\/\/m1:1, /) });
    expect(run.err).toMatch(
      /^Warning: the cluster has no leader, .*\nFailed to get the status of endpoint http:\/\/m2:1/,
    );
  });

  it('endpoint health --cluster reports that the member list could not be fetched', async () => {
    const clients = byEndpoint({ 'a:1': { cluster: { memberList: refused } } });
    const run = await runCli(['endpoint', 'health', '--cluster', '--endpoints=a:1'], clients);
    expect(run).toMatchObject({ code: 1, out: '' });
    expect(run.err).toBe(
      `Error: failed to fetch endpoints from etcd cluster member list: context deadline exceeded\n${why}`,
    );
  });

  it('endpoint status exits with 2 at once if no client can be created', async () => {
    const wrong = new ClientError('construction', 'etcdserver: authentication failed, invalid user ID or password');
    const run = await runCli(['endpoint', 'status', two], byEndpoint({ 'b:1': wrong, 'a:1': wrong }));
    expect(run).toMatchObject({ code: 2, out: '', err: `Error: ${wrong.message}\n` });
  });

  it.each(['construction', 'config'] as const)(
    '--cluster exits with 1 if fetching the member list fails with an error of kind %s',
    async (kind) => {
      for (const command of [['endpoint', 'health'], ['endpoint', 'status'], ['endpoint', 'hashkv'], ['defrag']]) {
        const clients = byEndpoint({ 'a:1': new ClientError(kind, 'no client') });
        const run = await runCli([...command, '--cluster', '--endpoints=a:1'], clients);
        expect(run).toMatchObject({ code: 1, out: '', err: 'Error: no client\n' });
      }
    },
  );
});

describe('endpoint hashkv', () => {
  it('endpoint hashkv lists the endpoints that answer, and fails with the last error', async () => {
    const hashKV = { hash: 7, compact_revision: -1n, hash_revision: 3n };
    const run = await runCli(
      ['endpoint', 'hashkv', two, '--rev=3'],
      byEndpoint({ 'a:1': { maintenance: { hashKV } }, 'b:1': { maintenance: { hashKV: refused } } }),
    );
    expect(run).toMatchObject({ code: 1, out: 'a:1, 7, 3\n' });
    expect(run.err).toBe(
      `Failed to get the hash of endpoint b:1 (context deadline exceeded)\n${why}Error: context deadline exceeded\n${why}`,
    );
  });
});

describe('endpoint health', () => {
  const healthy: Stubs = { kv: { range: {} }, maintenance: { alarm: {} } };
  const health = (stubs: Readonly<Record<string, Stubs | ClientError>>) =>
    runCli(['endpoint', 'health', two, '-w', 'json'], byEndpoint(stubs));

  it.each([
    ['an answer', healthy, '', undefined],
    [
      'permission denied, which is an answer too',
      {
        maintenance: { alarm: {}, status: {} },
        kv: { range: new ClientError('rpc', 'etcdserver: permission denied') },
      },
      '',
      undefined,
    ],
    [
      'an alarm',
      { ...healthy, maintenance: { alarm: { alarms: [{ alarm: 1 }, { alarm: 2 }] } } },
      'Active Alarm(s): NOSPACE CORRUPT ',
      1,
    ],
    ['alarms that cannot be had', { ...healthy, maintenance: { alarm: refused } }, 'Unable to fetch the alarm list', 1],
    ['no answer', { kv: { range: refused } }, 'context deadline exceeded: connection refused', 1],
    ['no client', new ClientError('construction', 'no client'), 'no client', 1],
  ] as const)('endpoint health reports %s', async (_what, second, error, expected) => {
    const code: number = expected ?? 0;
    const run = await health({ 'a:1': healthy, 'b:1': second });
    const list = JSON.parse(run.out) as { endpoint: string; health: boolean; took: string; error?: string }[];
    expect(list).toHaveLength(2);
    expect(list.find(({ endpoint }) => endpoint === 'a:1')).toMatchObject({
      health: true,
      took: expect.stringMatching(/s$/),
    });
    expect(list.find(({ endpoint }) => endpoint === 'b:1')).toMatchObject({
      health: error === '',
      ...(error && { error }),
    });
    expect(run.code).toBe(code);
    expect(run.err.startsWith('Error: unhealthy cluster\n')).toBe(code === 1);
  });
});

describe('move-leader', () => {
  const moveLeader = {};
  it('move-leader finds the leader among the endpoints, and sends the request there', async () => {
    const run = await runCli(
      ['move-leader', 'ff', two],
      byEndpoint({
        'a:1,b:1': { cluster: { memberList: {} } },
        'a:1': { maintenance: { status: { header: { member_id: 0xan }, leader: 0xbn } } },
        'b:1': { maintenance: { status: { header: { member_id: 0xbn }, leader: 0xbn }, moveLeader } },
      }),
    );
    expect(run).toMatchObject({ code: 0, out: 'Leadership transferred from b to ff\n' });
  });

  it('move-leader fails if the leader is not among the endpoints and its URL is unknown', async () => {
    const status = { header: { member_id: 0xan }, leader: 0xbn };
    const follower = { cluster: { memberList: {} }, maintenance: { status } };
    const run = await runCli(['move-leader', 'ff', '--endpoints=a:1'], byEndpoint({ 'a:1': follower }));
    expect(run).toMatchObject({ code: 128, err: 'Error: no leader endpoint given at [a:1]\n' });
  });

  it('move-leader requires a member as its argument', async () => {
    const message = 'Error: move-leader command needs 1 argument\n';
    expect(await runCli(['move-leader'], undefined)).toMatchObject({ code: 128, err: message });
    const client = fakeClient({ cluster: { memberList: { members: [{ ID: 1n, name: 'm1' }] } } });
    const { code, err } = await runCli(['move-leader', 'zz'], client);
    expect(code).toBe(128);
    expect(err).toMatch(/^Error: strconv\.ParseUint: parsing "zz": invalid syntax\n {2}no member has this name/);
  });
});
