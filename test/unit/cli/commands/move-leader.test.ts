import { describe, expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { members, noAnswer } from './listed-members.ts';

describe('move-leader', () => {
  it('move-leader finds the leader by itself, even if an endpoint is down', async () => {
    const status = { header: { member_id: 0xb2n }, leader: 0xa1n };
    const follower = fakeClient({ cluster: { memberList: { members } }, maintenance: { status } });
    const leader = fakeClient({ maintenance: { moveLeader: {} } });
    const dead = fakeClient({ maintenance: { status: noAnswer } });
    const run = await runCli(['move-leader', 'cafe', '--endpoints=http://b:2,http://dead:1'], ({ endpoints }) => {
      if (endpoints[0] === 'http://a:2') return leader;
      return endpoints[0] === 'http://dead:1' ? dead : follower;
    });
    expect(run).toMatchObject({ code: 0, err: '', out: 'Leadership transferred from a1 to c3\n' });
    expect(leader.requests('maintenance.moveLeader')).toEqual([{ targetID: 0xc3n }]);
  });
});
