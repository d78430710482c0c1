/** What all commands that write keys know about etcd, because they share one engine. */
import { Readable } from 'node:stream';
import { inspect } from 'node:util';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { prefixRange } from '../../../../../src/base/index.ts';
import { deleteSaved } from '../../../../../src/operations/key-edits/index.ts';
import type { Init, TxnRequest } from '../../../../../src/protocol/wire/index.ts';
import { bytes, denied, rpcError, text } from '../../../../support/fakes/key-store.ts';
import { printedCommands } from '../../../../support/printed-commands.ts';
import { besideWayBack, Cluster, numbered, timedOut } from './cluster.ts';

const two = { '/a/1': 'x', '/a/2': 'y' };
const noSpace = () => rpcError('etcdserver: mvcc: database space exceeded', 8);

describe('a full etcd 3.3, which refuses every transaction', () => {
  function full(keys: Record<string, string>, before: Cluster['before'] = () => undefined): Cluster {
    const cluster = new Cluster(keys);
    cluster.before = (method, request) => (method === 'txn' ? noSpace() : before(method, request));
    return cluster;
  }

  it('del --glob deletes the matches one by one, and its undo has all their revisions', async () => {
    const cluster = full({ ...numbered('/a/', 40), '/b': 'stays' });
    const err = 'to undo: etcdctl rollback --undo-rev 43-82 --prefix /a/\n';
    expect(besideWayBack(await cluster.run('del /a/* --glob', { tty: true }))).toEqual({ code: 0, out: '40\n', err });
    expect(cluster.keys()).toEqual({ '/b': 'stays' });
  });

  it('del --glob keeps a key that was written after it was read', async () => {
    const cluster = full(two);
    cluster.beforeWrite(1, () => cluster.put({ '/a/2': 'theirs' }));
    expect(await cluster.run('del /a/* --glob')).toMatchObject({ code: 1, out: '1\n' });
    expect(cluster.keys()).toEqual({ '/a/2': 'theirs' });
  });

  it("del --glob does not count another client's deletion", async () => {
    const cluster: Cluster = full(two, (method) => (method === 'del' ? cluster.del('/a/1') : undefined));
    expect(await cluster.run('del /a/* --glob')).toMatchObject({ code: 0, out: '1\n' });
  });

  it('del --glob says so if the outcome of a deletion is unknown', async () => {
    const cluster = full(two, (method) => (method === 'del' ? timedOut() : undefined));
    expect(await cluster.run('del /a/* --glob')).toMatchObject({ code: 1, err: expect.stringContaining('unknown') });
  });

  it('del never drops its condition, and names the way out', async () => {
    const cluster = full(two);
    const { code, err } = await cluster.run('del /a/1 --if-value=x');
    expect([code, printedCommands(err)[0], cluster.keys()]).toEqual([1, 'etcdctl del /a/1', two]);
  });

  it('import can still find that all its keys are equal', async () => {
    expect(await full(two).run('import --resume', { stdin: JSON.stringify(two) })).toMatchObject({
      code: 0,
      out: '+ 0 ~ 0 = 2\n',
    });
  });
});

describe('import', () => {
  const stdin = '{"etcdctl":1}\n{"key":"/a/1","value":"x","ttl":9}\n{"key":"/a/2","value":"y"}\n{"end":2}\n';

  it('import finds a transaction whose answer was lost, also with a new lease, and continues', async () => {
    const cluster = Object.assign(new Cluster(), { maxTxnOps: 1 });
    cluster.loseWrite(1, true);
    const { code, err } = besideWayBack(await cluster.run('import', { stdin }));
    expect([code, err, cluster.keys()]).toEqual([0, '', { '/a/1': 'x@9', '/a/2': 'y' }]);
  });
});

describe.each([
  ['cp /a/1 /b --dry-run', ''],
  ['import --dry-run', `/b: ${'v'.repeat(1000)}`],
])('%s', (line, stdin) => {
  const keys = { '/a/1': 'v'.repeat(1000) };

  it('a dry run sends no put, which etcd would charge against its quota', async () => {
    const cluster = new Cluster(keys);
    expect(await cluster.run(line, { stdin })).toMatchObject({ code: 0 });
    expect(inspect(cluster.client.requests('kv.txn'), { depth: 5 })).not.toContain('request_put');
  });

  it('a dry run still finds a value that is too large', async () => {
    const cluster = Object.assign(new Cluster(keys), { maxRequestBytes: 950 });
    expect(await cluster.run(line, { stdin })).toMatchObject({ code: 1, err: expect.stringContaining('too large') });
  });
});

it('a refusal whose code the gRPC proxy has dropped is not an unknown outcome', async () => {
  const cluster = new Cluster();
  cluster.onWrite = () => Promise.reject(rpcError('etcdserver: permission denied', 2));
  expect((await cluster.run('put k v --if-absent')).err).toMatch(/^Error: etcdserver: permission denied/);
});

it("a put keeps a key's lease without naming it, which would need a permission for the lease's other keys", async () => {
  const cluster = new Cluster();
  cluster.put({ k: 'old' }, cluster.grant(9n));
  await cluster.run('put k new --if-value=old');
  expect([cluster.keys(), cluster.writes[0]?.success?.[0]?.request_put?.lease]).toEqual([{ k: 'new@9' }, undefined]);
});

it.each([
  [{}, ['etcdctl rollback --undo-rev 4 --prefix /a/', 'etcdctl rollback --undo-rev 4 --prefix /b/']],
  [{ '/b/own': 'v' }, ['etcdctl rollback --undo-rev 5 --prefix /a/', 'etcdctl rollback --undo-rev 5 --prefix /b/']],
])('the undo of a move into %j stays within two separate permissions', async (others, commands) => {
  const cluster = new Cluster({ ...two, ...others });
  cluster.before = (_, request: Init<TxnRequest>) => {
    const key = request.failure?.[0]?.request_range?.key;
    return key && !/^\/[ab]\//.test(text(key)) ? denied() : undefined;
  };
  expect(printedCommands((await cluster.run('mv /a/ /b/ --prefix', { tty: true })).err)).toEqual(commands);
});

describe('the deletion of a saved range', () => {
  /** Each key counts as a large value, and a transaction has room for two spans. */
  async function deleteLarge(interfere: (cluster: Cluster) => void) {
    const cluster = Object.assign(new Cluster({ ...numbered('/a/', 4), '/b': 'stays' }), { maxTxnOps: 2 });
    const range = prefixRange(bytes('/a/'));
    const { kvs } = await cluster.client.kv.range(range);
    const keys = Readable.from(kvs.map((kv) => ({ ...kv, value: new Uint8Array(3_000_000) })));
    const access = { ...cluster.access, client: async () => cluster.connect(), connect: async () => cluster.connect() };
    interfere(cluster);
    const { response, stop } = await deleteSaved(
      { ...cluster.reading(), access },
      { range, keys, revision: cluster.revision, prevKv: true },
    );
    const left = Object.keys(cluster.keys()).join(' ');
    return {
      deleted: Number(response.deleted),
      previous: response.prev_kvs.length,
      isStopped: stop !== undefined,
      left,
    };
  }

  it('a large range is deleted in steps, which add up even if an answer is lost', async () => {
    expect(await deleteLarge((cluster) => cluster.loseWrite(1, true))).toEqual({
      deleted: 4,
      previous: 4,
      isStopped: false,
      left: '/b',
    });
  });

  it.each([
    ['/a/', 0],
    ['/a/0015', 0],
    ['/a/002', 2],
    ['/a/z', 2],
  ])('the unsaved key %s stays, and stops the deletion after %i keys', async (key, deleted) => {
    const result = await deleteLarge((cluster) => cluster.beforeWrite(1, () => cluster.put({ [key]: 'unsaved' })));
    expect(result).toMatchObject({ deleted, isStopped: true, left: expect.stringContaining(`${key} `) });
  });

  it("another client's deletion of a span's first key is not taken for the lost transaction", async () => {
    const result = await deleteLarge((cluster) => {
      cluster.maxTxnOps = 1;
      cluster.loseWrite(1, false, () => (cluster.put({ '/a/0005': 'v' }), cluster.del('/a/000')));
    });
    expect(result).toMatchObject({ deleted: 0, isStopped: true });
  });
});

it('del --glob reads large values in small pages', async () => {
  const cluster = new Cluster(
    Object.fromEntries(Object.keys(numbered('/a/', 12)).map((key) => [key, 'v'.repeat(200_000)])),
  );
  // On a busy machine, the real clock would make the server seem distant.
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const limits: number[] = [];
  cluster.before = (_, { limit = 0n }: { limit?: bigint }) => void limits.push(Number(limit));
  expect([(await cluster.run('del /a/* --glob')).out, Math.max(...limits)]).toEqual(['12\n', 8]);
});

it.each(['--glob', '--if-value=1', '--if-mod-rev=2', '--save-first=', '--save-first=-'])(
  'del --save-first with %s is refused, because it would delete without a saved file',
  async (flag) => {
    const cluster = new Cluster({ a: '1' });
    expect([(await cluster.run(`del a --save-first=saved.db ${flag}`)).code, cluster.keys()]).toEqual([
      128,
      { a: '1' },
    ]);
  },
);
