import { describe, expect, it } from 'vitest';
import { type ClientConfig, ClientError } from '../../../../../src/client/index.ts';
import { runCli } from '../../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../../support/fakes/fake-io.ts';

const refused = new ClientError('rpc', 'context deadline exceeded', {
  explanations: [{ endpoint: 'http://b', cause: 'connection refused' }],
});
const ID = 0xfedcba9876543211n;
const stubs: Readonly<Record<string, Stubs>> = {
  'http://a,http://b': {
    cluster: {
      memberList: {
        members: [
          { ID, name: 'm1', clientURLs: ['http://a'] },
          { ID: 2n, name: 'm2', clientURLs: ['http://b'] },
        ],
      },
    },
  },
  'http://a': { maintenance: { status: { header: { member_id: ID }, leader: ID, dbSize: 20480n } } },
  'http://b': { maintenance: { status: refused } },
};
const status = (...more: string[]) =>
  runCli(['endpoint', 'status', '--endpoints=http://a,http://b', ...more], (config: ClientConfig) =>
    fakeClient(stubs[config.endpoints.join(',')]),
  );

describe('endpoint status', () => {
  it('endpoint status has a row for an endpoint that does not answer', async () => {
    const { out, code } = await status('-w', 'yaml');
    expect(code).toBe(1);
    expect(out).toContain("- Endpoint: http://b\n  Error: 'context deadline exceeded: connection refused'\n");
    expect((await status('-w', 'fields')).out).toContain(
      '"Endpoint" : "http://b"\n"Errors" : [context deadline exceeded: connection refused]\n',
    );
    expect((await status('-w', 'table')).out).toMatch(/│ http:\/\/b │ .*context deadline exceeded: connection refused/);
  });
});

describe('endpoint status --columns', () => {
  const selected = '--columns=name,size,leader,errors';

  it.each([
    ['simple', 'm1, 20 kB, true, \n'],
    [
      'fields',
      '"NAME" : "m1"\n"DB SIZE" : "20 kB"\n"IS LEADER" : "true"\n"ERRORS" : ""\n\n"NAME" : "m2"\n"DB SIZE" : ""\n"IS LEADER" : ""\n"ERRORS" : "context deadline exceeded: connection refused"\n\n',
    ],
    [
      'yaml',
      "- name: m1\n  size: 20 kB\n  leader: 'true'\n  errors: ''\n- name: m2\n  size: ''\n  leader: ''\n  errors: 'context deadline exceeded: connection refused'\n",
    ],
  ])('endpoint status --columns selects the columns in the format %s', async (format, out) => {
    expect(await status(selected, '-w', format)).toMatchObject({ code: 1, out });
  });

  it('endpoint status --columns selects the columns of a table', async () => {
    const { out } = await status(selected, '-w', 'table');
    expect(out).toContain('│ NAME │ DB SIZE │ IS LEADER │');
    expect(out).toMatch(/│ {3}m2 │ +│ +│ context deadline exceeded: connection refused │/);
  });

  it('endpoint status --columns prints typed JSON, with an ID that a parser cannot round', async () => {
    const { code, out } = await status('--columns=name,id,size,leader,errors', '-w', 'json');
    expect(code).toBe(1);
    expect(JSON.parse(out)).toEqual([
      { name: 'm1', id: 'fedcba9876543211', size: 20480, leader: true, errors: [] },
      { name: 'm2', id: null, size: null, leader: null, errors: ['context deadline exceeded: connection refused'] },
    ]);
  });

  it('endpoint status --columns has the columns of the short table, and the revision', async () => {
    const answer = (member_id: bigint, raftIndex: bigint) => ({
      header: { member_id, revision: 7n },
      version: '3.6.0',
      leader: 1n,
      raftIndex,
      dbSize: 30n,
      dbSizeQuota: 120n,
    });
    const answers = { a: answer(1n, 20n), b: answer(2n, 15n), c: refused };
    const argv = ['endpoint', 'status', '--endpoints=a,b,c', '--columns=role,of-quota,behind,revision', '-w', 'json'];
    const { out } = await runCli(argv, ({ endpoints }) =>
      fakeClient({ maintenance: { status: answers[endpoints[0] as keyof typeof answers] } }),
    );
    expect(JSON.parse(out)).toEqual([
      { role: 'leader', 'of-quota': 25, behind: null, revision: 7 },
      { role: 'follower', 'of-quota': 25, behind: 5, revision: 7 },
      { role: 'down', 'of-quota': null, behind: null, revision: null },
    ]);
  });

  it('endpoint status refuses an unknown column', async () => {
    const run = await status('--columns=nmae');
    expect(run).toMatchObject({ code: 4, out: '' });
    expect(run.err).toMatch(/^Error: no column "nmae": the columns are endpoint, name, role, id, /);
  });
});

describe.each(['', '3.3.15', '3.5', '3.6'])('endpoint status -w table with ETCDCTL_REPLACES=%s', (release) => {
  async function tableFor(isShellJob: boolean): Promise<string> {
    const io = fakeIo({ tty: true, columns: 400, env: { ETCDCTL_API: '3', ETCDCTL_REPLACES: release } });
    const maintenance = {
      status: { header: { member_id: ID }, leader: ID, version: '3.6.0', dbSizeInUse: 1n, dbSizeQuota: 9n },
    };
    const client = fakeClient({ maintenance, cluster: { memberList: {} } });
    return (
      await runCli(['endpoint', 'status', '-w', 'table'], client, { io: { ...io, isShellJob: () => isShellJob } })
    ).out;
  }

  it(`in place of "${release}", a person at a shell gets the short table`, async () =>
    expect(await tableFor(true)).toMatch(/BEHIND.* leader /s));

  it(`in place of "${release}", a script behind a terminal with a size gets Go's columns`, async () =>
    expect(await tableFor(false)).toMatch(/IS LEADER.* true /s));
});
