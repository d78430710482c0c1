/**
 * The errors that the lease, watch and login code of etcd 3.3 to 3.7 can return, and what each does to a renewal, a watch
 * and a waiting lock. In etcd, they come from `LeaseRenew` and `Authenticate`, from the services in `v3rpc` and their
 * interceptors, and from the gRPC proxy.
 */
import { describe, expect, it, onTestFinished } from 'vitest';
import { Deadline } from '../../../src/base/index.ts';
import { Mutex } from '../../../src/client/concurrency/index.ts';
import { Session } from '../../../src/client/concurrency/session.ts';
import type { Client } from '../../../src/client/index.ts';
import { StatusCode as Code } from '../../../src/protocol/grpc/index.ts';
import { TxnResponse } from '../../../src/protocol/wire/gen/rpc/kv.ts';
import { StatusError } from './support/etcd-double.ts';
import { double, open } from './support/opening.ts';

type Origin = 'lease' | 'watch' | 'login';
type Row = readonly [origins: readonly Origin[], code: number, text: string];

const ALL = ['lease', 'watch', 'login'] as const;
const PASSING: readonly Row[] = [
  [ALL, Code.Unavailable, 'etcdserver: no leader'],
  [ALL, Code.Unavailable, 'etcdserver: not capable'],
  [ALL, Code.FailedPrecondition, 'etcdserver: not capable'],
  [ALL, Code.Unavailable, 'etcdserver: rpc not supported for learner'],
  [ALL, Code.FailedPrecondition, 'etcdserver: rpc not supported for learner'],
  [ALL, Code.Canceled, 'context canceled'],
  [ALL, Code.Unknown, 'context canceled'],
  [ALL, Code.Canceled, 'the client connection is closing'],
  [['lease'], Code.Unknown, 'not a primary lessor'],
  [['lease', 'login'], Code.Unavailable, 'etcdserver: server stopped'],
  [['lease', 'login'], Code.Unavailable, 'etcdserver: request timed out'],
  [['lease'], Code.Unavailable, 'etcdserver: request timed out, waiting for the applied index took too long'],
  [['lease', 'login'], Code.Unknown, 'etcdserver: request cancelled'],
  [['lease', 'login'], Code.Canceled, 'etcdserver: request canceled'],
  [['lease', 'watch'], Code.Unauthenticated, 'etcdserver: invalid auth token'],
  [['lease', 'watch'], Code.InvalidArgument, 'etcdserver: revision of auth store is old'],
  [['lease', 'watch'], Code.InvalidArgument, 'etcdserver: user name is empty'],
  [['watch'], Code.Canceled, 'etcdserver: watch canceled'],
  [['login'], Code.ResourceExhausted, 'etcdserver: too many requests'],
  [['login'], Code.Unavailable, 'etcdserver: leader changed'],
  [['login'], Code.Unavailable, 'etcdserver: request timed out, possibly due to previous leader failure'],
  [['login'], Code.Unavailable, 'etcdserver: request timed out, possibly due to connection lost'],
  [['login'], Code.Unknown, 'context deadline exceeded'],
  [['login'], Code.Unknown, 'raft proposal dropped'],
  [['login'], Code.Unknown, 'raft: stopped'],
];

const REFUSALS: readonly Row[] = [
  [['lease', 'watch'], Code.PermissionDenied, 'etcdserver: permission denied'],
  [['lease', 'watch'], Code.Unknown, 'rpc error: code = PermissionDenied desc = etcdserver: permission denied'],
  [ALL, Code.InvalidArgument, 'etcdserver: invalid client api version'],
  [['login'], Code.InvalidArgument, 'etcdserver: authentication failed, invalid user ID or password'],
  [['login'], Code.Unknown, 'auth: authentication failed, password was given for no password user'],
];

/** Errors that say nothing about the user or the request, and are not known to pass. */
const UNCLEAR: readonly Row[] = [
  [['login'], Code.Unknown, 'auth: token signing attempted with verify-only key'],
  [ALL, Code.Unknown, 'an error of a later release'],
  [ALL, Code.FailedPrecondition, 'etcdserver: an error of a later release'],
];

const LEASE = 7n;
const header = { cluster_id: 1n, member_id: 1n, revision: 9n, raft_term: 1n };
const holder = { key: Buffer.from('job/1'), create_revision: 2n, mod_revision: 2n };

/** A member that returns the error twice. If the error is a login's, the streams reject the first token. */
async function memberWith(origin: Origin, code: number, text: string) {
  let failures = 2;
  let logins = 0;
  let isRenewed = false;
  const fail = (at: Origin, token?: string): void => {
    if (origin === 'login' && token === 'token-1') throw new StatusError(16, 'etcdserver: invalid auth token');
    if (at === origin && failures-- > 0) throw new StatusError(code, text);
  };
  const server = await double({
    authenticate() {
      if (++logins > 1) fail('login');
      return { token: `token-${logins}` };
    },
    keepAlive({ ID }, { token }) {
      fail('lease', token);
      isRenewed = true;
      return { ID, TTL: 600n };
    },
    watch(_, { token }) {
      fail('watch', token);
      return [
        { header, created: true },
        { header, events: [{ type: 1, kv: { ...holder, mod_revision: 10n } }] },
      ];
    },
    // The holder keeps the lock until the errors are over.
    range: ({ key }) => {
      if (Buffer.from(key).toString() === 'job/7') return { header, kvs: [{ create_revision: 9n } as never] };
      return { header, kvs: failures < 0 && isRenewed ? [] : [holder as never] };
    },
  });
  const client = await open([server.endpoint], { user: { name: 'u', password: 'p' } });
  return { client, hasFailed: () => failures < 2 };
}

const JOBS = {
  async renewal(client: Client): Promise<void> {
    for await (const _ of client.lease.keepAlive(LEASE, { expiry: Deadline.after(600_000) })) return;
    throw new Error('the renewals have ended');
  },
  async watch(client: Client): Promise<void> {
    for await (const { canceled, cancelReason } of client.watch.watch({ key: holder.key })) {
      if (canceled) throw new Error(cancelReason);
      return;
    }
  },
  async 'waiting lock'(client: Client): Promise<void> {
    const queued = TxnResponse.fromPartial({ header, responses: [{}, { response_range: { kvs: [holder] } }] });
    const kv = { ...client.kv, txn: async () => queued, deleteRange: async () => ({}) as never };
    const session = new Session({ ...client, kv }, LEASE, 600, Deadline.after(600_000));
    onTestFinished(() => session.orphan());
    await new Mutex(session, 'job').lock().catch((error) => Promise.reject(session.lost.reason?.cause ?? error));
  },
};

describe.each([
  ['renewal', ['lease', 'login']],
  ['watch', ['watch', 'login']],
  ['waiting lock', ALL],
] as const)('a %s', (job, origins: readonly Origin[]) => {
  const cases = (rows: readonly Row[]) =>
    rows.flatMap(([from, code, text]) =>
      from.filter((origin) => origins.includes(origin)).map((origin) => [text, code, origin] as const),
    );
  // Only the renewals go on after an unclear error. Like Go's client, a watch ends.
  const renewsAfter = ([, , origin]: readonly [string, number, Origin]) => job === 'renewal' || origin === 'lease';

  it.each([...cases(PASSING), ...cases(UNCLEAR).filter(renewsAfter)])(
    `a ${job} outlasts "%s" with code %i from the %s code`,
    async (text, code, origin) => {
      const { client, hasFailed } = await memberWith(origin, code, text);
      await JOBS[job](client);
      expect(hasFailed()).toBe(true);
    },
  );

  it.each([...cases(REFUSALS), ...(job === 'watch' ? cases(UNCLEAR) : [])])(
    `a ${job} fails at once after "%s" with code %i from the %s code`,
    async (text, code, origin) => {
      const { client } = await memberWith(origin, code, text);
      await expect(JOBS[job](client)).rejects.toThrow(text);
    },
  );
});

const refusing = (code: number, text: string) =>
  double({
    keepAlive() {
      throw new StatusError(code, text);
    },
  });

it.each(['not a primary lessor', 'an error of a later release'])(
  'a renewal moves to the next member after "%s"',
  async (text) => {
    const healthy = await double({ keepAlive: ({ ID }) => ({ ID, TTL: 600n }) });
    await JOBS.renewal(await open([(await refusing(Code.Unknown, text)).endpoint, healthy.endpoint]));
    expect(healthy.calls).toHaveLength(1);
  },
);

it('renewals that keep failing end with the TTL, and report the last error', async () => {
  const client = await open([(await refusing(Code.Unknown, 'an error of a later release')).endpoint]);
  // The connection and the modules are ready before the TTL begins.
  await client.lease.keepAliveOnce(LEASE).catch(() => undefined);
  let cause = '';
  const bounds = { expiry: Deadline.after(1000), onOverdue: (text: string) => void (cause = text) };
  for await (const _ of client.lease.keepAlive(LEASE, bounds));
  expect(cause).toBe('an error of a later release');
});

it('a renewal outlasts any number of outdated tokens, unless its token is configured', async () => {
  const text = 'etcdserver: revision of auth store is old';
  const server = await refusing(Code.InvalidArgument, text);
  await expect(JOBS.renewal(await open([server.endpoint], { jwt: 'fixed' }))).rejects.toThrow(text);
  let failures = 20;
  server.handlers = {
    authenticate: () => ({ token: 'new' }),
    keepAlive({ ID }) {
      if (failures-- > 0) throw new StatusError(Code.InvalidArgument, text);
      return { ID, TTL: 600n };
    },
  };
  await JOBS.renewal(await open([server.endpoint], { user: { name: 'u', password: 'p' } }));
  expect(failures).toBe(-1);
});
