// @also mutation
import { expect, it } from 'vitest';
import { withoutSuperseded } from '../../../../src/server/member/consensus/driver.ts';
import { message } from '../../../../src/server/raft/index.ts';

const entries = [{ term: 1n, index: 6n, type: 'EntryNormal', data: new Uint8Array(1) }] as const;
const to2: typeof message = (type, fields) => message(type, { to: 2n, term: 1n, index: 5n, ...fields });
const other = message('MsgApp', { to: 3n });

it.each([
  ['an empty append before one with entries', to2('MsgApp', {}), to2('MsgApp', { entries })],
  ['an acknowledgement before a later one', to2('MsgAppResp', {}), to2('MsgAppResp', { index: 6n })],
  ['a heartbeat before another', to2('MsgHeartbeat', {}), to2('MsgHeartbeat', { commit: 5n })],
])('a raft message is not sent if the next message makes it redundant: %s', (_, first, second) => {
  expect(withoutSuperseded([first, other, second])).toEqual([other, second]);
});

it.each([
  ['an append with entries', to2('MsgApp', { entries }), to2('MsgApp', {})],
  ['an append at another index', to2('MsgApp', {}), to2('MsgApp', { index: 3n })],
  ['a rejection', to2('MsgAppResp', { reject: true }), to2('MsgAppResp', {})],
  ['an acknowledgement before a rejection', to2('MsgAppResp', {}), to2('MsgAppResp', { reject: true })],
  ['an acknowledgement before an earlier one', to2('MsgAppResp', {}), to2('MsgAppResp', { index: 4n })],
  ['a message of another term', to2('MsgHeartbeat', {}), to2('MsgHeartbeat', { term: 2n })],
  ['a response to a heartbeat', to2('MsgHeartbeatResp', {}), to2('MsgHeartbeatResp', {})],
  ['a proposal', to2('MsgProp', { entries }), to2('MsgProp', { entries })],
])('a raft message is sent if the next message does not make it redundant: %s', (_, first, second) => {
  expect(withoutSuperseded([first, other, second])).toEqual([first, other, second]);
});
