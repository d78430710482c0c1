import { describe, expect, it } from 'vitest';
import { statusRows } from '../../../../src/cli/printers/status-columns.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { StatusResponse } from '../../../../src/protocol/wire/gen/rpc/maintenance.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, type Stubs } from '../../../support/fakes/fake-client.ts';

const run = (line: string, stubs: Stubs) => runCli([...line.split(' '), '--endpoints=a'], fakeClient(stubs));
const rpcError = (message: string, code?: number) => new ClientError('rpc', message, code ? { code } : {});
const statusOf = (version: string, member_id = 1n) => ({ version, header: { member_id }, leader: 1n, raftIndex: 9n });

describe('member add --learner', () => {
  const add = 'member add m3 --learner --peer-urls=http://127.0.0.1:1';
  const members = [1n, 2n].map((ID) => ({ ID, clientURLs: [`m${ID}`] }));

  it.each([
    ['3.3.15', 1],
    ['3.4.23', 0],
  ])(
    'member add --learner, sent to etcd 3.4 while another member runs etcd %s, exits with %i',
    async (version, code) => {
      const { code: actual } = await runCli([...add.split(' '), '--endpoints=m1'], ({ endpoints: [endpoint] }) =>
        fakeClient({
          kv: { range: {} },
          cluster: { memberList: { members }, memberAdd: {} },
          maintenance: { status: endpoint === 'm2' ? statusOf(version, 2n) : statusOf('3.4.23') },
        }),
      );
      expect(actual).toBe(code);
    },
  );

  it('member add --learner sends no request to etcd 3.3', async () => {
    expect((await run(add, { maintenance: { status: statusOf('3.3.15') } })).err).toBe(
      'Error: --learner needs etcd 3.4 or later on all members, not 3.3.15\n' +
        '  nothing was changed: etcd 3.3.15 would add a voting member, which counts for the quorum even before it has started\n',
    );
  });

  it("member add --learner is sent if the user may not read the server's version", async () => {
    const stubs = { maintenance: { status: rpcError('etcdserver: permission denied') }, cluster: { memberAdd: {} } };
    expect((await run(add, stubs)).code).toBe(0);
  });
});

it.each([
  ['etcdserver: authentication is not enabled', 0, 'Authentication Status: false\n'],
  ['etcdserver: authentication failed, invalid user ID or password', 0, 'Authentication Status: true\n'],
  ['context deadline exceeded', 1, ''],
])('before etcd 3.5, auth status tries a login and interprets the error "%s"', async (message, code, out) => {
  const client = fakeClient({ auth: { authStatus: rpcError('unknown method', StatusCode.Unimplemented) } });
  const unary = () => Promise.reject(rpcError(message));
  expect(await runCli(['auth', 'status'], Object.assign(Object.create(client), { unary }))).toMatchObject({
    code,
    out,
  });
});

it('role add does not send an empty name to etcd 3.3, which would crash', async () => {
  const client = fakeClient({ maintenance: { status: statusOf('3.3.15') } });
  expect(await runCli(['role', 'add', ''], client)).toMatchObject({
    code: 1,
    err: 'Error: etcdserver: role name is empty\n',
  });
});

describe('endpoint status of 3.3', () => {
  const columns = 'endpoint status --columns=applied,errors';

  it('endpoint status on etcd 3.3 uses the raft index as the applied index, and fetches the alarms separately', async () => {
    const maintenance = { status: statusOf('3.3.15'), alarm: { alarms: [{ memberID: 2n, alarm: 1 as const }] } };
    expect((await run(columns, { maintenance })).out).toBe('9, memberID:2 alarm:NOSPACE \n');
  });

  it('endpoint status on etcd 3.3 says so if the alarms cannot be read', async () => {
    const maintenance = { status: statusOf('3.3.15'), alarm: rpcError('context deadline exceeded') };
    expect((await run(columns, { maintenance })).out).toBe('9, the alarms could not be read\n');
  });

  it('endpoint status on etcd 3.3 leaves a size empty if no metric reports it', () => {
    const status = StatusResponse.fromPartial({ version: '3.3.15', dbSize: 1000n });
    expect(statusRows([{ endpoint: 'a', status }], ['size', 'in-use', 'not-in-use', 'quota']).rows).toEqual([
      ['1.0 kB', '', '', ''],
    ]);
  });
});
