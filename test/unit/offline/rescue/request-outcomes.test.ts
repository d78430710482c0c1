/** Salvage may use a logged request as evidence only if it is certain how etcd has answered that request. */
import { expect, it } from 'vitest';
import { Admission } from '../../../../src/offline/rescue/log/admission.ts';
import { ABSENT, holds, requiredRevision } from '../../../../src/offline/rescue/log/compare.ts';
import { decodeLogEntry } from '../../../../src/offline/rescue/log/requests.ts';
import { EntryType, InternalRaftRequest } from '../../../../src/protocol/wire/disk.ts';
import { Compare, RequestOp } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import {
  AlarmRequest_AlarmAction as Action,
  AlarmType,
  Compare_CompareResult as Result,
  Compare_CompareTarget as Target,
} from '../../../../src/protocol/wire/index.ts';
import { readDatabase } from '../../../../src/server/backend/image.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { DB, ENABLE_AUTH, Log, put, type Request } from '../../../support/offline/rescue-fixture.ts';

const RESULTS = [Result.EQUAL, Result.NOT_EQUAL, Result.LESS, Result.GREATER];
const UNKNOWN = undefined;

function entryOf(request: Request) {
  const data = InternalRaftRequest.encode(InternalRaftRequest.create({ header: { ID: 1n }, ...request })).finish();
  return decodeLogEntry({ type: EntryType.NORMAL, index: 1n, term: 1n, data });
}

it.each([
  ['an equal revision', { modRevision: 5n }, { target: Target.MOD, mod_revision: 5n }, [true, false, false, false]],
  ['a higher version', { version: 2n }, { target: Target.VERSION, version: 3n }, [false, true, true, false]],
  ['zero, if its revision is lost', {}, { target: Target.CREATE, create_revision: 0n }, [false, true, false, true]],
  ['a revision, if its revision is lost', {}, { target: Target.MOD, mod_revision: 1n }, Array(4).fill(UNKNOWN)],
  ['another value', { valueChecksum: 1 }, { target: Target.VALUE }, [false, true, UNKNOWN, UNKNOWN]],
])('the comparison of a key with %s is decided only as far as the key is known', (_, state, compare, expected) => {
  expect(RESULTS.map((result) => holds(Compare.fromPartial({ ...compare, result }), { lease: 0n, ...state }))).toEqual(
    expected,
  );
});

it("only an equality on a single key shows that key's revision, and a missing key has no value to compare", () => {
  const compare = Compare.fromPartial({ target: Target.MOD, mod_revision: 5n });
  expect(RESULTS.map((result) => requiredRevision({ ...compare, result }))).toEqual([5n, UNKNOWN, UNKNOWN, UNKNOWN]);
  expect(requiredRevision({ ...compare, range_end: Buffer.of(0) })).toBe(UNKNOWN);
  expect(holds({ ...compare, target: Target.VALUE, result: Result.NOT_EQUAL }, ABSENT)).toBe(false);
});

it('with authentication on, a request is certain only if its user had the permission at the same auth revision', async () => {
  const log = new Log().add(
    { auth_user_add: { name: 'app', options: { no_password: true } } },
    { auth_role_add: { name: 'app' } },
    { auth_role_grant_permission: { name: 'app', perm: { permType: 2, key: Buffer.from('own') } } },
    { auth_user_grant_role: { user: 'app', role: 'app' } },
    ...ENABLE_AUTH,
  );
  const files = new MemoryFiles();
  files.put(DB, await log.commit().database());
  const buckets = { ...readDatabase(files.open(DB, 'read')), isAuthEnabled: true, get: () => undefined };
  const admission = new Admission(buckets as never, true);
  const isCertain = (request: Request, username = 'app', auth_revision = 7n): boolean => {
    return admission.take(entryOf({ header: { ID: 1n, username, auth_revision }, ...request }));
  };
  const writesOf = (key: Buffer): Request[] => [
    { put: { key } },
    { delete_range: { key } },
    { txn: { success: [{ request_put: { key } }] } },
  ];
  expect(writesOf(Buffer.from('own')).map((each) => isCertain(each))).toEqual([true, true, true]);
  expect(writesOf(Buffer.from('other')).map((each) => isCertain(each))).toEqual([false, false, false]);
  expect(isCertain(put('own'), 'app', 8n)).toBe(false);
  // The user would also need the permission for the lease's other keys.
  const leased = { key: Buffer.from('own'), lease: 1n };
  const txn = { failure: [{ request_put: leased }] };
  expect([isCertain({ put: leased }), isCertain({ txn })]).toEqual([false, false]);
  expect(admission.mayFail(RequestOp.fromPartial({ request_txn: txn }))).toBe(true);

  isCertain({ auth_role_add: { name: 'new' } }, 'root', 8n);
  expect([isCertain(put('a'), 'root', 8n), isCertain(put('a'), 'root', 9n)]).toEqual([false, true]);
});

it('no write or grant is certain during an alarm, and the end of an alarm makes earlier grants uncertain', () => {
  const admission = new Admission({ isAuthEnabled: false } as never, true);
  const take = (...requests: Request[]) => requests.map((request) => admission.take(entryOf(request))).at(-1);
  const alarm = (action: Action): Request => ({ alarm: { action, alarm: AlarmType.NOSPACE } });
  const grant = (ID: bigint, TTL = 5n): Request => ({ lease_grant: { ID, TTL } });
  expect(take(grant(1n), grant(2n), { lease_revoke: { ID: 2n } }, grant(3n, 2n ** 62n), put('a'))).toBe(true);
  expect(take(alarm(Action.ACTIVATE), alarm(Action.GET), grant(4n), put('a'))).toBe(false);
  expect([1n, 2n, 3n, 4n].map((id) => admission.leaseExists(id))).toEqual([true, false, UNKNOWN, UNKNOWN]);
  expect(take(alarm(Action.DEACTIVATE), put('a'))).toBe(true);
  expect(admission.leaseExists(1n)).toBe(UNKNOWN);
});
