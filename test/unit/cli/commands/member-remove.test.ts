import { describe, expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { Home } from '../../../support/home.ts';
import { members, noAnswer } from './listed-members.ts';

describe('member remove on a terminal', () => {
  const three = members.slice(0, 3);
  it('member remove does not prompt if the member is given by its ID', async () => {
    const client = fakeClient({ cluster: { memberList: { members: [{ ID: 0xe5n, name: 'm' }] }, memberRemove: {} } });
    expect(await runCli(['member', 'remove', 'e5'], client, { tty: true })).toMatchObject({ code: 0, err: '' });
  });

  it('in a protected context, member remove asks about a member that is given by its ID', async () => {
    const home = new Home();
    home.write('prod', { endpoints: ['127.0.0.1:1'], protected: true });
    const client = fakeClient({
      cluster: { memberList: { members: three }, memberRemove: {} },
      maintenance: { status: noAnswer },
    });
    const io = { env: home.env, tty: true, stdin: 'prod\nn\n' };
    const run = await runCli(['member', 'remove', 'c3', '--context=prod'], client, io);
    expect(run).toMatchObject({ code: 1, err: expect.stringContaining('Remove it? [y/N]') });
    expect(client.requests('cluster.memberRemove')).toEqual([]);
  });

  it.each([
    [
      'm1',
      { status: { header: { member_id: 0xa1n }, leader: 1n } },
      'm1 is running (members: m1, a1, cafe). Remove it? [y/N] ',
    ],
    ['cafe', { status: noAnswer }, 'Cannot confirm that cafe is running (members: m1, a1, cafe). Remove it? [y/N] '],
    [
      'm1',
      { status: noAnswer },
      'cafe does not answer.\nCannot confirm that m1 is running (members: m1, a1, cafe). Remove it? [y/N] ',
    ],
  ])('member remove asks for confirmation before removing %s by name', async (name, maintenance, question) => {
    const stubs = { cluster: { memberList: { members: three }, memberRemove: {} }, maintenance };
    const no = fakeClient(stubs);
    const run = await runCli(['member', 'remove', name], no, { tty: true, stdin: 'n\n' });
    expect(run.code).toBe(1);
    expect(run.err).toContain(question);
    expect(no.requests('cluster.memberRemove')).toEqual([]);
    expect(await runCli(['member', 'remove', name], fakeClient(stubs), { tty: true, stdin: 'y\n' })).toMatchObject({
      code: 0,
    });
    expect(await runCli(['member', 'remove', name, '--yes'], fakeClient(stubs), { tty: true })).toMatchObject({
      code: 0,
      err: '',
    });
  });
});
