import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { members } from './listed-members.ts';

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

  it.each([
    ['memberPromote', ['promote']],
    ['memberUpdate', ['update', '--peer-urls=http://x:1']],
  ])('%s finds a member by its host', async (method, words) => {
    const client = fakeClient({ cluster: { memberList: { members }, [method]: {} } });
    expect(await runCli(['member', ...words, 'G'], client)).toMatchObject({ code: 0, err: '' });
    expect(client.requests(`cluster.${method}`)).toMatchObject([{ ID: 0xf7n }]);
  });

  it.each([
    ['g', 0xf7n],
    ['c', 0xc3n],
  ])("member remove refuses the host %s, and its hint removes that host's member by its ID", async (host, ID) => {
    const client = () => fakeClient({ cluster: { memberList: { members }, memberRemove: {} } });
    const [refused, followed] = [client(), client()];
    const { code, err } = await runCli(['member', 'remove', host], refused);
    expect([code, refused.requests('cluster.memberRemove')]).toEqual([1, []]);
    await runCli(printedArguments(printedCommands(err)[0]!), followed);
    expect(followed.requests('cluster.memberRemove')).toEqual([{ ID }]);
  });

  it('member remove takes a name that is also the host of another member', async () => {
    const listed = [members[0]!, { ...members[1]!, name: '192.0.2.10' }, { ID: 7n, peerURLs: ['http://192.0.2.10:1'] }];
    const client = fakeClient({ cluster: { memberList: { members: listed }, memberRemove: {} } });
    await runCli(['member', 'remove', '192.0.2.10'], client);
    expect(client.requests('cluster.memberRemove')).toEqual([{ ID: 0xb2n }]);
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
    const run = await runCli(
      ['member', 'promote', text],
      fakeClient({ cluster: { memberList: { members: sharing } } }),
    );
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
