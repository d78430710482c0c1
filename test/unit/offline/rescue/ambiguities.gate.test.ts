/** Entries whose outcome depends on the release of etcd, or on an index that is only a lower bound. */
import { describe, expect, it } from 'vitest';
import { updateFile } from '../../../../src/storage/bbolt/index.ts';
import { encodeUint64 } from '../../../../src/base/index.ts';
import { AlarmRequest_AlarmAction, AlarmType, Compare_CompareTarget } from '../../../../src/protocol/wire/index.ts';
import { warningOf } from '../../../support/advice.ts';
import { DB, ENABLE_AUTH, Log, put, type Request, run } from '../../../support/offline/rescue-fixture.ts';
import { update } from './partial-log.ts';

const key = Buffer.from('a');
const version = (minor: number): Request => ({ cluster_version_set: { ver: `3.${minor}.0` } });
const alarm = (action: AlarmRequest_AlarmAction): Request => ({ alarm: { action, alarm: AlarmType.NOSPACE } });
const [FULL, DISARM] = [alarm(AlarmRequest_AlarmAction.ACTIVATE), alarm(AlarmRequest_AlarmAction.DEACTIVATE)];
const DELETE: Request = { delete_range: { key } };
const GRANT_LEASE: Request = { lease_grant: { ID: 7n, TTL: 60n } };
const PUT_LEASED: Request = { put: { ...put('b').put, lease: 7n } };
const nested = (op: object): Request => ({ txn: { success: [{ request_txn: { success: [op] } }] } });
const permit = (from: string): Request => ({
  auth_role_grant_permission: { name: 'r', perm: { key: Buffer.from(from) } },
});
const ADD_ROLE: Request = { auth_role_add: { name: 'r' } };
/** `ENABLE_AUTH` leaves the auth revision 3. */
const asRoot = (request: Request, authRevision = 3n): Request => ({
  ...request,
  header: { ID: 1n, username: 'root', auth_revision: authRevision },
});

describe('a log of an older release', () => {
  const logOf = (minor: number, requests: Request[]): Log =>
    new Log().add(version(minor), put('a'), ...requests).commit();

  it.each<[string, Request[], number]>([
    ['a denial during an alarm', [...ENABLE_AUTH, FULL, DELETE], 6],
    ['a denied change of roles during an alarm', [...ENABLE_AUTH, FULL, ADD_ROLE], 6],
    ['a nested put during NOSPACE', [FULL, nested({ request_put: put('b').put })], 7],
    ['a denied nested deletion', [...ENABLE_AUTH, nested({ request_delete_range: { key } })], 7],
    ['a long password', [{ auth_user_add: { name: 'u', password: 'x'.repeat(73) } }], 7],
    ['an empty password', [{ auth_user_add: { name: 'u' } }], 5],
    ['a role without a name', [{ auth_role_add: { name: '' } }], 7],
    ['a permission for the empty key', [ADD_ROLE, permit('')], 6],
    ['an outdated revocation', [GRANT_LEASE, PUT_LEASED, ...ENABLE_AUTH, asRoot({ lease_revoke: { ID: 7n } }, 2n)], 7],
  ])('salvage doubts %s, unless the cluster version rules out the old behaviour', async (_, requests, since) => {
    const old = logOf(since - 1, requests);
    const message = expect.stringContaining(`entry ${old.index} (`);
    expect(await run(old.files())).toMatchObject({ verdict: 'doubtful', doubts: [{ kind: 'entries', message }] });
    expect(await run(logOf(since, requests).files())).toMatchObject({ verdict: 'exact' });
  });

  it.each<[string, Request[]]>([
    ['a denial before authentication is disabled', [...ENABLE_AUTH, DELETE, asRoot({ auth_disable: {} })]],
    ['a denial before a change of roles', [...ENABLE_AUTH, DELETE, asRoot(ADD_ROLE)]],
    ['a denial before an alarm', [...ENABLE_AUTH, DELETE, FULL]],
    ['a denial at another auth revision', [...ENABLE_AUTH, asRoot(DELETE, 2n)]],
    ['a put just before the grant of its lease', [PUT_LEASED, GRANT_LEASE]],
    ['a put just before the end of NOSPACE', [FULL, put('b'), DISARM]],
    [
      'a transaction that every release denies',
      [...ENABLE_AUTH, { txn: { success: [{ request_put: PUT_LEASED.put }] } }],
    ],
    ['puts during NOSPACE', [FULL, put('b'), { txn: { success: [{ request_put: put('b').put }] } }]],
  ])('salvage of etcd 3.3 doubts %s, unless the database confirms the refusal', async (_, requests) => {
    const log = logOf(3, requests);
    const files = log.files();
    const doubt = { message: expect.stringContaining('a member before etcd 3.5 may have applied it') };
    expect(await run(log.files())).toMatchObject({ verdict: 'doubtful', doubts: [doubt] });
    files.put(DB, await log.database());
    expect(await run(files)).toMatchObject({ verdict: 'exact' });
    expect(await run(logOf(5, requests).files())).toMatchObject({ verdict: 'exact' });
  });

  it.each<[string, Request[]]>([
    ['a denial', [...ENABLE_AUTH, DELETE, GRANT_LEASE]],
    ['a denial after an alarm', [...ENABLE_AUTH, FULL, DISARM, DELETE]],
    ['a denial, a write and a change of roles', [...ENABLE_AUTH, DELETE, asRoot(put('b')), asRoot(ADD_ROLE)]],
    ['a put whose lease is granted after another write', [PUT_LEASED, put('c'), GRANT_LEASE]],
    ['a denied read during an alarm', [...ENABLE_AUTH, FULL, { range: { key } }]],
    ['a user without a password', [{ auth_user_add: { name: 'u', options: { no_password: true } } }]],
    ['a put with a lease that has ended', [GRANT_LEASE, { lease_revoke: { ID: 7n } }, PUT_LEASED]],
    ['a second revocation of a lease', [GRANT_LEASE, { lease_revoke: { ID: 7n } }, { lease_revoke: { ID: 7n } }]],
    ['a repeated compaction', [{ compaction: { revision: 2n } }, { compaction: { revision: 2n } }]],
  ])('salvage of etcd 3.3 stays exact after %s', async (_, requests) => {
    expect(await run(logOf(3, requests).files())).toMatchObject({ verdict: 'exact' });
  });

  it('the database also confirms a refusal for salvage --base --to-rev', async () => {
    const log = logOf(3, []);
    const backup = await log.database();
    const files = log.add(put('b'), PUT_LEASED, GRANT_LEASE, put('c'), put('d')).commit().files();
    files.put('/old.db', backup);
    const options = { base: '/old.db', toRevision: 4n };
    expect((await run(files, options)).doubts).toContainEqual(expect.objectContaining({ kind: 'entries' }));
    files.remove('/out.db');
    files.put(DB, await log.database());
    expect((await run(files, options)).doubts).toEqual([]);
  });

  it('a database does not confirm a replay that has a key more', async () => {
    const start = [put('b'), ...ENABLE_AUTH, FULL];
    const compaction = asRoot({ compaction: { revision: 5n } });
    const deleted = (name: string): Request => ({ delete_range: { key: Buffer.from(name) } });
    const touch = [DISARM, asRoot(put('z'))];
    const files = logOf(5, [...start, DELETE, DISARM, asRoot(put('b')), ...touch, compaction]).files();
    const applied = [...start, asRoot(DELETE), DISARM, asRoot(deleted('none')), ...touch, compaction];
    files.put(DB, await logOf(5, applied).database());
    expect(await run(files)).not.toMatchObject({ verdict: 'exact' });
  });

  it.each([
    ['ends the doubt if it has denied the request too', DELETE, 1, 'exact'],
    ['leaves the doubt if it has permitted the request', asRoot(DELETE), 1, 'doubtful'],
    ['leaves the doubt if it has not reached the request', DELETE, 0, 'doubtful'],
  ])('an intact database %s', async (_, applied, count, verdict) => {
    const start = [...ENABLE_AUTH, FULL];
    const files = logOf(5, [...start, DELETE]).files();
    files.put(DB, await logOf(5, [...start, ...[applied].slice(0, count)]).database());
    expect(await run(files)).toMatchObject({ verdict });
  });

  it('an intact database is preferred to a backup on which the replay has missed a deletion', async () => {
    const start = [...ENABLE_AUTH, FULL];
    const files = logOf(5, [...start, DELETE]).files();
    files.put(DB, await logOf(5, [...start, asRoot(DELETE)]).database());
    files.put('/backup.db', await logOf(5, []).database());
    const warnings = expect.arrayContaining([warningOf(expect.stringMatching(/was not used.*denied during an alarm/))]);
    expect(await run(files, { base: '/backup.db' })).toMatchObject({ database: DB, keys: 0, warnings });
  });

  it('a database does not confirm an empty password', async () => {
    const log = logOf(3, [{ auth_user_add: { name: 'u' } }]);
    const files = log.files();
    files.put(DB, await log.database());
    expect(await run(files)).toMatchObject({ verdict: 'doubtful' });
  });
});

describe('a backup of etcd 3.3', () => {
  /** The backup has `before` and `included`, but stores the index of the last entry of `before`, which writes a key. */
  async function salvageOn(before: Request[], included: Request[], later: Request[]) {
    const log = new Log().add(version(3), ...before).commit();
    const { index } = log;
    const backup = await log
      .add(...included)
      .commit()
      .database();
    const files = log
      .add(...later)
      .commit()
      .files();
    files.put('/backup.db', backup);
    updateFile('/backup.db', (root) => root.bucket('meta')!.put('consistent_index', encodeUint64(index)), files);
    const { doubts, keys } = await run(files, { base: '/backup.db' });
    return { doubted: doubts.map(({ message }) => /^entry \d+ \((\w+)\)/.exec(message)?.[1] ?? message), keys };
  }
  const withRole = [put('z'), ADD_ROLE, ...ENABLE_AUTH, asRoot(put('a'), 4n)];

  it('salvage keeps the later writes if the backup already has a grant that follows its index', async () => {
    const result = await salvageOn(withRole, [asRoot(permit('a'), 4n)], [asRoot(put('b'), 5n)]);
    expect(result).toEqual({ doubted: ['auth_role_grant_permission'], keys: 3 });
  });

  it.each<[string, Request[], Request[], string]>([
    ['disarmed an alarm', [put('a'), put('z'), FULL, DELETE], [put('b'), DISARM], 'alarm'],
    [
      'disabled authentication',
      [put('z'), ...ENABLE_AUTH, asRoot(put('a'))],
      [put('b'), asRoot({ auth_disable: {} })],
      'auth_disable',
    ],
    ['disarmed an alarm that refused a lease', [put('a'), put('z'), FULL, DELETE], [GRANT_LEASE, DISARM], 'alarm'],
    ['granted a lease', [put('a')], [PUT_LEASED, GRANT_LEASE], 'lease_grant'],
  ])(
    'salvage doubts a request that may have failed, if an entry in the backup has then %s',
    async (_, before, included, kind) => {
      expect((await salvageOn(before, included, [])).doubted).toEqual([kind]);
    },
  );

  const failed: Request = {
    txn: {
      compare: [{ key, target: Compare_CompareTarget.MOD, mod_revision: 99n }],
      success: [{ request_put: put('a').put }],
    },
  };
  it.each<[string, Request[], Request[], Request[]]>([
    ['lease grants and failed comparisons', [put('a')], [GRANT_LEASE, failed], [PUT_LEASED]],
    ['logins and denials', withRole, [{ authenticate: { name: 'root' } }, DELETE], [asRoot(put('b'), 4n)]],
    ['a whole alarm', [put('a')], [FULL, DISARM], [put('c')]],
    ['a repeated grant of a lease', [GRANT_LEASE, put('a')], [], [PUT_LEASED, GRANT_LEASE]],
    ['a later grant of a permission', withRole, [], [asRoot(permit('a'), 4n), asRoot(put('b'), 5n)]],
    ['the set-up of authentication', [put('a')], [], [ADD_ROLE, permit('a'), ...ENABLE_AUTH]],
    ['a new role', [ADD_ROLE, put('a')], [], [{ auth_role_add: { name: 'other' } }]],
    ['a grant after a write', [ADD_ROLE, put('a')], [], [put('b'), permit('a')]],
  ])('salvage has no doubt if the backup is followed by %s', async (_, before, included, later) => {
    expect((await salvageOn(before, included, later)).doubted).toEqual([]);
  });

  it.each<[string, Request[], Request[]]>([
    ['repeats a value', [put('a'), put('a')], [put('a'), put('a')]],
    ['puts its settings once more', [put('a'), put('b')], [put('a'), put('b')]],
    ['was restored twice, and puts its settings once more', [...Array(9).fill(put('a')), put('a')], [put('a')]],
    [
      'puts some of the values of a key again',
      [put('a'), put('a', '1'), put('a', '2')],
      [put('a', '1'), put('a', '2')],
    ],
    ['repeats a whole history', [put('a', '1'), put('a', '2')], [put('a', '1'), put('a', '2')]],
    ['puts the last key of the backup again', [...Array(9).fill(put('a')), put('b')], [put('b')]],
  ])('the log of a restored cluster that %s does not confirm the backup', async (_, saved, logged) => {
    const log = new Log()
      .restored()
      .add({ range: {} }, { range: {} }, version(3), ...logged)
      .commit();
    const files = log.files();
    files.put(
      '/backup.db',
      await new Log()
        .add(version(3), ...saved)
        .commit()
        .database(),
    );
    updateFile('/backup.db', (root) => root.bucket('meta')!.put('consistent_index', encodeUint64(log.index)), files);
    expect((await run(files, { base: '/backup.db' })).verdict).toBe('doubtful');
  });

  // In the backup, the key a has the revision 3. The backup has no digest, so `unverified` is the best verdict.
  const first = update('a', 1, '0');
  it.each<[string, Request[], Request[], string]>([
    [
      'updates of the revision before and of that revision',
      [first, update('a', 2, '1')],
      [update('a', 3, '2')],
      'unverified',
    ],
    ['a single update, which may be a failed retry', [update('a', 2, '1')], [update('a', 3, '2')], 'doubtful'],
    ['an update that has led to another revision', [first, update('a', 2, '1')], [update('a', 4, '2')], 'doubtful'],
    ['an update that no later request confirms', [first, update('a', 2, '1')], [update('b', 3, '2')], 'doubtful'],
    ['a repeated value, and an outdated update', [first, put('a', '1')], [update('a', 3, '2')], 'doubtful'],
    ['updates that repeat the value', [first, update('a', 3, '1')], [update('a', 3, '2')], 'doubtful'],
    ['more writes than revisions', [first, update('a', 2, '1'), put('a', '1')], [update('a', 3, '2')], 'doubtful'],
  ])('the log of a restored cluster with %s', async (_, before, after, verdict) => {
    const saved = await new Log().add(version(3), put('a', '0'), put('a', '1')).commit().database();
    const log = new Log().restored().add(version(3), ...before);
    const { index } = log;
    const files = log
      .add(...after)
      .commit()
      .files();
    files.put('/backup.db', saved);
    updateFile('/backup.db', (root) => root.bucket('meta')!.put('consistent_index', encodeUint64(index)), files);
    expect((await run(files, { base: '/backup.db' })).verdict).toBe(verdict);
  });
});
