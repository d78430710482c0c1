import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { Home } from '../../../support/home.ts';

const members = [
  { ID: 0xa1n, name: 'm1', peerURLs: ['http://a:1'], clientURLs: ['http://a:2'] },
  { ID: 0xb2n, name: 'a1', peerURLs: ['http://b:1'], clientURLs: ['http://b:2'] },
  { ID: 0xc3n, name: 'cafe', peerURLs: ['http://c:1'], clientURLs: ['http://c:2'] },
  { ID: 0xd4n, peerURLs: ['http://d:1'] },
  { ID: 0xe5n, peerURLs: ['http://e:1'] },
  { ID: 0xf6n, name: 'twin', peerURLs: ['http://f:1'] },
  { ID: 0xf7n, name: 'twin', peerURLs: ['http://g:1'] },
];
const notReady = new ClientError('rpc', 'etcdserver: can only promote a learner member which is in sync with leader');

describe('a member is named', () => {
  it.each([
    ['by its ID', 'a1', 0xa1n],
    ['by its ID in capitals', '00A1', 0xa1n],
    ['by its name', 'm1', 0xa1n],
    ['by a name that looks like an ID', 'cafe', 0xc3n],
    ['by a peer URL, before it was started', 'http://d:1', 0xd4n],
    ['by a peer URL with a slash', 'http://e:1/', 0xe5n],
    ['by a client URL', 'http://b:2', 0xb2n],
    ['by a client address without a scheme', 'c:2', 0xc3n],
    ['by its host', 'G', 0xf7n],
    ['by an ID that the server is to judge', '1234', 0x1234n],
  ])('member commands find a member %s', async (_how, text, ID) => {
    for (const [verb, method, ...flags] of [
      ['remove', 'memberRemove'],
      ['promote', 'memberPromote'],
      ['update', 'memberUpdate', '--peer-urls=http://x:1'],
    ]) {
      const client = fakeClient({ cluster: { memberList: { members }, [method ?? '']: {} } });
      expect(await runCli(['member', verb ?? '', text, ...flags], client)).toMatchObject({ code: 0, err: '' });
      expect(client.requests(`cluster.${method}`)).toMatchObject([{ ID }]);
    }
  });

  it("a terminal gets the members' names in place of Go's error about a number", async () => {
    const client = () => fakeClient({ cluster: { memberList: { members } } });
    const { code, err } = await runCli(['move-leader', 'm9'], client(), {
      tty: true,
      columns: 80,
      env: { NO_COLOR: '1' },
    });
    expect({ code, err }).toEqual({ code: 128, err: expect.stringMatching(/^Error: no member has [^]*a1 m1/) });
    expect((await runCli(['move-leader', 'm9'], client())).err).toMatch(/^Error: strconv.ParseUint/);
  });

  it('a name that two members share is refused, and both members are listed', async () => {
    const run = await runCli(['member', 'remove', 'twin'], fakeClient({ cluster: { memberList: { members } } }));
    expect(run).toMatchObject({
      code: 1,
      out: '',
      err: 'Error: 2 members match twin: use a member ID instead\n  f6 twin http://f:1\n  f7 twin http://g:1\n',
    });
  });

  it.each(['192.0.2.10', '192.0.2.10:2379'])('the address %s that two members share is refused', async (text) => {
    const sharing = members.slice(0, 2).map((each) => ({ ...each, clientURLs: ['https://192.0.2.10:2379'] }));
    const run = await runCli(['member', 'remove', text], fakeClient({ cluster: { memberList: { members: sharing } } }));
    expect(run).toMatchObject({ code: 1, err: expect.stringContaining(`2 members match ${text}`) });
  });

  it.each(['', 'm9', 'http://x:1', 'a:3'])(
    'the unknown member %j is refused, and all members are listed',
    async (text) => {
      const run = await runCli(['member', 'remove', text], fakeClient({ cluster: { memberList: { members } } }));
      expect(run).toMatchObject({ code: 128, out: '' });
      expect(run.err).toMatch(
        /^Error: bad member ID arg .*, expecting ID in Hex\n {2}no member has this name, URL or host; the members are:\n/,
      );
      expect(run.err).toContain('\n  d4 (not started) http://d:1\n');
    },
  );

  it('a member ID is accepted even if the user may not list the members', async () => {
    const memberList = new ClientError('rpc', 'etcdserver: permission denied');
    const client = fakeClient({ cluster: { memberList, memberRemove: {} } });
    expect(await runCli(['member', 'remove', 'a1'], client)).toMatchObject({ code: 0 });
    const named = await runCli(['member', 'remove', 'm1'], fakeClient({ cluster: { memberList } }));
    expect(named).toMatchObject({ code: 1, err: 'Error: etcdserver: permission denied\n' });
  });
});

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
      maintenance: { status: notReady },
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
    ['cafe', { status: notReady }, 'Cannot confirm that cafe is running (members: m1, a1, cafe). Remove it? [y/N] '],
    [
      'm1',
      { status: notReady },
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

describe('member promote', () => {
  it('member promote says how far behind the learner is, and suggests --wait', async () => {
    const learner = { ID: 0xd4n, peerURLs: ['http://d:1'], isLearner: true };
    const client = fakeClient({ cluster: { memberList: { members: [learner] }, memberPromote: notReady } });
    expect(await runCli(['member', 'promote', 'd4'], client)).toMatchObject({
      code: 1,
      err: `Error: ${notReady.message}\n  d4 was never started\n  hint: to wait until it has caught up: etcdctl member promote d4 --wait=10m\n`,
    });
  });

  it('member promote --wait retries until it succeeds', async () => {
    const learner = { ID: 0xd4n, name: 'm4', peerURLs: ['http://d:1'], clientURLs: ['http://d:2'], isLearner: true };
    const client = fakeClient({
      cluster: { memberList: { members: [learner] }, memberPromote: [notReady, {}] },
      maintenance: {
        status: [{}, {}, { header: { revision: 61n, member_id: 0xd4n } }, { header: { revision: 100n } }],
      },
    });
    const run = await runCli(['member', 'promote', 'm4', '--wait=1m'], client, { tty: true });
    expect(run.code).toBe(0);
    expect(run.err).toContain('m4: 61% of 100 revisions');
  });

  it('member promote --wait stops at an error that retrying cannot fix', async () => {
    const refusal = new ClientError('rpc', 'etcdserver: can only promote a learner member');
    const client = fakeClient({ cluster: { memberList: { members }, memberPromote: refusal } });
    expect(await runCli(['member', 'promote', 'm1', '--wait=1m'], client)).toMatchObject({ code: 1 });
  });
});

describe('move-leader', () => {
  it('move-leader finds the leader by itself, even if an endpoint is down', async () => {
    const status = { header: { member_id: 0xb2n }, leader: 0xa1n };
    const follower = fakeClient({ cluster: { memberList: { members } }, maintenance: { status } });
    const leader = fakeClient({ maintenance: { moveLeader: {} } });
    const dead = fakeClient({ maintenance: { status: notReady } });
    const run = await runCli(['move-leader', 'cafe', '--endpoints=http://b:2,http://dead:1'], ({ endpoints }) => {
      if (endpoints[0] === 'http://a:2') return leader;
      return endpoints[0] === 'http://dead:1' ? dead : follower;
    });
    expect(run).toMatchObject({ code: 0, err: '', out: 'Leadership transferred from a1 to c3\n' });
    expect(leader.requests('maintenance.moveLeader')).toEqual([{ targetID: 0xc3n }]);
  });
});
