/**
 * Every way to read the past gives the same history, the same ranking and the same plan. A small store is read with a
 * watch. The other ways are forced by a status that makes the same store look large.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { prefixEnd } from '../../../../src/base/index.ts';
import type { Client } from '../../../../src/client/index.ts';
import type { Init, RequestOp } from '../../../../src/protocol/wire/index.ts';
import { byDepth, seeds } from '../../../support/depth.ts';
import { denied } from '../../../support/fakes/key-store.ts';
import { Random } from '../../../support/random.ts';
import { until } from '../../../support/until.ts';
import { connect, members, proxies, type Server } from '../undo/servers.ts';
import { type Disguise, HUGE, LARGE, runSpied, snapshotOf } from './spy.ts';

const SEEDS = seeds(byDepth({ full: 3, soak: 30 }));
const QUESTIONS = 14;
const STEPS = 200;
const KEY_COUNT = 12;

/** Writes a random history below `root`, between writes of another application. */
class Writer {
  readonly root: string;
  revision = 0n;
  /** Each change that the writer has made below the root, as etcd's responses report it. */
  readonly changes: { readonly revision: bigint; readonly line: string }[] = [];
  readonly #client: Client;
  readonly #random: Random;
  #lease = 0n;

  constructor(client: Client, random: Random, root: string) {
    this.#client = client;
    this.#random = random;
    this.root = root;
  }

  /** The keys `kept0` to `kept2` are never deleted, so that their versions lead back to their creation. */
  key(): string {
    const random = this.#random;
    return random.below(3) === 0 ? `${this.root}kept${random.below(3)}` : `${this.root}${random.below(KEY_COUNT)}`;
  }

  async step(): Promise<void> {
    const random = this.#random;
    const dice = random.below(20);
    if (dice === 0) return this.#revoke();
    if (dice < 4) return this.#commit([{ request_put: { key: Buffer.from('/elsewhere') } }]);
    if (dice === 4) {
      // A transaction may both delete and put a key only if the deletion has no end.
      const key = Buffer.from(`${this.root}zlast`);
      const both = [{ request_delete_range: { key, range_end: Uint8Array.of(0) } }, { request_put: { key } }];
      return this.#commit(random.below(2) === 0 ? both : both.toReversed());
    }
    this.#lease ||= (await this.#client.lease.leaseGrant({ TTL: 3600n })).ID;
    const names = new Set(Array.from({ length: dice < 8 ? 4 : 1 }, () => this.key()));
    return this.#commit([...names].map((name) => this.#write(name)));
  }

  async putExpiring(): Promise<void> {
    const { ID: lease } = await this.#client.lease.leaseGrant({ TTL: 2n });
    await this.#commit([{ request_put: { key: Buffer.from(`${this.root}expires`), lease } }]);
  }

  async untilExpired(): Promise<void> {
    await until(async () => (await this.#client.kv.range({ key: Buffer.from(`${this.root}expires`) })).count === 0n);
  }

  async keys(revision: bigint): Promise<string[]> {
    const key = Buffer.from(this.root);
    const { kvs } = await this.#client.kv.range({ key, range_end: prefixEnd(key), revision });
    return kvs.map((kv) => `${kv.mod_revision} ${Buffer.from(kv.key).toString()}`);
  }

  #write(name: string): Init<RequestOp> {
    const random = this.#random;
    const key = Buffer.from(name);
    const isKept = name.includes('kept');
    if (!isKept && random.below(3) === 0) return { request_delete_range: { key } };
    const lease = !isKept && random.below(4) === 0 ? this.#lease : 0n;
    return { request_put: { key, value: Buffer.from(random.pick(['x', 'y', 'z'])), lease } };
  }

  async #commit(success: Init<RequestOp>[]): Promise<void> {
    const { revision } = (await this.#client.kv.txn({ success })).header!;
    this.revision = revision;
    for (const { request_put: put } of success) {
      const key = Buffer.from(put?.key ?? []).toString();
      if (key.startsWith(this.root)) this.changes.push({ revision, line: `${revision} ${key}` });
    }
  }

  async #revoke(): Promise<void> {
    if (this.#lease !== 0n) await this.#client.lease.leaseRevoke({ ID: this.#lease });
    this.#lease = 0n;
  }
}

function question(random: Random, writer: Writer, first: bigint, kind: number): string[] {
  const revision = (): bigint => first + BigInt(random.below(Number(writer.revision - first)));
  const sometimes = (flag: string): string[] => (random.below(2) === 0 ? [flag] : []);
  const keys = random.below(2) === 0 ? [writer.root, '--prefix'] : [writer.key()];
  if (kind === 0)
    return ['top', '--by=writes', '--group-by=key', '--limit=99', writer.root, ...sometimes(`--rev=${revision()}`)];
  if (kind < 4) {
    const limit = `--limit=${random.pick([1, 3, 40, 500])}`;
    return ['history', ...keys, ...sometimes('--diff'), ...sometimes(limit), ...sometimes(`--rev=${revision()}`)];
  }
  const start = random.pick(writer.changes).revision;
  const revisions = random.pick([`${start}`, `${start}`, `${start}-${start + 2n}`, `${start},${revision()}`]);
  return ['rollback', ...(kind === 4 ? keys : [writer.root, '--prefix']), `--undo-rev=${revisions}`, '--dry-run'];
}

/** Leaves out what a way may change: the warning of a costly watch, and the count of changes that were not read. */
function answerOf({ code, out, err }: Awaited<ReturnType<typeof runSpied>>) {
  const notes = err.replace(/^Warning: reading this history.*\n( {2}.*\n)*/m, '').replace(/^older changes.*\n/m, '');
  return { code, out: out.replaceAll(/"(member_id|raft_term)":\d+/g, ''), notes };
}

/** Few questions are answered by several windows of a watch, so three seeds may have none. All servers count together. */
let windows = 0;

describe.each([...members, ...proxies].map((entry, at) => [...entry, at] as const))('on %s', (_name, start, at) => {
  let server: Server;
  let client: Client;
  beforeAll(async () => void (client = await connect((server = await start()))));
  afterAll(() => (client.close(), server.stop()));
  const used = { walks: 0, snapshots: 0, tails: 0, costlyWatches: 0 };

  it.each(SEEDS.map((seed) => 1000 * at + seed))(
    'history, top and rollback give the same answer by every way to read the past (seed %i)',
    async (seed) => {
      const random = new Random(seed);
      // Later roots sort higher, so that a deletion without an end finds only keys of this root.
      const writer = new Writer(client, random, `/k/${String(seed).padStart(12, '0')}/`);
      await writer.putExpiring();
      const first = writer.revision;
      for (let step = 0; step < STEPS; step++) await writer.step();
      await writer.untilExpired();
      let compacted = 0n;
      const compact = async (revision: bigint) => {
        compacted = revision;
        await client.kv.compact({ revision, physical: true });
      };
      const run = (argv: string[], disguise?: Disguise) =>
        runSpied([...argv, '-w', 'json', `--endpoints=${server.endpoint}`], disguise);

      for (let turn = 0; turn < QUESTIONS; turn++) {
        const argv = question(random, writer, first, turn % 7);
        const early = await snapshotOf(client);
        for (let step = 0; step < 3; step++) await writer.step();
        const ways: Record<string, Disguise> = {
          'a large store': LARGE,
          'a store whose newest 40 revisions are gentle to watch': { dbSize: HUGE, gentleRevisions: 40n },
          'a member that is behind': { ...LARGE, snapshot: (download) => (download === 0 ? early : undefined) },
          'a user who may not take a snapshot': { ...LARGE, snapshot: denied },
        };
        const expected = answerOf(await run(argv));
        for (const [name, disguise] of Object.entries(ways)) {
          const found = await run(argv, disguise);
          expect(answerOf(found), `${name}: ${argv.join(' ')}`).toEqual(expected);
          used.walks += Number(found.snapshots === 0 && found.watchStarts.length === 0 && found.code === 0);
          windows += Number(found.err === '' && found.snapshots === 0 && found.watchStarts.length > 1);
          used.snapshots += Number(found.snapshots > 0 && disguise.snapshot === undefined);
          used.tails += Number(name.includes('behind') && found.snapshots === 1 && found.watchStarts.length > 0);
          used.costlyWatches += Number(found.err.includes('may slow the cluster down'));
        }

        if (turn % 5 === 4) {
          const next = (compacted || first) + 20n + BigInt(random.below(20));
          const found = await run(argv, { ...LARGE, meanwhile: () => compact(next) });
          expect([expected, answerOf(await run(argv))], `a compaction: ${argv.join(' ')}`).toContainEqual(
            answerOf(found),
          );
        } else {
          const key = Buffer.from(writer.key());
          const meanwhile = async () => {
            const { header } = await client.kv.put({ key, value: Buffer.from('meanwhile') });
            writer.changes.push({ revision: header!.revision, line: `${header!.revision} ${key.toString()}` });
          };
          const found = await run(argv, { ...LARGE, meanwhile });
          expect(answerOf(found), `a concurrent write: ${argv.join(' ')}`).toEqual(expected);
        }
      }

      // The watch is not the only judge: the puts in a snapshot's history are those that etcd has acknowledged.
      const { out } = await run(['history', writer.root, '--prefix'], LARGE);
      const puts = (JSON.parse(out).Events as { type?: number; kv: { key: string; mod_revision: number } }[])
        .filter(({ type }) => !type)
        .map(({ kv }) => `${kv.mod_revision} ${Buffer.from(kv.key, 'base64').toString()}`);
      const later = writer.changes.filter(({ revision }) => revision > compacted).map(({ line }) => line);
      expect(puts.toSorted()).toEqual([...(await writer.keys(compacted)), ...later].toSorted());
    },
  );

  it('the questions of these seeds have taken every common way to read the past', () => {
    expect(Object.entries(used).filter(([, count]) => count === 0)).toEqual([]);
  });
});

it('some questions have read the past in several windows of a watch', () => {
  expect(windows).toBeGreaterThan(0);
});
