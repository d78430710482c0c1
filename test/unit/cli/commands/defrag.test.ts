import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { connectionLost, ModelCluster, timeout } from './model-cluster.ts';

const env = { ETCDCTL_ENDPOINTS: 'http://m1:1' };

const run = (cluster: ModelCluster, line: string, options: Parameters<typeof runCli>[2] = {}) =>
  runCli(['defrag', ...line.split(' ').filter(Boolean)], cluster.client, {
    env,
    ...options,
  });

const finished = (...names: string[]): RegExp =>
  new RegExp(
    `^${names.map((name) => `Finished defragmenting etcd member\\[http://${name}:1\\]. took \\S+s\n`).join('')}$`,
  );

describe('defrag --cluster', () => {
  it('defrag --cluster starts with the follower that has the most free space, and ends with the leader', async () => {
    const cluster = ModelCluster.of(3);
    cluster.member('m3').size = 200;
    const { code, out, err } = await run(cluster, '--cluster');
    expect(cluster.events).toEqual(['defragment m3', 'defragment m2', 'lead m2', 'defragment m1']);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toMatch(finished('m3', 'm2', 'm1'));
  });

  it('defrag --cluster defragments the leader last even if leadership changes during the run', async () => {
    const cluster = ModelCluster.of(3);
    cluster.member('m2').defragment = async () => {
      cluster.leader = 3n;
      return {};
    };
    await run(cluster, '--cluster');
    expect(cluster.events).toEqual(['defragment m2', 'defragment m1', 'lead m1', 'defragment m3']);
  });

  it('defrag --cluster does not move leadership in a single-member cluster, or with --move-leader=false', async () => {
    const alone = ModelCluster.of(1);
    expect((await run(alone, '--cluster')).code).toBe(0);
    expect(alone.events).toEqual(['defragment m1']);
    const cluster = ModelCluster.of(3);
    expect((await run(cluster, '--cluster --move-leader=false')).code).toBe(0);
    expect(cluster.events).toEqual(['defragment m2', 'defragment m3', 'defragment m1']);
  });

  it('defrag --cluster defragments a member with two URLs once, and skips learners', async () => {
    const cluster = new ModelCluster([
      { id: 1n, urls: ['http://m1:1', 'http://m1:2'] },
      { id: 2n, urls: ['http://m2:1'], isLearner: true },
    ]);
    const { err } = await run(cluster, '--cluster', { tty: true });
    expect(cluster.events).toEqual(['defragment m1']);
    expect(err).toContain('Skipped etcd member[http://m2:1]: it is a learner\n');
    expect(err).toContain('  m1: 100 MB -> 50 MB\n');
  });

  it.each([
    [
      'a member does not answer',
      (cluster: ModelCluster): unknown => (cluster.member('m3').isDown = true),
      /m3 does not answer/,
    ],
    ['there is no leader', (cluster: ModelCluster): unknown => (cluster.leader = 0n), /do not agree on a leader/],
    [
      'data differ',
      (cluster: ModelCluster): unknown => cluster.alarms.push({ memberID: 2n, alarm: 2 }),
      /the cluster has a CORRUPT alarm/,
    ],
  ] as const)('defrag --cluster defragments no member when %s', async (_what, spoil, message) => {
    const cluster = ModelCluster.of(3);
    spoil(cluster);
    const { code, out, err } = await run(cluster, '--cluster --command-timeout=1ms');
    expect({ code, out, events: cluster.events }).toEqual({ code: 1, out: '', events: [] });
    expect(err).toMatch(message);
  });

  it('defrag --cluster refuses a client URL at which a different member answers', async () => {
    const cluster = new ModelCluster([
      { id: 1n, urls: ['http://m1:1'] },
      { id: 2n, urls: ['http://m1:1'] },
      { id: 3n, urls: ['http://m3:1'] },
    ]);
    const { code, err } = await run(cluster, '--cluster --command-timeout=1ms');
    expect({ code, events: cluster.events }).toEqual({ code: 1, events: [] });
    expect(err).toContain('http://m1:1, the client URL of m2, leads to another member');
  });

  it('defrag --cluster runs despite a NOSPACE alarm', async () => {
    const cluster = ModelCluster.of(1);
    cluster.alarms.push({ memberID: 1n, alarm: 1 });
    expect((await run(cluster, '--cluster')).code).toBe(0);
  });

  it('defrag --cluster stops at a member that times out, and lists the other members', async () => {
    const cluster = ModelCluster.of(3);
    cluster.member('m2').defragment = () => timeout;
    const { code, out, err } = await run(cluster, '--cluster --command-timeout=30s');
    expect({ code, out, events: cluster.events }).toEqual({ code: 1, out: '', events: ['defragment m2'] });
    expect(err.replace(/took \S+/, 'took 30s.')).toBe(
      `Failed to defragment etcd member[http://m2:1]. took 30s. (context deadline exceeded)
  m2 is still defragmenting and cannot serve requests
  not started: m1, m3
  hint: without --command-timeout, defrag waits until it finishes; to see when m2 is back: etcdctl endpoint health --only-endpoints=http://m2:1
`,
    );
  });

  it('defrag --cluster stops at a failure, and reports what was done, also as JSON', async () => {
    const cluster = ModelCluster.of(3);
    cluster.member('m3').defragment = () => new ClientError('rpc', 'no space left on device');
    const { code, out, err } = await run(cluster, '--cluster -w json');
    expect(code).toBe(1);
    expect(err).toMatch(/^Failed .*\(no space left on device\)\n {2}done: m2\n {2}not started: m1\n$/);
    expect(JSON.parse(out)).toEqual({
      members: [
        {
          id: '2',
          name: 'm2',
          endpoint: 'http://m2:1',
          result: 'done',
          took_ms: expect.any(Number),
          size_before: 100_000_000,
          size_after: 50_000_000,
          free: 50_000_000,
        },
        expect.objectContaining({ id: '3', result: 'failed', reason: 'no space left on device' }),
        { id: '1', name: 'm1', endpoint: 'http://m1:1', result: 'not_started' },
      ],
      ok: false,
    });
  });

  it('defrag --cluster stops if leadership cannot be moved, and suggests --move-leader=false', async () => {
    const cluster = ModelCluster.of(2);
    cluster.member('m1').moveLeader = new ClientError('rpc', 'etcdserver: leader transfer took too long');
    const { code, err } = await run(cluster, '--cluster');
    expect({ code, events: cluster.events }).toEqual({ code: 1, events: ['defragment m2'] });
    expect(err).toMatch(/moved from m1 to m2: etcdserver: leader transfer[^]*--move-leader=false[^]*not started: m1/);
  });

  it('defrag exits with 130 after Ctrl-C, and says which member is still defragmenting', async () => {
    const cluster = ModelCluster.of(2);
    const io = fakeIo({ env });
    cluster.member('m2').defragment = async () => {
      io.interrupt('SIGINT');
      return new ClientError('rpc', 'context canceled', { code: 1 });
    };
    const { code, err } = await run(cluster, '--cluster', { io });
    expect(code).toBe(130);
    expect(err).toMatch(/m2 is still defragmenting[^]*not started: m1/);
  });

  it.each([
    ['the file is smaller', 50, 0, /Finished/],
    ['the file is as large as before', 100, 1, /^$/],
  ] as const)(
    'defrag waits for the member to return after a lost connection: %s',
    async (_what, size, expected, output) => {
      const cluster = ModelCluster.of(1);
      const member = cluster.member('m1');
      member.defragment = () => {
        member.size = size;
        return connectionLost;
      };
      const { code, out } = await run(cluster, '--cluster');
      expect(code).toBe(expected);
      expect(out).toMatch(output);
    },
  );
});

describe('defrag with thresholds', () => {
  const plan = async (flags: string): Promise<string> => {
    const cluster = ModelCluster.of(3);
    cluster.member('m1').size = 10;
    const { out, code } = await run(cluster, `--cluster --dry-run ${flags}`);
    expect({ code, events: cluster.events }).toEqual({ code: 0, events: [] });
    return out;
  };
  const all = `m2  http://m2:1  100 MB, 50 MB (50%) to give back
m3  http://m3:1  100 MB, 50 MB (50%) to give back
m1  http://m1:1  10 MB, 5.0 MB (50%) to give back
nothing was done (--dry-run)
`;
  const large = all.replace('10 MB, 5.0 MB', 'left out: 5.0 MB');

  it.each([
    ['', all],
    ['--min-free=10MB', large],
    ['--min-free=10MiB,45%', large],
    ['--min-free=45%', all],
    ['--min-free=10MB --max-usage=1%', all],
    ['--min-free=10MB --max-usage=2%', large],
  ])('defrag skips members with little free space: %j', async (flags, expected) => {
    expect(await plan(flags)).toBe(expected);
  });

  it.each(['--min-free=x', '--min-free=1%,2%', '--min-free=', '--min-free=101%', '--max-usage=80'])(
    'defrag refuses %s before it sends any request',
    async (flag) => {
      const { code, err, configs } = await run(ModelCluster.of(1), flag);
      expect({ code, configs }).toEqual({ code: 1, configs: [] });
      expect(err).toMatch(/^Error: invalid argument .* must be a /);
    },
  );

  it('defrag names the skipped members on a terminal', async () => {
    const { code, err } = await run(ModelCluster.of(1), '--cluster --min-free=1GB', { tty: true });
    expect({ code, err }).toEqual({ code: 0, err: 'Skipped etcd member[http://m1:1]: 50 MB (50%) to give back\n' });
  });
});

describe('defrag of endpoints', () => {
  const two = '--endpoints=http://m2:1,http://m1:1';

  it('defrag follows the order of --endpoints, and only warns about members that are down', async () => {
    const cluster = ModelCluster.of(3);
    cluster.member('m3').isDown = true;
    const { code, out, err } = await run(cluster, two, { tty: true });
    expect({ code, events: cluster.events }).toEqual({ code: 0, events: ['defragment m2', 'defragment m1'] });
    expect(out).toMatch(finished('m2', 'm1'));
    expect(err).toContain('Warning: no answer from m3, and m2 will not answer either until it is defragmented\n');
    expect(err).toContain('Warning: m1 is the leader');
  });

  it('defrag continues after each endpoint that it cannot reach, names them all, and exits with 1', async () => {
    const cluster = ModelCluster.of(3);
    for (const name of ['m2', 'm3']) cluster.member(name).isDown = true;
    const { code, err } = await run(cluster, '--endpoints=http://m2:1,http://m1:1,http://m3:1');
    expect({ code, events: cluster.events }).toEqual({ code: 1, events: ['defragment m1'] });
    expect(err).toMatch(/Failed to defragment .*m2:1[^]*Failed to defragment .*m3:1[^]*done: m1/);
  });

  it('defrag stops at an endpoint that takes a request without answering', async () => {
    const cluster = ModelCluster.of(2);
    cluster.member('m2').isBusy = true;
    const { code, out, err } = await run(cluster, two);
    expect({ code, out, events: cluster.events }).toEqual({ code: 1, out: '', events: [] });
    expect(err).toMatch(
      /^Failed to defragment etcd member\[http:\/\/m2:1\]\. took \S+s\. \(context deadline exceeded\)\n {2}not started: http:\/\/m1:1\n/,
    );
  });

  it('defrag of an endpoint works without a leader', async () => {
    const cluster = ModelCluster.of(1);
    cluster.leader = 0n;
    expect((await run(cluster, '')).code).toBe(0);
  });

  it.each(['fields', 'protobuf'])("defrag -w %s prints plain text, as Go's etcdctl does", async (format) => {
    expect((await run(ModelCluster.of(1), `-w ${format}`)).out).toMatch(finished('m1'));
  });

  it('defrag -w table prints a table', async () => {
    expect((await run(ModelCluster.of(1), '-w table')).out).toMatch(
      /^┌.*\n│ +ENDPOINT .*\n.*\n│ .* m1 │ +done │ .*\n└.*┘\n$/,
    );
  });
});

it.each(['--dry-run', '--cluster', '--min-free=1MB', '--max-usage=1%', '--move-leader', '--wait-between=1s'])(
  'defrag --data-dir refuses %s',
  async (flag) => {
    const { code, err } = await run(ModelCluster.of(1), `--data-dir=missing ${flag}`);
    expect({ code, err }).toEqual({ code: 128, err: `Error: ${flag.split('=')[0]} cannot be used with --data-dir\n` });
  },
);

it('a known bug of the release does not end --quiet, but is shown if something else does', async () => {
  const maintenance = { status: { header: { member_id: 1n }, leader: 1n, version: '3.3.15' }, alarm: {} };
  const cluster = { memberList: { members: [{ ID: 1n, name: 'm1', clientURLs: ['http://m1:1'] }] } };
  const defrag = (defragment: object) =>
    runCli(
      ['defrag', '--quiet'],
      fakeClient({ cluster, kv: { range: {} }, maintenance: { ...maintenance, defragment } }),
      { env },
    );
  expect(await defrag({})).toMatchObject({ code: 0, out: '', err: '' });
  expect((await defrag(new ClientError('rpc', 'refused'))).err).toContain('etcd 3.3.15 has a known bug');
});
