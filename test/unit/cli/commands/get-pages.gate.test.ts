import { describe, expect, it } from 'vitest';
import { type Client, ClientError } from '../../../../src/client/index.ts';
import type { Init, KeyValue, RangeRequest } from '../../../../src/protocol/wire/index.ts';
import { runCli } from '../../../support/cli.ts';
import { type FakeClient, fakeClient } from '../../../support/fakes/fake-client.ts';

const MANY = 2500;
const mebibyte = 1024 * 1024;

/** Keys `k00000`, `k00001`, … whose values have the given sizes. */
const store = (sizes: readonly number[]): Init<KeyValue>[] =>
  sizes.map((size, n) => ({
    key: Buffer.from(`k${String(n).padStart(5, '0')}`),
    value: Buffer.alloc(size, 'v'),
    mod_revision: BigInt(n + 2),
  }));

const small = store(Array.from({ length: MANY }, (_, n) => n % 7));

/** A member that has these keys and sends answers of up to `maxBytes`. Its revision grows with each request. */
function member(kvs: readonly Init<KeyValue>[], maxBytes = Number.POSITIVE_INFINITY): FakeClient {
  let revision = 7000n;
  const range = ({ key = new Uint8Array(0), limit = 0n }: Init<RangeRequest>) => {
    const rest = kvs.filter((kv) => Buffer.compare(kv.key ?? key, key) >= 0);
    const page = limit > 0n ? rest.slice(0, Number(limit)) : rest;
    const bytes = page.reduce((sum, { value = [] }) => sum + value.length, 0);
    if (bytes > maxBytes) {
      const text = `grpc: trying to send message larger than max (${bytes} vs. ${maxBytes})`;
      return new ClientError('rpc', text, { code: 8 });
    }
    return {
      header: { cluster_id: 1n, member_id: 2n, revision: revision++, raft_term: 3n },
      kvs: page,
      more: page.length < rest.length,
      count: BigInt(rest.length),
    };
  };
  return fakeClient({ kv: { range: Array.from({ length: 300 }, () => range) } });
}

const compacted = new ClientError('rpc', 'etcdserver: mvcc: required revision has been compacted', { code: 11 });

/** @param failureOf gets each request with its number, from 1 */
function failing({ kv }: Client, failureOf: (request: Init<RangeRequest>, n: number) => Error | undefined): FakeClient {
  let n = 0;
  return fakeClient({ kv: { range: (request) => failureOf(request, ++n) ?? kv.range(request) } });
}

const get = async (client: Client, ...argv: string[]): Promise<string> => {
  const { code, out, err } = await runCli(['get', 'k', ...argv], client);
  expect({ code, err }).toEqual({ code: 0, err: '' });
  return out;
};

describe('get of a large range', () => {
  it.each([
    [[]],
    [['--print-value-only']],
    [['--hex']],
    [['--decode']],
    [['-w', 'json']],
    [['-w', 'fields']],
    [['-w', 'protobuf']],
    [['-w', 'yaml']],
  ])('get %j prints a range read in pages exactly like a single response', async (argv) => {
    const client = member(small);
    const out = await get(client, '--prefix', ...argv);
    expect(out).toBe(await get(member(small), '--prefix', `--limit=${MANY}`, ...argv));
    expect(client.requests('kv.range')).toMatchObject([{ limit: 1000n, revision: 0n }, { revision: 7000n }]);
  });

  it.each([['--prefix'], ['--from-key'], ['l']])('get %s needs only one request for a small range', async (flag) => {
    const client = member(small.slice(0, 1000));
    expect((await get(client, flag)).match(/^k/gm)).toHaveLength(1000);
    expect(client.requests('kv.range')).toHaveLength(1);
  });

  it.each([
    ['--limit=2000'],
    ['--order=DESCEND'],
    ['--sort-by=MODIFY'],
    ['--min-mod-rev=1'],
    ['--max-create-rev=9999'],
  ])('get %s sends a single request instead of reading pages', async (flag) => {
    const client = member(small);
    await get(client, '--prefix', flag);
    expect(client.requests('kv.range')).toHaveLength(1);
  });

  it('get requests fewer keys if a page is too large for the server to send', async () => {
    const large = store(Array.from({ length: 40 }, () => mebibyte));
    const out = await get(member(large, 10 * mebibyte), '--prefix');
    expect(out.match(/^k.*$/gm)).toEqual(large.map(({ key }) => String(key)));
  });

  it('get sets no size limit of its own, because etcd would have to build a refused page again', async () => {
    expect((await runCli(['get', 'k', '--prefix'], member(small))).configs).toMatchObject([{ maxReceiveBytes: 0 }]);
  });

  it('get retries a page request that timed out because the reader of its output was slow', async () => {
    const late = new ClientError('rpc', 'context deadline exceeded', { code: 4 });
    const client = failing(member(small), (_, n) => (n === 2 || n === 3 ? late : undefined));
    expect(await get(client, '--prefix')).toBe(await get(member(small), '--prefix'));
    expect(client.requests('kv.range').slice(2, 4)).toMatchObject([{ limit: 32n }, { limit: 2n }]);
  });

  it.each(['simple', 'json', 'yaml'])(
    'get -w %s finishes although every earlier revision is compacted at once',
    async (format) => {
      const client = failing(member(small), ({ revision }) => (revision ? compacted : undefined));
      const whole = await get(member(small), '--prefix', '-w', format);
      expect(await get(client, '--prefix', '-w', format)).toBe(whole.replace('7000', '7001'));
    },
  );

  it.each([
    ['k*', '--glob'],
    ['k', '--prefix', '--namespace=shop'],
  ])('get %s %s starts again after a compaction', async (...argv) => {
    const few = small.slice(0, 20);
    const client = failing(member(few), ({ revision }) => (revision === 7000n ? compacted : undefined));
    const { out } = await runCli(['get', ...argv, '--keys-only'], member(few));
    expect(await runCli(['get', ...argv, '--keys-only'], client)).toMatchObject({ code: 0, out });
  });

  it('get gives up if the range is too large for one response, and is compacted during each attempt', async () => {
    const client = failing(member(small, 5000), ({ revision }) => (revision ? compacted : undefined));
    const err = expect.stringContaining('compacted while the keys were read, in each of 4 attempts');
    expect(await runCli(['get', 'k', '--prefix'], client)).toMatchObject({ code: 1, out: '', err });
  });

  it('get --rev does not start again after a compaction', async () => {
    const client = failing(member(small), (_, n) => (n === 2 ? compacted : undefined));
    expect(await runCli(['get', 'k', '--prefix', '--rev=9'], client)).toMatchObject({ code: 1, out: '' });
  });

  it.each([
    [compacted, 'the history was compacted while the keys were read'],
    [new ClientError('rpc', 'etcdserver: no leader', { code: 14 }), 'no leader'],
  ])('get says that its output is incomplete if a page fails after the first megabytes: %s', async (error, cause) => {
    const client = failing(member(store(Array.from({ length: 1001 }, () => 9000))), (_, n) =>
      n === 2 ? error : undefined,
    );
    const { code, out, err } = await runCli(['get', 'k', '--prefix'], client);
    expect([code, out.match(/^k/gm)?.length]).toEqual([1, 1000]);
    expect(err).toContain(`${cause}\n  the output is incomplete: it has 1000 of 1001 keys\n`);
  });

  it("get respects the user's --max-recv-bytes", async () => {
    const { configs } = await runCli(['get', 'k', '--prefix', '--max-recv-bytes=3000000'], member(small));
    expect(configs).toMatchObject([{ maxReceiveBytes: 3_000_000 }]);
  });
});
