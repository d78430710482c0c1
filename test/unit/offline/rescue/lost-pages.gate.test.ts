/** salvage with lost pages, and a log that lacks its start. integration/offline/rescue does the same with real etcd's files. */
import { expect, it } from 'vitest';
import type { Salvaged } from '../../../../src/offline/rescue/index.ts';
import { Compare_CompareTarget } from '../../../../src/protocol/wire/index.ts';
import { openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { readSnapshot } from '../../../integration/offline/rescue/salvaged.ts';
import { byDepth, seeds } from '../../../support/depth.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { Random } from '../../../support/random.ts';
import { DB, ENABLE_AUTH, Log, put, type Request, run } from '../../../support/offline/rescue-fixture.ts';
import { randomRequests } from './random-requests.ts';

const PAGE = 4096;
const NOTHING: Request = { range: {} };

const databaseOf = (requests: Request[]): Promise<Buffer> =>
  new Log()
    .add(...requests)
    .commit()
    .database();

/** A member that has applied all requests, and whose log has only the requests from `first` on. */
async function memberWith(requests: Request[], first = requests.length): Promise<MemoryFiles> {
  const logged = requests.map((request, at) => (at < first ? NOTHING : request));
  const files = new Log()
    .restored()
    .add(...logged)
    .commit()
    .files();
  files.put(DB, await databaseOf(requests));
  return files;
}

const leavesOf = (files: MemoryFiles, bucket = 'key'): number[] =>
  Array.from(openDatabase(DB, files).bucket(bucket)!.leaves(), ({ id }) => id);

/** @param keepsCopy whether a free page has the same records, as bbolt leaves it behind when it rewrites a page */
function losePage(files: MemoryFiles, id: number, keepsCopy = false): void {
  const bytes = Buffer.from(files.bytes(DB));
  const copy = Buffer.from(bytes.subarray(id * PAGE, (id + 1) * PAGE));
  copy.writeBigUInt64LE(BigInt(bytes.length / PAGE));
  files.put(DB, Buffer.concat([bytes.fill(0, id * PAGE, (id + 1) * PAGE), ...(keepsCopy ? [copy] : [])]));
}

const contentOf = (files: MemoryFiles, path: string) => readSnapshot(files, path).model;
const many = (request: (at: number) => Request): Request[] => Array.from({ length: 200 }, (_, at) => request(at));

it.each([
  ['key', [...many((at) => put(`k${at}`)), { delete_range: { key: Buffer.from('k0') } }]],
  ['lease', [put('a'), ...many((at) => ({ lease_grant: { ID: BigInt(at + 1), TTL: 60n } }))]],
  [
    'authUsers',
    [
      put('a'),
      ...many((at) => ({ auth_user_add: { name: `u${at}`, hashedPassword: btoa('$2a$secret') } })),
      ...ENABLE_AUTH,
    ],
  ],
])(
  'salvage takes a lost page of the bucket %s from an old copy of that page, and reports its doubt',
  async (bucket, requests) => {
    const files = await memberWith(requests);
    const intact = contentOf(files, DB);
    losePage(files, leavesOf(files, bucket)[0]!, true);
    expect(await run(files)).toMatchObject({ verdict: 'doubtful' });
    expect(contentOf(files, '/out.db')).toEqual(intact);
  },
);

const key = Buffer.from('a');
const grant = (id: number): Request => ({ lease_grant: { ID: BigInt(id), TTL: 60n } });
const nameOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
const namedKeys = ({ doubts }: Salvaged): string[] => doubts.flatMap((doubt) => doubt.keys ?? []).map(nameOf);

it('salvage names a lost key that only a transaction with an unknown outcome attaches to a revoked lease', async () => {
  const compare = [{ key, target: Compare_CompareTarget.VERSION, version: 1n }];
  const attach: Request = { txn: { compare, success: [{ request_put: { key, lease: 1n } }] } };
  const later = [grant(1), attach, { lease_revoke: { ID: 1n } }, put('z'), { compaction: { revision: 204n } }];
  const files = await memberWith([put('a', 'old'), put('a'), ...many((at) => put(`k${at}`)), ...later], 1);
  losePage(files, leavesOf(files)[0]!);
  expect(namedKeys(await run(files))).toContain('a');
});

it.each(seeds(byDepth({ gate: 25, full: 200 })))(
  'salvage recovers or names each key that the log or an intact page has (seed %i)',
  async (seed) => {
    const random = new Random(seed);
    // The fillers spread the records of the other keys over several pages.
    const requests = randomRequests(random, 60, random.pick([3, 1e6])).flatMap((request, at) =>
      at % 5 === 0 ? [put(`filler${at}`, 'v'.repeat(1200)), request] : [request],
    );
    // salvage assumes that clients use only leases and revisions that have existed, but these requests invent both.
    const first = random.below(requests.length);
    requests.splice(first, 0, ...[1, 2, 3].map(grant));
    const compares = requests.flatMap(({ txn }) => txn?.compare ?? []);
    const invented = compares.flatMap((compare) => (compare.mod_revision ? nameOf(compare.key!) : []));

    const files = await memberWith(requests, first);
    const { model: intact, pages } = readSnapshot(files, DB);
    const lost = random.pick(leavesOf(files));
    losePage(files, lost);
    const result = await run(files);
    const salvaged = contentOf(files, '/out.db');

    const valueIn = ({ keys }: typeof intact, name: string) => keys[btoa(name)]?.split(' ')[4];
    const logged = requests
      .slice(first)
      .flatMap((each) => (each.put?.value && !each.put.lease ? nameOf(each.put.key!) : []));
    const missed = Object.keys(intact.keys)
      .map(atob)
      .filter((name) => pages.get(btoa(name))![0] !== lost || (logged.includes(name) && !invented.includes(name)))
      .filter((name) => valueIn(salvaged, name) !== valueIn(intact, name));
    expect(result.verdict).toBe('doubtful');
    // A filler has one plain put, so naming it is not enough.
    expect(missed.filter((name) => name.startsWith('filler') || !namedKeys(result).includes(name))).toEqual([]);
  },
);
