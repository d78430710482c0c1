/** Compares the permission checks with a model that knows only sets of single keys. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { attempt } from '../../../../src/base/index.ts';
import type { Identity } from '../../../../src/server/auth/index.ts';
import { RequestOp, TxnRequest } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import {
  addRole,
  addUser,
  as,
  type AuthWorld,
  bytes,
  enabledWorld,
  permission,
} from '../../../support/auth/auth-world.ts';

/** An empty end stands for a single key. With so few bounds, most ranges overlap in part. */
type Range = readonly [key: string, end: string];
const RANGES: Range[] = ['a', 'b', 'c'].flatMap((key) =>
  ['', 'b', 'c', 'd'].filter((end) => end === '' || end > key).map((end): Range => [key, end]),
);
/** Each bound, and a key between each two bounds. */
const KEYS = ['a', 'aa', 'b', 'bb', 'c', 'cc'];
const keysOf = ([from, end]: Range): string[] => KEYS.filter((key) => (end ? key >= from && key < end : key === from));

type Access = 'READ' | 'WRITE';

/** Each kind of request with the access that it needs to all its keys. */
function requestsFor([key, end]: Range): [needs: Access[], op: RequestOp][] {
  const range = { key: bytes(key), range_end: bytes(end) };
  const puts: [Access[], object][] = [
    [['WRITE'], { request_put: { key: range.key } }],
    [['WRITE', 'READ'], { request_put: { key: range.key, prev_kv: true } }],
  ];
  const others: [Access[], object][] = [
    [['READ'], { request_range: range }],
    [['READ'], { request_txn: { compare: [range] } }],
    [['WRITE'], { request_delete_range: range }],
    [['WRITE', 'READ'], { request_delete_range: { ...range, prev_kv: true } }],
    [['WRITE', 'READ'], { request_txn: { failure: [{ request_delete_range: { ...range, prev_kv: true } }] } }],
  ];
  return [...others, ...(end === '' ? puts : [])].map(([needs, op]) => [needs, RequestOp.fromPartial(op)]);
}

const REQUESTS = RANGES.flatMap((range) =>
  requestsFor(range).map(([needs, op]) => ({ range, needs, txn: TxnRequest.fromPartial({ success: [op] }) })),
);

const isPermitted = ({ auth }: AuthWorld, user: Identity, txn: TxnRequest): boolean =>
  attempt(() => (auth.access.checkTxn(user, txn), true)) === true;

const step = fc.record({
  range: fc.constantFrom(...RANGES),
  change: fc.constantFrom('READ' as const, 'WRITE' as const, 'READWRITE' as const, 'revoke' as const),
  requests: fc.array(fc.constantFrom(...REQUESTS), { minLength: 6, maxLength: 6 }),
});

it('after any grants and revocations, a request is permitted exactly if each of its keys has each access that it needs', async () => {
  const property = fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
    const world = enabledWorld();
    // Each range has a role of its own, so that a second grant for a range always replaces the first grant.
    for (const range of RANGES) addRole(world, range.join());
    addUser(world, 'alice', ...RANGES.map((range) => range.join()));
    const granted = new Map<Range, string>();
    const has = (access: Access, key: string): boolean =>
      [...granted].some(([range, type]) => type.includes(access) && keysOf(range).includes(key));
    for (const { range, change, requests } of steps) {
      const role = range.join();
      if (change !== 'revoke') {
        world.auth.roles.grantPermission({ name: role, perm: permission(change, ...range) });
        granted.set(range, change);
      } else if (granted.delete(range)) {
        world.auth.roles.revokePermission({ role, key: bytes(range[0]), range_end: bytes(range[1]) });
      }
      expect(requests.map(({ txn }) => isPermitted(world, as(world, 'alice'), txn))).toEqual(
        requests.map(({ range: asked, needs }) => needs.every((need) => keysOf(asked).every((key) => has(need, key)))),
      );
    }
  });
  await fc.assert(property, { numRuns: 60 });
});
