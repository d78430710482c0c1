/** Which command lines imitate a replaced release. test/parity compares the imitation with the real releases. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type ClientConfig, ClientError, openClient } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/embed/index.ts';
import { runCli } from '../../support/cli.ts';
import { fakeClient } from '../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

let cluster: Awaited<ReturnType<typeof startCluster>>;
beforeAll(async () => void (cluster = await startCluster()));
afterAll(() => cluster.stop());

const folder = temporaryFolder('replaced-');

/** `@` in the line stands for a temporary folder. */
function run(
  release: string,
  line: string,
  options: FakeIoOptions = {},
  open = (config: ClientConfig) => openClient(config),
) {
  const env = {
    ETCDCTL_API: '3',
    ETCDCTL_REPLACES: release,
    ETCDCTL_ENDPOINTS: cluster.endpoints.join(),
    ETCDCTL_COMMAND_TIMEOUT: '60s',
    ...options.env,
  };
  return runCli(
    line.split(' ').map((word) => word.replace('@', folder)),
    open,
    { ...options, env },
  );
}

it.each([
  ['3.3.13', '', {}, 'out'],
  ['3.3.14', '', {}, 'err'],
  ['3.4', '', {}, 'err'],
  ['3.5.0', '', {}, 'out'],
  ['3.4', ' --exit-codes', {}, 'out'],
  ['3.3.15', ' --exit-codes', {}, 'out'],
  ['3.4', ' --max-recv-bytes=100000', {}, 'out'],
  ['3.4', '', { SANDBOX_ETCD_ENDPOINTS: 'http://127.0.0.1:1' }, 'out'],
] as const)(
  'in place of "%s", endpoint health%s with %j says "is healthy" on std%s',
  async (release, flag, env, stream) => {
    expect((await run(release, `endpoint health${flag}`, { env }))[stream]).toContain('is healthy');
  },
);

it.each([
  ['3.5', 'defrag -w json', /^Finished defragmenting etcd member\[\S+\]\n$/],
  ['3.6', 'defrag', /took/],
  ['3.3', 'defrag --cluster -w json', /^{/],
  ['3.5', 'snapshot save @/a.db -w table', /^Snapshot saved at .*\n$/],
  ['3.5', 'snapshot save @/a.db -w yaml', /^path: /],
  ['3.4', 'txn -w json', /"Response":{"ResponseRange":{/],
  ['3.5', 'txn -w json', /"Response":{"response_range":{/],
  ['3.5', 'endpoint status -w json --endpoints=127.0.0.1:1 --command-timeout=10ms', /^\[\]\n$/],
])('in place of %s, %s prints %s', async (release, line, output) => {
  expect((await run(release, line, { stdin: '\nget k\n\n\n' })).out).toMatch(output);
});

it('the old snapshot status heeds -w, but not its variable', async () => {
  await run('', 'snapshot save @/b.db');
  expect((await run('3.5', 'snapshot status @/b.db', { env: { ETCDCTL_WRITE_OUT: 'json' } })).out).toMatch(/^\w+, /);
  expect((await run('3.5', 'snapshot status @/b.db -w json')).out).toMatch(/^{/);
});

it.each([
  ['3.4', 'lock name job', 1, true],
  ['3.5', 'lock name job', 7, true],
  ['', 'lock name job', 7, false],
  ['3.3', 'watch k --rev=1 -- job', 1, true],
])(
  'in place of "%s", %s exits with %i if the job exits with 7; hides ETCDCTL_API: %s',
  async (release, line, code, hides) => {
    await run('', 'put k v');
    const runChild = vi.fn<NonNullable<FakeIoOptions['runChild']>>(async () => ({ code: 7 }));
    expect(await run(release, line, { runChild })).toMatchObject({ code });
    expect(Object.hasOwn(runChild.mock.calls[0]![1].env, 'ETCDCTL_API')).toBe(hides);
  },
);

it.each([
  ['3.4', 'member list', false],
  ['3.4', 'member list --consistency=l', true],
  ['3.5', 'member list', true],
])('in place of %s, %s needs a quorum: %s', async (release, line, linearizable) => {
  const client = fakeClient({ cluster: { memberList: { members: [] } } });
  await run(release, line, {}, async () => client);
  expect(client.requests('cluster.memberList')).toEqual([{ linearizable }]);
});

it('a member list that times out at a member says how to do without the quorum', async () => {
  const memberList = new ClientError('rpc', 'context deadline exceeded', { code: 4 });
  const { code, err } = await run('', 'member list', {}, async () => fakeClient({ cluster: { memberList } }));
  expect([code, err]).toEqual([1, expect.stringContaining('--consistency=s')]);
});

it.each([
  ['3.3', false],
  ['3.4', true],
])('in place of %s, the download of a snapshot has a deadline: %s', async (release, hasDeadline) => {
  const deadlines: unknown[] = [];
  const { code } = await run(release, 'snapshot save @/c.db', {}, async (config) => {
    const client = await openClient(config);
    const snapshot = client.maintenance.snapshot.bind(client.maintenance);
    vi.spyOn(client.maintenance, 'snapshot').mockImplementation((bounds) => {
      deadlines.push(bounds?.deadline);
      return snapshot(bounds);
    });
    return client;
  });
  expect([code, deadlines.map(Boolean)]).toEqual([0, [hasDeadline]]);
});

it.each([
  ['3.3', 'save @/missing/s.db', 128, 'could not open'],
  ['3.3', 'save @', 6, 'could not rename'],
  ['3.4', 'save @', 5, 'could not rename'],
  ['3.3', 'restore @/s.db --data-dir=@', 3, '" exists\n'],
  ['3.4', 'restore @/s.db --data-dir=@', 1, '" exists\n'],
  ['3.5', 'restore @/s.db --data-dir=@', 1, 'not empty'],
  ['3.3', 'restore @/missing.db --data-dir=@/new', 3, 'no such file'],
  ['3.3', 'restore @/s.db --data-dir=@/new --name=other', 128, 'other'],
  ['3.3', 'restore @/no-hash.db --data-dir=@/new', 128, 'missing hash'],
  ['3.3', 'restore @/wrong-hash.db --data-dir=@/new', 3, 'expected sha256'],
])('in place of %s, snapshot %s exits with %i', async (release, line, code, text) => {
  await run('', 'snapshot save @/s.db');
  const snapshot = readFileSync(join(folder, 's.db'));
  writeFileSync(join(folder, 'no-hash.db'), snapshot.subarray(0, -32));
  writeFileSync(join(folder, 'wrong-hash.db'), snapshot.fill(0, snapshot.length - 32));
  expect(await run(release, `snapshot ${line}`)).toMatchObject({ code, err: expect.stringContaining(text) });
});
