/** After a rollback and its printed undo, the store equals a model that got only the other clients' writes. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { prefixEnd } from '../../../../src/base/index.ts';
import { type Client, ClientError, openClient } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { byDepth, seeds } from '../../../support/depth.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { runPrinted } from '../../../support/printed-commands.ts';
import { Random } from '../../../support/random.ts';
import { connect, members, proxies, type Server } from './servers.ts';

const SEEDS = seeds(byDepth({ full: 2, soak: 30 }));
const KEY_COUNT = 40;

/** Simulates the other clients. Their writes go to the store and to the model. */
class World {
  /** Maps each key to `value@lease`. */
  readonly model = new Map<string, string>();
  /** The keys that the other clients wrote, or whose lease they revoked, since the set was last cleared. */
  readonly touched = new Set<string>();
  readonly #leases: bigint[] = [];
  readonly #leased = new Map<bigint, Set<string>>();
  readonly #client: Client;
  readonly #random: Random;
  readonly #root: string;
  revision = 0n;

  constructor(client: Client, random: Random, root: string) {
    this.#client = client;
    this.#random = random;
    this.#root = root;
  }

  async read(revision = 0n): Promise<Map<string, string>> {
    const key = Buffer.from(this.#root);
    const { kvs } = await this.#client.kv.range({ key, range_end: prefixEnd(key), revision });
    return new Map(
      kvs.map((kv) => [Buffer.from(kv.key).toString(), `${Buffer.from(kv.value).toString()}@${kv.lease}`]),
    );
  }

  /** Uses only a few different values, so that a key often gets a value that it had before. */
  async write(count: number): Promise<void> {
    const random = this.#random;
    if (this.#leases.length < 2) this.#leases.push((await this.#client.lease.leaseGrant({ TTL: 3600n })).ID);
    const names = new Set(Array.from({ length: count }, () => `${this.#root}${random.below(KEY_COUNT)}`));
    const ops = [...names].map((name) => {
      const lease = random.below(4) === 0 ? random.pick(this.#leases) : 0n;
      return { name, key: Buffer.from(name), value: random.pick(['', 'x', 'y', 'z']), lease };
    });
    const { header, responses } = await this.#client.kv.txn({
      success: ops.map(({ key, value, lease }) =>
        value ? { request_put: { key, value: Buffer.from(value), lease } } : { request_delete_range: { key } },
      ),
    });
    this.revision = header!.revision;
    for (const [at, { name, value, lease }] of ops.entries()) {
      // Deleting a missing key does not count as a write.
      if (responses[at]!.response_delete_range?.deleted === 0n) continue;
      this.touched.add(name);
      if (value) this.model.set(name, `${value}@${lease}`);
      else this.model.delete(name);
      if (value) this.#leased.set(lease, (this.#leased.get(lease) ?? new Set<string>()).add(name));
    }
  }

  async revoke(): Promise<void> {
    const ID = this.#leases.shift();
    if (ID === undefined) return;
    await this.#client.lease.leaseRevoke({ ID });
    for (const name of this.#leased.get(ID) ?? []) this.touched.add(name);
    for (const [name, state] of this.model) if (state.endsWith(`@${ID}`)) this.model.delete(name);
  }

  async step(): Promise<void> {
    await (this.#random.below(12) === 0 ? this.revoke() : this.write(1));
  }
}

/** Lets `between` run before each transaction that writes. If it returns true, the response is lost. */
const interleaved =
  (between: () => Promise<boolean>): typeof openClient =>
  async (config) => {
    const client = await openClient(config);
    const txn = client.kv.txn.bind(client.kv);
    client.kv.txn = async (request, bounds) => {
      const isLost = Boolean(request.success?.length) && (await between());
      const response = await txn(request, bounds);
      if (isLost) throw new ClientError('rpc', 'context deadline exceeded');
      return response;
    };
    return client;
  };

const namedIn = (text: string): Set<string> =>
  new Set([...text.matchAll(/^! (.*): (?:skipped|becomes)/gm)].map(([, key]) => key!));

const without = (state: ReadonlyMap<string, string>, ...names: ReadonlySet<string>[]): object =>
  Object.fromEntries([...state].filter(([key]) => !names.some((set) => set.has(key))));

describe.each([...members, ...proxies].map((entry, at) => [...entry, at] as const))('on %s', (_name, start, at) => {
  let server: Server;
  let client: Client;
  beforeAll(async () => void (client = await connect((server = await start()))));
  afterAll(() => (client.close(), server.stop()));
  const compact = (revision: bigint) => client.kv.compact({ revision }).catch(() => undefined);

  it.each(SEEDS.map((seed) => 1000 * at + seed - 1))(
    'the undo command that rollback prints reverts that rollback and nothing else (seed %i)',
    async (seed) => {
      const random = new Random(seed);
      const root = `/${seed} it's $HOME/`;
      const world = new World(client, random, root);
      for (let step = 0; step < 4; step++) await world.write(15);
      const target = world.revision;
      const wanted = await world.read();
      for (let step = 0; step < 4; step++) await world.write(15);
      const planned = world.revision;
      await compact(target);
      world.touched.clear();

      const io = fakeIo({ env: { ETCDCTL_ENDPOINTS: server.endpoint } });
      const between = async (): Promise<boolean> => {
        if (random.below(3) > 0) await world.step();
        if (random.below(6) === 0) await compact(planned);
        if (random.below(40) === 0) io.interrupt('SIGINT');
        return random.below(8) === 0;
      };
      const how = random.pick([`--to-rev=${target}`, `--undo-rev=${target + 1n}-${planned}`]);
      const flags = [
        `--skip-conflicts=${random.below(4) > 0}`,
        `--expired-leases=${random.pick(['skip', 'permanent'])}`,
        `--max-request-bytes=${random.pick([300, 600, 0])}`,
      ];
      const argv = ['rollback', root, '--prefix', how, ...flags, '--yes', '--command-timeout=30s'];
      const { code, out, err } = await runCli(argv, interleaved(between), { io });
      const done = code === 0 ? wanted : await world.read();
      const open = [world.touched, namedIn(out)];
      expect(without(await world.read(), ...open), out + err).toEqual(without(done, ...open));
      if (code !== 0) expect(err).toContain('rollback stopped after');

      for (let step = random.below(10); step > 0; step--) await world.step();
      // A last write outside the range leaves the watch without an event that shows that it has caught up.
      if (seed % 2 === 0) await client.kv.put({ key: Buffer.from('elsewhere') });
      const undo = /^to undo: (.*)/m.exec(out + err)?.[1];
      // After a write without an answer, the way back leads to the revision before the job, whoever has written since.
      const [, wayBack, before] = /to apply it: (.* --to-rev=(\d+).*)/.exec(err) ?? [];
      expect([undo, wayBack]).toContain(undefined);
      const expected = before === undefined ? world.model : await world.read(BigInt(before));
      const undone = await runPrinted(`${undo ?? wayBack ?? 'true'} --yes --command-timeout=30s`);
      const named = namedIn(undone.out);
      const log = [out, err, undone.out, undone.err].join('\n');
      expect(without(await world.read(), named), log).toEqual(without(expected, named));
      expect(
        [...named].filter((key) => !world.touched.has(key)),
        log,
      ).toEqual([]);
      expect(undone.code, log).toBe(named.size > 0 ? 1 : 0);
    },
  );
});
