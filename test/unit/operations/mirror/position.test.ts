import { expect, it } from 'vitest';
import { observe, setback } from '../../../../src/operations/mirror/position.ts';
import { Side } from '../../../../src/operations/mirror/side.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { bytes, memorySpool } from '../../../support/fakes/key-store.ts';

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
  const side = new Side('source', { client, prefix: bytes(''), bounds: () => ({}), spool: memorySpool() });
  expect((await observe(side)).maxIndexLead).toBe(lead);
  client.verify();
});

it.each([
  ['has caught up by a snapshot', 1200n, undefined],
  ['was restored', 5n, 'has begun a new raft log'],
])('a member of 3.3 that %s is judged by its index after the next entry', async (_, nextIndex, verdict) => {
  let raftIndex = 4n;
  const client = fakeClient({
    kv: { range: { header: { member_id: 1n, revision: 1000n } } },
    maintenance: {
      status: () => ({ header: { member_id: 1n }, version: '3.3.15', raftIndex }),
      alarm: () => ((raftIndex = nextIndex), {}),
    },
  });
  const side = new Side('source', { client, prefix: bytes(''), bounds: () => ({}), spool: memorySpool() });
  const earlier = { revision: 900n, indexLead: 100n };
  expect(setback(earlier, await observe(side, earlier))).toBe(verdict);
});
