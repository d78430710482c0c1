// @also mutation
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import { type Proposal, Proposals } from '../../../../src/server/member/consensus/proposals.ts';
import { type EntryType, message, NO_BYTES, type RaftNode } from '../../../../src/server/raft/index.ts';

const CHANGE = { id: 1n, type: 'ConfChangeAddNode', nodeId: 4n, context: NO_BYTES } as const;

/** Queues the proposals, and returns what a node with this status is given. Without a change, it leads term 5. */
function handOver(status: object, own: readonly Partial<Proposal>[], forwarded: readonly EntryType[][] = []): string[] {
  const done: string[] = [];
  const node = {
    basicStatus: () => ({ role: 'leader', term: 5n, lead: 1n, leadTransferee: 0n, ...status }),
    proposeAll: (payloads: readonly Uint8Array[]) => done.push(`${payloads.length} entries`),
    proposeConfChange: () => done.push('change'),
    step: () => done.push('message'),
  } as unknown as RaftNode;
  const proposals = new Proposals(new VirtualClock());
  for (const fields of own)
    proposals.add({ data: NO_BYTES, isWanted: () => true, dropped: () => done.push('dropped'), ...fields });
  for (const types of forwarded) {
    const entries = types.map((type) => ({ type, term: 0n, index: 0n, data: NO_BYTES }));
    proposals.addForwarded(message('MsgProp', { entries }), node);
  }
  proposals.handTo(node);
  return done;
}

it.each([
  ['still leads that term', {}, '1 entries'],
  ['leads a later term', { term: 7n }, 'dropped'],
  ['follows another member', { role: 'follower', term: 6n, lead: 2n }, 'dropped'],
  ['has stepped down in that term', { role: 'follower', lead: 2n }, 'dropped'],
])("[inv 36] a leader's decision is proposed only in its own term, if the member %s", (_, status, expected) => {
  expect(handOver(status, [{ leaderTerm: 5n }])).toEqual([expected]);
});

it('[inv 11] a membership change is proposed by itself, in its place among the other proposals', () => {
  expect(handOver({}, [{}, {}, { data: CHANGE }, {}])).toEqual(['2 entries', 'change', '1 entries']);
});

it('[inv 11] a leader batches forwarded entries, but never takes a forwarded membership change for a normal entry', () => {
  const forwarded: EntryType[][] = [['EntryNormal'], ['EntryNormal', 'EntryConfChange'], ['EntryNormal']];
  expect(handOver({}, [], forwarded)).toEqual(['message', '2 entries']);
});

it('proposals wait while the leader hands over, because raft would drop them', () => {
  expect(handOver({ leadTransferee: 2n }, [{}])).toEqual([]);
});
