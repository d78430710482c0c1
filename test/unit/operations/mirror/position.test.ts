import { expect, it } from 'vitest';
import { type Client, ClientError } from '../../../../src/client/index.ts';
import { observe, setback } from '../../../../src/operations/mirror/position.ts';
import { Side } from '../../../../src/operations/mirror/side.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { bytes, memorySpool } from '../../../support/fakes/key-store.ts';

function sideOf(client: Client, other = client): Side {
  const access = { connect: async () => other, freshBounds: () => ({}) };
  return new Side('source', { access, client, prefix: bytes(''), bounds: () => ({}), spool: memorySpool() });
}

it.each([
  [[3n, 2n], 15n],
  [[3n, 1n, 3n], undefined],
])('the Raft index is taken only from the member that has answered the read, if %s answer', async (members, lead) => {
  const statuses = [1n, ...members].map((id) => ({ header: { member_id: id }, raftIndex: 10n * id }));
  const client = fakeClient({
    endpoints: ['127.0.0.1:1', '127.0.0.1:2', '127.0.0.1:3'],
    kv: { range: { header: { member_id: 2n, revision: 5n } } },
    maintenance: { status: statuses },
  });
  expect((await observe(sideOf(client))).maxIndexLead).toBe(lead);
  client.verify();
});

const TOO_MANY = new ClientError('rpc', 'etcdserver: too many requests');

it.each([
  ['has caught up by a snapshot', 'itself', 1200n, undefined],
  ['has caught up from far behind', 'another member', 1200n, undefined],
  ['has caught up from far behind', 'nobody', 1200n, 'etcdserver: too many requests'],
  ['was restored', 'itself', 5n, 'has begun a new raft log'],
])('a member of 3.3 that %s is judged only after an entry, which %s makes', async (_, maker, nextIndex, verdict) => {
  let raftIndex = 4n;
  const alarmAt = (member: string) => () =>
    member === maker || raftIndex === nextIndex ? ((raftIndex = nextIndex), {}) : TOO_MANY;
  const client = fakeClient({
    kv: { range: { header: { member_id: 1n, revision: 1000n } } },
    cluster: { memberList: { members: [{ ID: 2n, clientURLs: ['http://127.0.0.1:2'] }] } },
    maintenance: {
      status: () => ({ header: { member_id: 1n }, version: '3.3.15', raftIndex }),
      alarm: alarmAt('itself'),
    },
  });
  const side = sideOf(client, fakeClient({ maintenance: { alarm: alarmAt('another member') } }));
  const earlier = { revision: 900n, indexLead: 100n };
  const found = await observe(side, earlier).then(
    (now) => setback(earlier, now),
    (error: Error) => error.message,
  );
  expect(found).toBe(verdict);
});
