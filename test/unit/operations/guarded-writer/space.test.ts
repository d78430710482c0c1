import { describe, expect, it } from 'vitest';
import { List } from '../../../../src/base/collections/list.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import type { ClientError } from '../../../../src/client/index.ts';
import { createInspector } from '../../../../src/operations/cluster/index.ts';
import { checkDemand, Demand, NoSpaceError, totalCost } from '../../../../src/operations/guarded-writer/space.ts';
import type { Init, StatusResponse } from '../../../../src/protocol/wire/index.ts';
import { warningOf } from '../../../support/advice.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { denied, KeyStore, refusalOf, unavailable } from '../../../support/fakes/key-store.ts';
import { importInto } from '../export-import/importing.ts';

const QUOTA = 10_000_000;
type Status = Init<StatusResponse> | ClientError;

/** A member that has this many bytes left under its quota. */
const withRoom = (bytes: number, more: Init<StatusResponse> = {}): Status => ({
  dbSize: BigInt(QUOTA - bytes),
  dbSizeInUse: BigInt(QUOTA - bytes),
  dbSizeQuota: BigInt(QUOTA),
  ...more,
});
/** A member whose file is nearly all free pages. */
const fragmented = (bytes: number): Status => withRoom(bytes, { dbSizeInUse: 1n });

/** Puts with a key of one byte. Without a size, they are deletions. */
const puts = (count: number, valueBytes?: number) => {
  const change = { key: Uint8Array.of(1), value: valueBytes === undefined ? undefined : new Uint8Array(valueBytes) };
  return new List(() => change, count);
};
const SMALL = puts(1, 100);
const LARGE = puts(1, 100_000);

/** The connection leads to the first member. No member serves metrics. */
function check(changes: typeof SMALL, statuses: readonly Status[], listFailure?: ClientError) {
  const members = statuses.map((_, at) => ({ ID: BigInt(at + 1), clientURLs: [`http://127.0.0.1:${at + 1}`] }));
  const clients = statuses.map((status, at) => {
    const header = { cluster_id: 9n, member_id: BigInt(at + 1) };
    return fakeClient({
      maintenance: { status: status instanceof Error ? status : { header, version: '3.7.1', leader: 1n, ...status } },
      cluster: { memberList: listFailure ?? { header, members } },
    });
  });
  const client = clients[0]!;
  const access = {
    endpoints: ['127.0.0.1:1'],
    requestTimeoutMs: 1000,
    client: async () => client,
    connect: async ({ endpoints = [] }: { endpoints?: readonly string[] }) =>
      clients[Number(endpoints[0]?.at(-1)) - 1]!,
    freshBounds: () => ({}),
  };
  const inspector = {
    ...createInspector(defaultSettings.client),
    likelyMetricsUrls: async () => ({ declared: [], usual: [] }),
    metrics: () => Promise.reject(new Error('no metrics')),
  };
  return checkDemand({ access, inspector }, { client, bounds: () => ({}) }, Demand.of(changes));
}

it("the cost of a transaction is what etcd's quota check charges", () => {
  expect([totalCost(puts(3, 100)), totalCost(puts(3))]).toEqual([3 * (256 + 101), 0]);
});

describe('the room that changes need', () => {
  it.each([
    // 23 records of 156 bytes share a page, and each put of a transaction is charged 256 bytes.
    ['small values', puts(46, 100), withRoom, 2 * 4096 + 46 * 256],
    ['values of which two fit in a page', puts(2, 1787), withRoom, 4096 + 2 * 256],
    ['values of which two take three pages', puts(2, 5000), withRoom, 3 * 4096 + 2 * 256],
    ['more than one transaction', puts(200, 1787), withRoom, 100 * 4096 + 128 * 256],
    ['one transaction in free pages', puts(3, 100), fragmented, 3 * 357],
    ['many small puts in free pages', puts(150, 100), fragmented, 128 * 357],
    ['many large puts in free pages', puts(20, 100_000), fragmented, 1_000_000 + 20 * 256],
    ['a put that is larger than a transaction, in free pages', puts(2, 1_200_000), fragmented, 1_200_257],
  ])('%s', async (_, changes, member, bytes) => {
    expect(await check(changes, [member(bytes + 2)])).toEqual({ roomBytes: bytes + 2, warnings: [] });
    await expect(check(changes, [member(bytes - 1)])).rejects.toMatchObject({
      reason: 'no-space',
      fitsDefragmented: member === fragmented,
      hasAlarm: false,
    });
  });

  it('a database may not reach its quota exactly', async () => {
    await expect(check(SMALL, [fragmented(357)])).rejects.toThrow('no space for the keys: nothing was changed');
  });

  it('deletions need no room', async () => {
    expect(await check(puts(9), [withRoom(0)])).toEqual({ roomBytes: Infinity, warnings: [] });
  });

  it('a negative quota is no limit', async () => {
    expect(await check(LARGE, [withRoom(0, { dbSizeQuota: -1n })])).toEqual({ roomBytes: Infinity, warnings: [] });
  });
});

describe('a cluster of several members', () => {
  it('the fullest member decides', async () => {
    expect(await check(LARGE, [withRoom(9e6), withRoom(2e6), withRoom(3e6)])).toMatchObject({ roomBytes: 2e6 });
    await expect(check(LARGE, [withRoom(9e6), withRoom(0)])).rejects.toMatchObject({
      causeLine: { kind: 'cause', text: 'it needs about 100 kB, and the database has 10 MB of its quota of 10 MB' },
      reachesAll: true,
    });
  });

  it('only the connected member is asked about a small change', async () => {
    expect(await check(puts(1, 65_536 - 258), [withRoom(9e6), withRoom(0)])).toMatchObject({ roomBytes: 9e6 });
    await expect(check(puts(1, 65_536 - 257), [withRoom(9e6), withRoom(0)])).rejects.toThrow(NoSpaceError);
    await expect(check(SMALL, [withRoom(0)])).rejects.toMatchObject({ reachesAll: false });
  });

  it('a member that does not report its quota is assumed to have the quota of the others', async () => {
    await expect(check(LARGE, [withRoom(0, { dbSizeQuota: 0n }), withRoom(9e6)])).rejects.toThrow(NoSpaceError);
  });

  it('a defragmentation helps only if it helps every member', async () => {
    await expect(check(LARGE, [fragmented(0), withRoom(0)])).rejects.toMatchObject({ fitsDefragmented: false });
  });

  it('the refusal says if a member does not answer, or the members cannot be listed', async () => {
    await expect(check(LARGE, [withRoom(0), unavailable()])).rejects.toMatchObject({ reachesAll: false });
    await expect(check(LARGE, [withRoom(0)], denied())).rejects.toMatchObject({ reachesAll: false });
  });

  it.each([
    [['alarm:CORRUPT'], false],
    [['alarm:CORRUPT', 'alarm:NOSPACE'], true],
  ])('the refusal says whether %j includes NOSPACE', async (errors, hasAlarm) => {
    await expect(check(LARGE, [withRoom(0, { errors })])).rejects.toMatchObject({ hasAlarm });
  });
});

it.each([
  ['the user may not read the status', denied()],
  ['the member does not report its quota', withRoom(0, { dbSizeQuota: 0n })],
])('a large change gets a warning, and a small change does not, if %s', async (_, status) => {
  expect(await check(LARGE, [status])).toEqual({
    roomBytes: Infinity,
    warnings: [warningOf('the quota could not be read, so it is unknown whether the database has room for 100 kB')],
  });
  expect(await check(SMALL, [status])).toEqual({ roomBytes: Infinity, warnings: [] });
});

it.each([
  [[], 'compact and defragment the database'],
  [['alarm:NOSPACE'], 'compact and defragment the database; then disarm the alarm'],
])('import writes nothing into a full database with the alarms %j', async (errors, cure) => {
  const store = new KeyStore();
  const { maintenance } = fakeClient({ maintenance: { status: () => withRoom(0, { version: '3.7.1', errors }) } });
  const access = { ...store.access, client: async () => ({ ...store.client, maintenance }) };
  expect(await refusalOf(importInto(store, 'a: 1', {}, { ...store.reading(), access }))).toEqual([
    'no-space',
    'the database has no space for the keys: nothing was changed',
    expect.stringMatching(/^cause: it needs about /),
    `hint: raise --quota-backend-bytes=BYTES on the members, or ${cure}`,
  ]);
  expect(store.keys()).toEqual({});
});
