import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, stream, type Stubs } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { until } from '../../../support/until.ts';
import { bytes, firstOf, LEASE, leaseStubs, nothingUntil, written } from '../../../support/cli-sessions.ts';

const key = bytes('el/1669a2036add6cf8');
const header = { revision: 160n };
const own = { key, create_revision: 160n, mod_revision: 160n, version: 1n, value: bytes('prop'), lease: LEASE };
const shown = 'el/1669a2036add6cf8\nprop\n';

type KvStubs = NonNullable<Stubs['kv']>;
type WatchStub = NonNullable<NonNullable<Stubs['watch']>['watch']>;

/** The first range request looks for older candidates, and the second is printed. */
const unopposed: KvStubs = {
  txn: { header, succeeded: true, responses: [{ response_put: {} }] },
  range: [{ header }, { header, kvs: [own], count: 1n }],
};

describe('elect NAME PROPOSAL', () => {
  it.each(['SIGINT', 'SIGTERM'] as const)('elect stays leader until %s, then revokes its lease', async (signal) => {
    const client = fakeClient({ kv: unopposed, lease: leaseStubs() });
    const io = fakeIo();
    const running = runCli(['elect', 'el', 'prop'], client, { io });
    await written(io, 'prop\n');
    io.interrupt(signal);
    expect(await running).toMatchObject({ code: 0, out: shown, err: '' });
    client.verify();
    expect(client.requests('lease.leaseGrant')).toEqual([{ TTL: 60n }]);
    const created = (revision: bigint) => ({ key, result: 0, target: 1, create_revision: revision });
    expect(client.requests('kv.txn')[0]).toEqual({
      compare: [created(0n)],
      success: [{ request_put: { key, value: bytes('prop'), lease: LEASE } }],
      failure: [{ request_range: { key } }],
    });
    expect(client.requests('lease.leaseRevoke')).toEqual([{ ID: LEASE }]);
  });

  it('elect withdraws its candidacy if it is interrupted before it wins', async () => {
    const io = fakeIo();
    const client = fakeClient({
      kv: {
        txn: { header, succeeded: true, responses: [{ response_put: {} }] },
        range: { header, kvs: [{ key: bytes('el/1'), create_revision: 7n }] },
        deleteRange: {},
      },
      watch: { watch: (_spec, bounds) => stream(nothingUntil([bounds?.signal])) },
      lease: leaseStubs(),
    });
    const running = runCli(['elect', 'el', 'prop'], client, { io });
    await until(() => client.requests('watch.watch').length > 0);
    io.interrupt('SIGINT');
    expect(await running).toMatchObject({ code: 1, out: '', err: 'Error: context canceled\n' });
    client.verify();
  });

  it('elect reports an expired session when its lease is lost', async () => {
    const lost = new AbortController();
    const io = fakeIo();
    const kv = { ...unopposed, txn: { header, succeeded: true, responses: [{ response_put: {} }] } };
    const running = runCli(['elect', 'el', 'prop'], fakeClient({ kv, lease: leaseStubs(lost.signal) }), { io });
    await written(io, 'prop\n');
    lost.abort();
    expect(await running).toMatchObject({ code: 1, err: 'Error: elect: session expired\n' });
  });

  it('elect says how long the leadership stays held if it cannot resign', async () => {
    const io = fakeIo();
    const kv: KvStubs = {
      ...unopposed,
      txn: [
        { header, succeeded: true, responses: [{ response_put: {} }] },
        new ClientError('rpc', 'the member refuses'),
        new ClientError('rpc', 'the member refuses'),
      ],
    };
    const lease = { ...leaseStubs(), leaseRevoke: new ClientError('rpc', 'the member refuses') };
    const running = runCli(['elect', 'el', 'prop'], fakeClient({ kv, lease }), { io });
    await written(io, 'prop\n');
    io.interrupt('SIGTERM');
    expect(await running).toMatchObject({
      code: 1,
      err: 'Error: the member refuses\n  the leadership may stay held until its lease expires, 60s after it was last renewed\n',
    });
  });

  it('elect sends its proposal byte for byte', async () => {
    const client = fakeClient({ kv: { txn: new ClientError('rpc', 'no'), deleteRange: {} }, lease: leaseStubs() });
    await runCli(['elect', 'el', '\udcff'], client);
    expect(client.requests('kv.txn')).toHaveProperty('0.success.0.request_put.value.0', 0xff);
  });
});

const leader = (value: string, revision: bigint) => ({
  key: bytes('el/1'),
  create_revision: 100n,
  mod_revision: revision,
  version: 1n,
  value: bytes(value),
});

/** The leader proclaims one new value, and then the watch stays silent. */
const proclaims: WatchStub = (_spec, bounds) =>
  stream(
    (async function* () {
      yield { header: { revision: 201n }, events: [{ type: 0 as const, kv: leader('p2', 201n) }] };
      await firstOf([bounds?.signal]);
    })(),
  );

describe('elect -l NAME', () => {
  it.each(['SIGINT', 'SIGTERM'] as const)(
    'elect --listen prints the leader and each new value that the leader proclaims, until it receives %s',
    async (signal) => {
      const io = fakeIo();
      const client = fakeClient({
        kv: { range: { header: { revision: 200n }, kvs: [leader('p1', 200n)], count: 1n } },
        watch: { watch: proclaims },
      });
      const running = runCli(['elect', '-l', 'el', '-w', 'json'], client, { io });
      await written(io, 'cDI=');
      io.interrupt(signal);
      expect(await running).toMatchObject({
        code: 0,
        err: '',
        // The output has no count, as in Go's etcdctl.
        out:
          '{"header":{"revision":200},"kvs":[{"key":"ZWwvMQ==","create_revision":100,"mod_revision":200,"version":1,"value":"cDE="}]}\n' +
          '{"header":{"revision":201},"kvs":[{"key":"ZWwvMQ==","create_revision":100,"mod_revision":201,"version":1,"value":"cDI="}]}\n',
      });
      client.verify();
    },
  );

  it('elect --listen exits without an error if it is interrupted while looking for the leader', async () => {
    const io = fakeIo();
    const client = fakeClient({
      kv: {
        range: async (_request, bounds) => {
          io.interrupt('SIGINT');
          await firstOf([bounds?.signal]);
          return new ClientError('rpc', 'context canceled');
        },
      },
    });
    expect(await runCli(['elect', '-l', 'el'], client, { io })).toMatchObject({ code: 0, out: '', err: '' });
  });

  it('elect --listen reports "observer lost" when the watch ends, with the cause if it is known', async () => {
    const lost = { kv: { range: { header, kvs: [leader('p1', 160n)] } }, watch: { watch: stream([]) } };
    expect(await runCli(['elect', '-l', 'el'], fakeClient(lost))).toMatchObject({
      code: 1,
      out: 'el/1\np1\n',
      err: 'Error: elect: observer lost\n',
    });
    const refused = new ClientError('rpc', 'etcdserver: permission denied', {
      explanations: [{ cause: 'the user may not read this', hint: 'ask root' }],
    });
    expect(await runCli(['elect', '-l', 'el'], fakeClient({ kv: { range: refused } }))).toMatchObject({
      code: 1,
      err: 'Error: elect: observer lost\n  etcdserver: permission denied\n  the user may not read this\n  hint: ask root\n',
    });
  });

  it.each([
    ['a leader', [leader('p1', 160n)]],
    ['no leader', []],
  ])('elect --listen with %s names the reason why its watch was canceled', async (_, kvs) => {
    const error = new ClientError('rpc', 'authentication failed', { explanations: [{ cause: 'wrong password' }] });
    for (const [update, details] of [
      [{ cancelReason: 'permission denied' }, '  permission denied\n'],
      [{ cancelReason: 'other', error }, '  authentication failed\n  wrong password\n'],
    ] as const) {
      const watch = stream<object>([{ events: [], compactRevision: 0n, canceled: true, ...update }]);
      const client = fakeClient({ kv: { range: { header, kvs } }, watch: { watch } });
      expect(await runCli(['elect', '-l', 'el'], client)).toMatchObject({
        code: 1,
        err: `Error: elect: observer lost\n${details}`,
      });
    }
  });
});

describe('elect refuses', () => {
  it.each<[string, readonly string[], string]>([
    ['no name', [], 'elect takes one election name argument and an optional proposal argument'],
    ['too many words', ['a', 'b', 'c'], 'elect takes one election name argument and an optional proposal argument'],
    ['no proposal', ['a'], 'no proposal argument but -l not set'],
    ['a proposal with -l', ['-l', 'a', 'b'], 'proposal given but -l is set'],
    ['a proposal with --listen', ['a', 'b', '--listen'], 'proposal given but -l is set'],
  ])('elect refuses %s', async (_name, words, text) => {
    expect(await runCli(['elect', ...words], undefined)).toMatchObject({ code: 128, err: `Error: ${text}\n` });
  });
});
