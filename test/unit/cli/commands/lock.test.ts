import { describe, expect, it } from 'vitest';
import { type CallBounds, ClientError } from '../../../../src/client/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import type { ChildExit } from '../../../../src/cli/io/io.ts';
import { runCli } from '../../../support/cli.ts';
import { fakeClient, stream, type Stubs } from '../../../support/fakes/fake-client.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { until } from '../../../support/until.ts';
import { bytes, firstOf, LEASE, leaseStubs, written } from '../../../support/cli-sessions.ts';

const key = bytes('jobs/1669a2036add6cf8');
const header = { revision: 130n };

type KvStubs = NonNullable<Stubs['kv']>;

/** An uncontended lock: the first transaction acquires it. */
const free: KvStubs = {
  txn: { header, succeeded: true, responses: [{ response_put: {} }, { response_range: { kvs: [] } }] },
};

const own = { key, create_revision: 130n, mod_revision: 130n, version: 1n, lease: LEASE };
const owned: KvStubs = { ...free, range: { header, kvs: [own], count: 1n } };

/** A lock that another client holds until `left` fires. */
const taken = (left: AbortSignal | undefined, revision = 130n): Stubs => ({
  kv: {
    txn: {
      header: { revision },
      succeeded: true,
      responses: [{ response_put: {} }, { response_range: { kvs: [{ key: bytes('jobs/1'), create_revision: 7n }] } }],
    },
  },
  watch: {
    watch: (_spec, bounds) =>
      stream(
        (async function* () {
          await firstOf([left, bounds?.signal]);
          if (left?.aborted) yield { events: [{ type: 1 as const }] };
        })(),
      ),
  },
});

describe('lock without a command', () => {
  it.each(['SIGINT', 'SIGTERM'] as const)(
    'lock prints its key, holds the lock until %s, then revokes its lease',
    async (signal) => {
      const client = fakeClient({ kv: owned, lease: leaseStubs() });
      const io = fakeIo();
      const running = runCli(['lock', 'jobs'], client, { io });
      await written(io, '\n\n');
      io.interrupt(signal);
      expect(await running).toMatchObject({ code: 0, out: 'jobs/1669a2036add6cf8\n\n', err: '' });
      client.verify();
      expect(client.calls.map(({ method }) => method)).toEqual([
        'lease.leaseGrant',
        'lease.keepAlive',
        'kv.txn',
        'kv.range',
        'kv.txn',
        'lease.leaseRevoke',
      ]);
      expect(client.requests('lease.leaseGrant')).toEqual([{ TTL: 10n }]);
      expect(client.requests('lease.leaseRevoke')).toEqual([{ ID: LEASE }]);
    },
  );

  it('lock -w json prints its key as get does', async () => {
    const io = fakeIo();
    const running = runCli(['lock', 'jobs', '-w', 'json'], fakeClient({ kv: owned, lease: leaseStubs() }), { io });
    await written(io, '}\n');
    io.interrupt('SIGINT');
    expect((await running).out).toBe(
      '{"header":{"revision":130},"kvs":[{"key":"am9icy8xNjY5YTIwMzZhZGQ2Y2Y4","create_revision":130,"mod_revision":130,"version":1,"lease":1615000076950531320}],"count":1}\n',
    );
  });

  it('lock reports an expired session when its lease is lost', async () => {
    const lost = new AbortController();
    const io = fakeIo();
    const running = runCli(['lock', 'jobs'], fakeClient({ kv: owned, lease: leaseStubs(lost.signal) }), { io });
    await written(io, '\n\n');
    lost.abort();
    expect(await running).toMatchObject({ code: 1, err: 'Error: session expired\n' });
  });

  it('lock fails if its key is missing right after the lock was acquired', async () => {
    const client = fakeClient({ kv: { ...free, range: {} }, lease: leaseStubs() });
    expect(await runCli(['lock', 'jobs'], client)).toMatchObject({ code: 1, err: 'Error: lock lost on init\n' });
  });

  it('lock says how long the lock stays held if it cannot be released', async () => {
    const failure = new ClientError('rpc', 'context deadline exceeded', {
      code: StatusCode.DeadlineExceeded,
      explanations: [{ endpoint: 'a:1', cause: 'connection refused' }],
    });
    const io = fakeIo();
    const client = fakeClient({ kv: owned, lease: { ...leaseStubs(), leaseRevoke: failure } });
    const running = runCli(['lock', 'jobs', '--ttl=33', '--command-timeout=1ms'], client, { io });
    await written(io, '\n\n');
    io.interrupt('SIGINT');
    expect(await running).toMatchObject({
      code: 1,
      err: 'Error: context deadline exceeded\n  the lock may stay held until its lease expires, 33s after it was last renewed\n  a:1: connection refused\n',
    });
  });

  it('lock sends the lock name byte for byte', async () => {
    const client = fakeClient({ kv: { ...free, range: {} }, lease: leaseStubs() });
    await runCli(['lock', 'a\udcff'], client); // how the byte 0xff comes from the command line
    expect(client.requests('kv.range')).toHaveProperty('0.key.1', 0xff);
  });
});

describe('waiting for a lock', () => {
  it('a waiting lock command acquires the lock when the previous holder releases it', async () => {
    const left = new AbortController();
    const io = fakeIo();
    const { kv, watch } = taken(left.signal);
    const client = fakeClient({
      kv: {
        ...kv,
        range: [
          { header, kvs: [{ key: bytes('jobs/1'), create_revision: 7n }] },
          { header: { revision: 140n } },
          { header: { revision: 141n }, kvs: [own] },
          { header: { revision: 142n }, kvs: [own], count: 1n },
        ],
      },
      watch: watch!,
      lease: leaseStubs(),
    });
    const running = runCli(['lock', 'jobs'], client, { io });
    expect(io.out()).toBe('');
    left.abort();
    await written(io, 'jobs/1669a2036add6cf8\n\n');
    io.interrupt('SIGINT');
    expect(await running).toMatchObject({ code: 0, err: '' });
    expect(client.requests('watch.watch')).toEqual([{ key: bytes('jobs/1'), filters: [0] }]);
  });

  it.each(['SIGINT', 'SIGTERM'] as const)('a waiting lock command deletes its own key after %s', async (signal) => {
    const io = fakeIo();
    const { kv, watch } = taken(undefined);
    const client = fakeClient({
      kv: { ...kv, range: { header, kvs: [{ key: bytes('jobs/1'), create_revision: 7n }] }, deleteRange: {} },
      watch: watch!,
      lease: leaseStubs(),
    });
    const running = runCli(['lock', 'jobs', 'true'], client, { io });
    await until(() => client.requests('watch.watch').length > 0);
    io.interrupt(signal);
    expect(await running).toMatchObject({ code: 1, out: '', err: 'Error: context canceled\n' });
    client.verify();
    expect(client.requests('kv.deleteRange')).toEqual([{ key }]);
    expect(client.requests('lease.leaseRevoke')).toEqual([{ ID: LEASE }]);
  });
});

const ended = (exit: ChildExit) => async (): Promise<ChildExit> => exit;

describe('lock with a command', () => {
  it.each<[string, ChildExit, number, string]>([
    ['ends well', { code: 0 }, 0, ''],
    ['fails', { code: 7 }, 7, 'Error: exit status 7\n'],
    ['is killed', { code: -1, signal: 'killed' }, 255, 'Error: signal: killed\n'],
    [
      'cannot be started',
      { code: -1, startError: 'fork/exec /no-such-path: no such file or directory' },
      1,
      'Error: fork/exec /no-such-path: no such file or directory\n',
    ],
  ])('lock releases the lock, and then reports that its command %s', async (_name, exit, code, err) => {
    const client = fakeClient({ kv: owned, lease: leaseStubs() });
    expect(await runCli(['lock', 'jobs', 'x'], client, { runChild: ended(exit) })).toMatchObject({
      code,
      out: '',
      err,
    });
    client.verify();
    expect(client.requests('lease.leaseRevoke')).toEqual([{ ID: LEASE }]);
  });

  it('lock runs its command with all arguments, and with the lock key and revision in the environment', async () => {
    const seen: unknown[] = [];
    const client = fakeClient({ kv: owned, lease: leaseStubs() });
    await runCli(['lock', '--ttl', '77', 'jobs', '--', 'sh', '-c', 'exit 0'], client, {
      runChild: async (command, { env }) => {
        seen.push(command, env);
        return { code: 0 };
      },
    });
    expect(seen).toEqual([['sh', '-c', 'exit 0'], { ETCD_LOCK_KEY: 'jobs/1669a2036add6cf8', ETCD_LOCK_REV: '130' }]);
    expect(client.requests('lease.leaseGrant')).toEqual([{ TTL: 77n }]);
  });

  it('lock keeps waiting for its command after a signal', async () => {
    const io = fakeIo({
      runChild: async () => {
        io.interrupt('SIGTERM');
        await new Promise((resolve) => setImmediate(resolve));
        return { code: 3 };
      },
    });
    const client = fakeClient({ kv: owned, lease: leaseStubs() });
    expect(await runCli(['lock', 'jobs', 'x'], client, { io })).toMatchObject({ code: 3 });
    client.verify();
  });

  const GONE = new ClientError('rpc', 'etcdserver: requested lease not found');
  const TIMEOUT = new ClientError('rpc', 'etcdserver: request timed out', { code: StatusCode.Unavailable });
  const answers = {
    held: { range: { kvs: [own] }, leaseRevoke: {} },
    'a deleted key': { range: {}, leaseRevoke: {} },
    'a revoked lease': { range: TIMEOUT, leaseRevoke: GONE },
    nothing: { range: TIMEOUT, leaseRevoke: TIMEOUT },
  };

  it.each([
    { renewals: 'went on', answer: 'a deleted key', exit: 0, code: 1 },
    { renewals: 'went on', answer: 'a revoked lease', exit: 0, code: 1 },
    { renewals: 'went on', answer: 'nothing', exit: 0, code: 0 },
    { renewals: 'ended', answer: 'held', exit: 0, code: 0 },
    { renewals: 'ended', answer: 'nothing', exit: 0, code: 1 },
    { renewals: 'ended', answer: 'a deleted key', exit: 7, code: 7 },
  ] as const)(
    'if the renewals $renewals, the command exits with $exit and the release finds $answer, lock exits with $code',
    async ({ renewals, answer, exit, code }) => {
      const lost = new AbortController();
      const { range, leaseRevoke } = answers[answer];
      // A refused read ends at once, and tells as little as an unanswered read.
      const kv = { ...free, range: range === TIMEOUT ? new ClientError('rpc', 'refused') : range };
      const client = fakeClient({ kv, lease: { ...leaseStubs(lost.signal), leaseRevoke } });
      const io = fakeIo({
        runChild: async () => {
          if (renewals === 'ended') lost.abort();
          await until(() => io.err().startsWith('Warning: the lock was lost') === lost.signal.aborted);
          return { code: exit };
        },
      });
      const run = await runCli(['lock', '--command-timeout=300ms', 'jobs', 'x'], client, { io });
      expect([run.code, run.err.includes('another holder may have run')]).toEqual([code, code !== 0]);
      expect(run.err.includes('the lock may stay held until its lease expires, 10s after')).toBe(answer === 'nothing');
    },
  );

  it('lock repeats a release that etcd has not answered', async () => {
    const client = fakeClient({ kv: owned, lease: { ...leaseStubs(), leaseRevoke: [TIMEOUT, GONE] } });
    const run = await runCli(['lock', '--ttl=600', 'jobs', 'x'], client, { runChild: ended({ code: 0 }) });
    expect(run).toMatchObject({ code: 0, err: '' });
    client.verify();
  });

  it.each([
    ['--ttl=600', 600],
    ['--ttl=600 --command-timeout=200s', 200],
  ])('with %s, the release of the lock may take %d seconds', async (flags, seconds) => {
    let remainingMs = 0;
    const leaseRevoke = (_request: unknown, bounds?: CallBounds) => {
      remainingMs = bounds!.deadline!.remainingMs();
      return {};
    };
    const client = fakeClient({ kv: owned, lease: { ...leaseStubs(), leaseRevoke } });
    await runCli(['lock', ...flags.split(' '), 'jobs', 'x'], client, { runChild: ended({ code: 0 }) });
    expect(Math.ceil(remainingMs / 100_000) * 100).toBe(seconds);
  });
});

describe('lock refuses', () => {
  it('lock refuses a missing lock name', async () => {
    expect(await runCli(['lock'], undefined)).toMatchObject({
      code: 128,
      err: 'Error: lock takes a lock name argument and an optional command to execute\n',
    });
  });

  it('lock accepts any output format when it runs a command, because it prints nothing itself', async () => {
    const client = fakeClient({ kv: owned, lease: leaseStubs() });
    const { code } = await runCli(['lock', 'jobs', '-w', 'table', 'x'], client, {
      runChild: async () => ({ code: 0 }),
    });
    expect(code).toBe(0);
  });

  it.each(['0', '-5'])("lock replaces a --ttl of %s by Go's default of 60 seconds, and warns", async (ttl) => {
    const client = fakeClient({ kv: owned, lease: leaseStubs() });
    const { code, err } = await runCli(['lock', `--ttl=${ttl}`, 'jobs', 'x'], client, {
      tty: true,
      runChild: async () => ({ code: 0 }),
    });
    expect({ code, err }).toEqual({ code: 0, err: 'Warning: --ttl must be above zero: using 60 seconds instead\n' });
    expect(client.requests('lease.leaseGrant')).toEqual([{ TTL: 60n }]);
  });

  it('lock fails if the server refuses to grant the lease', async () => {
    const lease = { leaseGrant: new ClientError('rpc', 'etcdserver: too large lease TTL') };
    expect(await runCli(['lock', 'jobs', '--ttl=9000000001'], fakeClient({ lease }))).toMatchObject({
      code: 1,
      err: 'Error: etcdserver: too large lease TTL\n',
    });
  });
});
