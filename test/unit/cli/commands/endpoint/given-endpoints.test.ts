import { describe, expect, it } from 'vitest';
import { type CallBounds, ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { type FakeClient, fakeClient, type Stubs } from '../../../../support/fakes/fake-client.ts';

const TIMEOUT = new ClientError('rpc', 'context deadline exceeded', { isSilent: true });
const REFUSED = new ClientError('rpc', 'context deadline exceeded', { obstacle: 'connection' });
const DENIED = new ClientError('rpc', 'etcdserver: permission denied');

/** The check may ask for metrics at an endpoint, so each name stands for a closed port on loopback. */
const NAMES = ['m1', 'm2', 'm3', 'm4', 'other', 'proxy', 'learner', 'frozen'];
const addressOf = (name: string): string => `127.0.0.1:${NAMES.indexOf(name) + 1}`;
const withNames = (text: string): string => text.replaceAll(/127\.0\.0\.1:(\d)/g, (_, port) => NAMES[port - 1]!);

const listOf = (ids: number[]) =>
  ids.map((id) => ({ ID: BigInt(id), name: `m${id}`, clientURLs: [addressOf(`m${id}`)] }));

const headerOf = (id: number, cluster = 7n) => ({ cluster_id: cluster, member_id: BigInt(id), revision: 3n });

/** A healthy member. */
function member(id: number, ids: number[], { cluster = 7n, raftIndex = 5n } = {}): Stubs {
  const header = headerOf(id, cluster);
  return {
    kv: { range: { header } },
    cluster: { memberList: { header, members: listOf(ids) } },
    maintenance: { alarm: { header }, status: { header, leader: BigInt(ids[0]!), raftIndex, version: '3.5.0' } },
  };
}

/** A function gets the bounds of the call if the call has no request, as for the status. */
const failingWith = (answer: Error | ((bounds?: object) => Promise<Error>)): Stubs => ({
  kv: { range: answer },
  cluster: { memberList: answer },
  maintenance: { status: answer, alarm: answer },
});

const ALL = [1, 2, 3];
const HEALTHY = { m1: member(1, ALL), m2: member(2, ALL), m3: member(3, ALL) };

/** The client for several endpoints reaches the first endpoint. */
async function check(servers: Record<string, Stubs>, flags: string, given = Object.keys(servers)) {
  const opened: { endpoint: string; client: FakeClient }[] = [];
  const run = await runCli(
    ['endpoint', 'health', `--endpoints=${given.map(addressOf).join()}`, ...flags.split(' ')],
    (config) => {
      const client = fakeClient(servers[withNames(config.endpoints[0]!)]);
      opened.push({ endpoint: withNames(config.endpoints.join()), client });
      return client;
    },
  );
  const callsAt = (name: string) =>
    opened.flatMap(({ endpoint, client }) => (endpoint === name ? client.calls.map(({ method }) => method) : []));
  return { code: run.code, err: withNames(run.err), callsAt, opened: opened.map(({ endpoint }) => endpoint) };
}

it('endpoint health --quorum --quiet is silent only if every member is healthy', async () => {
  expect(await check(HEALTHY, '--quorum --quiet')).toMatchObject({ code: 0, err: '' });
  const servers = { ...HEALTHY, m3: failingWith(REFUSED) };
  const { code, err } = await check(servers, '--quorum --quiet');
  expect({ code, err }).toEqual({ code: 0, err: expect.stringContaining('m3 is unhealthy') });
  expect(err).not.toContain('Warning');
});

const STRICT = ['--quorum', '--quorum --exit-codes', '--cluster --exit-codes', '--cluster --wait=1s'];
const WIPED = { m1: member(1, [1], { cluster: 8n }), m2: HEALTHY.m2, m3: HEALTHY.m3 };

describe.each(STRICT)('endpoint health %s', (flags) => {
  it.each([[['m1', 'm2', 'm3']], [['m2', 'm3', 'm1']]])(
    'the check fails for a wiped member among %j',
    async (given) => {
      const { code, err } = await check(WIPED, flags, given);
      expect(code).toBe(1);
      expect(err).toContain(`Error: unhealthy cluster
  the given endpoints serve 2 separate clusters:
    m1 (cluster 8 with m1, revision 3)
    m2, m3 (cluster 7 with m1, m2, m3, revision 3)
  hint: if they should be one cluster, get the next steps from: etcdctl doctor --only-endpoints=${given.join()}\n`);
    },
  );

  it.each<[string, Record<string, Stubs>]>([
    ['equal IDs and different members', { m1: member(1, [1]), m2: member(2, [2, 3]), m3: member(3, [2, 3]) }],
    ['equal IDs and equal members', { m1: member(1, [1]), other: member(1, [1], { raftIndex: 90n }) }],
    ['another cluster that has no quorum', { m1: WIPED.m1, m2: { ...HEALTHY.m2, kv: { range: TIMEOUT } } }],
    [
      'another cluster whose status the user may not read',
      { m1: WIPED.m1, m2: { ...HEALTHY.m2, maintenance: { status: DENIED, alarm: {} } } },
    ],
  ])('the check fails for endpoints with %s', async (_, servers) => {
    expect(await check(servers, flags)).toMatchObject({ code: 1, err: expect.stringContaining('2 separate clusters') });
  });

  it('the check passes with a warning if the comparison with a removed member runs out of time', async () => {
    const other = { ...member(4, [1, 2, 3, 4]), kv: { range: TIMEOUT } };
    const { code, err } = await check({ ...HEALTHY, other }, flags);
    expect([code, err]).toEqual([0, expect.stringMatching(/Warning: could not confirm in time that m. and other /)]);
  });

  const silent = failingWith(TIMEOUT);
  const proxy = { ...WIPED.m1, cluster: { memberList: { members: [{ ID: 0n, clientURLs: [addressOf('proxy')] }] } } };
  it.each<[number, string, Record<string, Stubs>]>([
    [1, 'one member and two silent hosts', { m1: WIPED.m1, m2: silent, m3: silent }],
    [0, 'one member, a silent and a dead host', { m1: WIPED.m1, m2: silent, m3: failingWith(REFUSED) }],
    [0, 'three members and three silent hosts', { ...HEALTHY, m4: silent, other: silent, frozen: silent }],
    [0, 'a proxy and two silent hosts', { proxy, m2: silent, m3: silent }],
  ])('the check exits with %i for %s', async (code, _, servers) => {
    expect(await check(servers, flags)).toMatchObject({ code });
  });

  it.each<[string, Stubs]>([
    ['a dead endpoint', failingWith(REFUSED)],
    ['a frozen endpoint', failingWith(TIMEOUT)],
    ['a second name of a member', HEALTHY.m2],
    [
      'a proxy',
      { ...HEALTHY.m2, cluster: { memberList: { members: [{ ID: 0n, clientURLs: [addressOf('other')] }] } } },
    ],
  ])('the check passes beside %s', async (_, other) => {
    const { code, err } = await check({ ...HEALTHY, other }, flags);
    expect([code, err]).toEqual([0, expect.not.stringContaining('cluster')]);
  });

  it('the check passes if a member still has the list from before a change of members', async () => {
    const header = headerOf(3);
    const memberList = [listOf([...ALL, 4]), listOf(ALL)].map((members) => ({ header, members }));
    expect(await check({ ...HEALTHY, m3: { ...HEALTHY.m3, cluster: { memberList } } }, flags)).toMatchObject({
      code: 0,
      err: '',
    });
  });

  it('on a healthy cluster, the check sends two more requests to each member, and opens no further client', async () => {
    const [plain, strict] = [await check(HEALTHY, '--cluster'), await check(HEALTHY, flags)];
    expect(strict).toMatchObject({
      code: 0,
      err: '',
      opened: expect.toSatisfy((all) => all.length === plain.opened.length),
    });
    for (const name of Object.keys(HEALTHY))
      expect(strict.callsAt(name).sort()).toEqual(
        [...plain.callsAt(name), 'cluster.memberList', 'maintenance.status'].sort(),
      );
  });
});

it.each(['--cluster', '--wait=1s', '--exit-codes'])(
  'endpoint health %s passes for separate clusters',
  async (flags) => {
    expect(await check(WIPED, flags)).toMatchObject({ code: 0 });
  },
);

it('endpoint health --quorum passes with a learner among the endpoints', async () => {
  const refusal = new ClientError('rpc', 'etcdserver: rpc not supported for learner');
  const learner = { ...failingWith(refusal), maintenance: member(4, ALL).maintenance! };
  expect(await check({ ...HEALTHY, learner }, '--quorum')).toMatchObject({ code: 0 });
});

it('a proxy among the endpoints does not hide two clusters with equal IDs', async () => {
  const proxy = {
    ...member(1, [1]),
    cluster: { memberList: { members: [{ ID: 0n, clientURLs: [addressOf('proxy')] }] } },
  };
  expect(await check({ proxy, m2: member(2, [2]), m1: member(1, [1]) }, '--quorum')).toMatchObject({ code: 1 });
});

it('a frozen endpoint that is in no member list is asked once, and named', async () => {
  const { err, callsAt } = await check({ ...HEALTHY, other: failingWith(TIMEOUT) }, '--cluster --exit-codes');
  expect(callsAt('other')).toEqual(['maintenance.status']);
  expect(err).toContain('other is not in the member list, and is unhealthy: context deadline exceeded');
});

it('a frozen member does not count among the silent hosts outside the cluster', async () => {
  const silent = failingWith(TIMEOUT);
  const servers = { ...HEALTHY, m3: silent, m4: silent, other: silent, frozen: silent };
  expect(await check(servers, '--quorum')).toMatchObject({ code: 0 });
});

describe("another cluster at a voter's URL", () => {
  const alarmed: Stubs = { ...WIPED.m1, maintenance: { alarm: { alarms: [{ alarm: 1 }] } } };
  const leaderless = { ...HEALTHY.m2, kv: { range: TIMEOUT } };
  const dead = failingWith(REFUSED);
  // With a single endpoint, the check uses only the fake clients.
  it.each<{ code: number; state: string; given?: string; first?: string; changes?: Record<string, Stubs> }>([
    { code: 1, state: 'a wiped member' },
    { code: 1, state: 'a wiped member with an alarm', changes: { m1: alarmed } },
    { code: 1, state: 'a wiped member beside a lost quorum', given: 'm2', changes: { m2: leaderless, m3: dead } },
    { code: 0, state: 'a stranger at a loopback URL', first: 'localhost', changes: { localhost: WIPED.m1 } },
    { code: 0, state: 'a stranger at a wildcard URL', first: '0.0.0.0', changes: { '0.0.0.0': WIPED.m1 } },
    { code: 0, state: 'a stranger in a network without any voter', changes: { m2: dead, m3: dead } },
  ])('endpoint health --quorum at one endpoint exits with $code for $state', async (row) => {
    const { code, given = 'tunnel', first = 'm1', changes } = row;
    const servers: Record<string, Stubs> = { ...WIPED, tunnel: HEALTHY.m2, ...changes };
    const members = [first, 'm2', 'm3'].map((host, at) => ({ ID: BigInt(at + 1), clientURLs: [`${host}:1`] }));
    const cluster = { memberList: { header: { cluster_id: 7n }, members } };
    const run = await runCli(['endpoint', 'health', '--quorum', '--exit-codes', `--endpoints=${given}:1`], (config) =>
      fakeClient({ ...servers[config.endpoints[0]!.replace(':1', '')], cluster }),
    );
    expect([run.code, run.err.includes('at m1:1 (cluster 8)')]).toEqual([code, code === 1]);
  });
});

const untilAborted = ({ signal }: CallBounds = {}) =>
  new Promise<Error>((_, reject) => signal?.addEventListener('abort', () => reject(TIMEOUT)));

it('a check that fails anyway does not wait for a frozen endpoint', async () => {
  const servers = { ...HEALTHY, m3: failingWith(REFUSED), other: failingWith(untilAborted) };
  expect(await check(servers, '--cluster --exit-codes')).toMatchObject({ code: 10 });
});

it('the endpoints that answer are compared before a frozen endpoint has used up the deadline', async () => {
  let thaw = (): void => undefined;
  const frozen = failingWith(() => new Promise((resolve) => (thaw = () => resolve(TIMEOUT))));
  // Only the comparison reads at this endpoint with count_only, so the command ends only if the comparison comes first.
  const m2: Stubs = {
    ...member(2, [2]),
    kv: { range: ({ count_only }) => (count_only && thaw(), { header: headerOf(2) }) },
  };
  const { code, err } = await check({ m1: member(1, [1]), frozen, m2 }, '--cluster --exit-codes');
  expect([code, err]).toEqual([1, expect.stringContaining('2 separate clusters')]);
});

const WIPED_STATUS = { header: headerOf(1, 8n), leader: 1n, raftIndex: 5n, version: '3.5.0' };

it('endpoint health --wait passes once the other cluster has gone', async () => {
  const other = { ...WIPED.m1, maintenance: { status: [WIPED_STATUS, REFUSED] } };
  expect(await check({ ...HEALTHY, other }, '--cluster --wait=2m')).toMatchObject({ code: 0 });
});

it('endpoint health --wait does not pass because its end has cut off the answer of the other cluster', async () => {
  const atDeadline = ({ deadline }: CallBounds = {}) =>
    new Promise<Error>((resolve) => setTimeout(resolve, deadline?.remainingMs(), TIMEOUT));
  const other = { ...WIPED.m1, maintenance: { status: [WIPED_STATUS, atDeadline] } };
  expect(await check({ ...HEALTHY, other }, '--cluster --wait=1300ms')).toMatchObject({ code: 1 });
});

it('endpoint health --wait still reports the other cluster if its end cuts off the member list', async () => {
  const atDeadline = (_: unknown, { deadline }: CallBounds = {}) =>
    new Promise<Error>((resolve) => setTimeout(resolve, deadline?.remainingMs(), TIMEOUT));
  const memberList = [{ header: headerOf(1), members: listOf(ALL) }, atDeadline, atDeadline];
  const servers = { ...HEALTHY, m1: { ...HEALTHY.m1, cluster: { memberList } }, other: WIPED.m1 };
  expect(await check(servers, '--cluster --exit-codes --wait=1300ms')).toMatchObject({ code: 1 });
});

describe('the exit code of endpoint health --quorum --exit-codes', () => {
  const alone = { ...HEALTHY.m1, kv: { range: TIMEOUT } };
  const dead = failingWith(REFUSED);
  it.each<[string, number, Record<string, Stubs>]>([
    ['a survivor and two dead members', 13, { m1: alone, m2: dead, m3: dead }],
    ['a survivor, a dead and a frozen member', 13, { m1: alone, m2: dead, m3: failingWith(TIMEOUT) }],
    ['three dead members', 10, { m1: dead, m2: dead, m3: dead }],
  ])('a cluster with %s gives the exit code %i', async (_, code, servers) => {
    expect(await check(servers, '--quorum --exit-codes')).toMatchObject({ code });
  });
});
