import { rawText } from '../base/index.ts';
import {
  ConcurrencyError,
  isCreatedAt,
  isReadable,
  Mutex,
  type Session,
  untilAnswered,
  untilDeleted,
} from '../client/concurrency/index.ts';
import { check, checkFields, FUNCTION } from './check.ts';
import { reportError } from './errors.ts';
import type { Held, Lock } from './handles.ts';
import { lostDuringWork } from './losses.ts';
import type { TurnOptions } from './options.ts';
import { MisuseError } from './recovery.ts';
import type { Scope } from './scope.ts';
import { type Claim, type Claims, awaitTurn, hold, leave, recoveryOf, TURN, type Turn } from './lock-queue.ts';

/** See Etcd.withLock. */
export async function withLock<Value, Result>(
  scope: Scope<Value>,
  name: string,
  work: (held: Held) => Promise<Result>,
  options: TurnOptions,
): Promise<Result> {
  check('work', work, FUNCTION);
  const turn = await takeTurn(scope, name, options);
  const { signal, key, revision } = turn.lock;
  // The work has finished, so a failed release must not replace its result.
  const finish = (): Promise<boolean> => turn.finish((error) => reportError(error, options.onError));
  let result: Result;
  try {
    result = await work({ signal, key, revision });
  } catch (error) {
    await finish();
    throw error;
  }
  if (!(await finish())) return result;
  throw lostDuringWork(`the lock ${JSON.stringify(name)}`, signal);
}

/** See Etcd.lock. */
export async function takeTurn<Value>(scope: Scope<Value>, name: string, options: TurnOptions): Promise<Turn> {
  checkFields('options', options, TURN);
  const key = scope.key(name);
  const recovery = recoveryOf(options);
  const [session, claims] = await awaitTurn(
    scope.connection,
    options,
    recovery,
    async (own, signal): Promise<Claims> => {
      // Tell `recovery` that etcd accepts our requests as soon as the mutex has created its key. With the `etcd3` option,
      // a second key is needed too, so `accepted` is called only after `claimKey`.
      const mutex = new Mutex(own, rawText(key), options.etcd3 ? undefined : () => recovery.accepted());
      await mutex.lock(signal);
      if (!options.etcd3) return [mutex];
      for (;;) {
        const { claim, revision } = await claimKey(mutex, own, key, signal);
        recovery.accepted();
        if (claim !== undefined) return [mutex, claim];
        await untilDeleted(own.client, key, ({ mod_revision }) => mod_revision <= revision, signal);
      }
    },
  );
  return hold(scope, session, claims, options);
}

/** See Etcd.tryLock. */
export async function tryLock<Value>(
  scope: Scope<Value>,
  name: string,
  options: TurnOptions,
): Promise<Lock | undefined> {
  checkFields('options', options, TURN);
  const { connection } = scope;
  const key = scope.key(name);
  const bounds = connection.bounds(options);
  const limited = { ...options, timeoutMs: bounds.deadline.remainingMs() };
  async function enter(own: Session, signal: AbortSignal): Promise<Claims | undefined> {
    const mutex = new Mutex(own, rawText(key));
    if (!(await mutex.tryLock(signal))) return undefined;
    if (!options.etcd3) return [mutex];
    const { claim } = await claimKey(mutex, own, key, signal);
    return claim && [mutex, claim];
  }
  const [session, claims] = await awaitTurn(connection, limited, undefined, enter);
  if (claims !== undefined) return hold(scope, session, claims, options).lock;
  await leave(connection, session, bounds).catch((error: unknown) => reportError(error, options.onError));
  return undefined;
}

/**
 * Tries to take a lock in the way of the npm package etcd3: by creating a key whose name is exactly the lock's name.
 */
async function claimKey(
  mutex: Mutex,
  session: Session,
  key: Uint8Array,
  signal: AbortSignal,
): Promise<{ readonly claim?: Claim; readonly revision: bigint }> {
  const { client, lease } = session;
  const create = { compare: [isCreatedAt(key, 0n)], success: [{ request_put: { key, lease } }] };
  const request = {
    compare: [mutex.isOwner(), isReadable({ key })],
    success: [{ request_txn: create }, { request_range: { key } }],
  };
  const { header, succeeded, responses } = await untilAnswered(() => client.kv.txn(request, { signal }), { signal });
  if (!succeeded || session.lost.aborted) throw new ConcurrencyError('mutex: session is expired', { isExpired: true });
  const revision = header?.revision ?? 0n;
  const { lease: owner, create_revision: created = 0n } = responses[1]?.response_range?.kvs[0] ?? {};
  if (owner === 0n)
    throw new MisuseError('refused', `${JSON.stringify(rawText(key))} is a key without a lease, not a lock of etcd3`);
  if (owner !== lease) return { revision };
  const untilGone = (stop: AbortSignal) => untilDeleted(client, key, (kv) => kv.lease === lease, stop);
  return { revision, claim: { key: rawText(key), revision: created, untilGone } };
}
