// @also mutation
import { expect, it } from 'vitest';
import { AppendQueue } from '../../../../src/server/member/consensus/append-queue.ts';
import { type Append, LogStorage } from '../../../../src/server/member/consensus/log-store.ts';
import { EMPTY_CONF_STATE, type Entry, type Message, message, NO_BYTES } from '../../../../src/server/raft/index.ts';
import { settle } from './support.ts';

type Fields = Parameters<typeof message>[1];

const entries = (term: bigint, ...indexes: bigint[]): Entry[] =>
  indexes.map((index) => ({ type: 'EntryNormal', term, index, data: NO_BYTES }));
const snapshot = { index: 9n, term: 3n, confState: EMPTY_CONF_STATE, data: NO_BYTES };

/** Queues the appends behind a write that is in progress. Returns the later writes and all responses. */
async function writeBehind(...appends: Fields[]): Promise<{ writes: Append[]; responses: Message[] }> {
  const [writes, responses]: [Append[], Message[]] = [[], []];
  const append = async (each: Append): Promise<void> => void writes.push(each);
  const log = { storage: new LogStorage(), append, saveSnapshot: async () => true, close: () => undefined };
  const queue = new AppendQueue(log, { written: (all) => responses.push(...all), failed: () => undefined });
  for (const fields of [{}, ...appends]) queue.add(message('MsgStorageAppend', fields));
  await settle(1);
  return { writes: writes.slice(1), responses };
}

it('[inv 9] a combined write stores the last hard state, and answers all appends in their order', async () => {
  const answer = (index: bigint): Message[] => [message('MsgAppResp', { index })];
  const { writes, responses } = await writeBehind(
    { term: 3n, responses: answer(1n) },
    { term: 3n, vote: 7n, responses: answer(2n) },
    { responses: answer(3n) },
  );
  expect(writes.map(({ hardState }) => hardState)).toEqual([{ term: 3n, vote: 7n, commit: 0n }]);
  expect(responses.map(({ index }) => index)).toEqual([1n, 2n, 3n]);
});

it.each<[string, Fields[], string[]]>([
  ['consecutive entries', [{ entries: entries(2n, 1n) }, {}, { entries: entries(2n, 2n, 3n) }], ['1 2 3']],
  ['a replaced last entry', [{ entries: entries(2n, 1n, 2n) }, {}, { entries: entries(3n, 2n) }], ['1 2', '2']],
  ['replaced earlier entries', [{ entries: entries(2n, 5n) }, { entries: entries(3n, 3n, 4n) }], ['5', '3 4']],
  ['a snapshot', [{ entries: entries(2n, 1n) }, { snapshot }, { entries: entries(3n, 10n) }], ['1', 'snapshot 10']],
])('[inv 3] each write has only consecutive entries, if the queue has %s', async (_, appends, expected) => {
  const { writes } = await writeBehind(...appends);
  const textOf = (write: Append): string =>
    [...(write.snapshot ? ['snapshot'] : []), ...write.entries.map(({ index }) => index)].join(' ');
  expect(writes.map(textOf)).toEqual(expected);
});
