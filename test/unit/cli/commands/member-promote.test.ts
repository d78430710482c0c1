import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { members } from './listed-members.ts';

const notReady = new ClientError('rpc', 'etcdserver: can only promote a learner member which is in sync with leader');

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
