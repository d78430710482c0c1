import { childController, isError, rawText } from '../base/index.ts';
import { ConcurrencyError, Election, type Session } from '../client/concurrency/index.ts';
import type { KeyValue } from '../protocol/wire/index.ts';
import { CALL, check, checkFields, FUNCTION, STRING } from './check.ts';
import type { Connection } from './connection.ts';
import type { Entry } from './data.ts';
import { EtcdError, isOutage, reportError } from './errors.ts';
import type { Leadership } from './handles.ts';
import { iterate } from './iterate.ts';
import { keyBytes, type WireRange } from './keys.ts';
import { lossOf, reportLoss } from './losses.ts';
import type { CallOptions, LeadOptions } from './options.ts';
import { rangeRequest, read } from './reads.ts';
import { LiveReplica } from './replica.ts';
import type { Scope } from './scope.ts';
import { type Claims, acquire, hold, recoveryOf, TURN } from './lock-queue.ts';

/**
 * When a leader's work throws, the client asks etcd whether the leadership was lost. This is the timeout of that read.
 */
const LOSS_CHECK_MS = 5000;

/** See Etcd.lead. */
export async function lead<T>(
  scope: Scope<string>,
  name: string,
  work: (held: Leadership) => Promise<T>,
  options: LeadOptions,
): Promise<T> {
  check('name', name, STRING);
  check('work', work, FUNCTION);
  checkFields('options', options, { ...TURN, value: STRING, onLost: FUNCTION });
  const { connection } = scope;
  const recovery = recoveryOf(options);
  const report = (error: unknown): void => reportError(error, options.onError);
  const accepted = (): void => recovery.accepted();
  async function campaign(session: Session, signal: AbortSignal): Promise<Claims<Election>> {
    const win = async (directory: string, onQueued?: () => void): Promise<Election> => {
      const election = new Election(session, rawText(scope.key(directory)), onQueued);
      await election.campaign(options.value ?? '', signal);
      return election;
    };
    return options.etcd3 ? [await win(name), await win(`election/${name}`, accepted)] : [await win(name, accepted)];
  }
  for (;;) {
    const [session, elections] = await acquire(connection, options, recovery, campaign);
    const { lock, lose } = hold(scope, session, elections, options);
    const { signal, key, revision } = lock;
    let loss: EtcdError | undefined;
    const onLost = (): void => {
      if (connection.closed.aborted) return;
      loss = lossOf(`the leadership of ${JSON.stringify(name)}`, session, signal.reason.cause);
      reportLoss(loss, options);
    };
    if (signal.aborted) onLost();
    else signal.addEventListener('abort', onLost);
    try {
      const result = await work({
        signal,
        key,
        revision,
        proclaim: (value, limits = {}) => proclaim(connection, elections, value, limits, lose),
      });
      if (!signal.aborted) return result;
    } catch (error) {
      // `work` may have failed because the leadership is lost, before the watch has reported that. So check whether the
      // leader's key still exists.
      if (!signal.aborted && (await isGone(connection, elections[0], options.signal))) lose();
      if (!signal.aborted) throw error;
      // The leadership has ended, so the error may only mean that `work` was cancelled. Its type does not tell, because
      // libraries such as axios have their own cancellation errors. So report the error instead of throwing it. The
      // AbortError that is expected after `etcd.close()` is not even reported.
      if (loss !== undefined && isCancellation(error, signal)) {
        // "The operation was aborted" would tell a reader of the log nothing. Without `onError`, the loss was reported.
        if (options.onError !== undefined) report(explained(error, loss));
      } else if (!connection.closed.aborted || Object(error).name !== 'AbortError') report(error);
    } finally {
      await lock.release().catch(report);
    }
    const { cause } = signal.reason;
    if (cause === undefined) continue;
    const stop = childController(options.signal, connection.closed);
    await recovery.after(cause, { signal: stop.signal }).finally(() => stop.abort());
  }
}

/** Whether an error says only that the signal has fired, as the errors of `fetch` and of Node's own functions do. */
const isCancellation = (error: unknown, { reason }: AbortSignal): error is Error =>
  isError(error) && error.name === 'AbortError' && (error === reason || error.cause === reason);

/** Gives a cancellation the message of the loss. It keeps the name and code by which programs recognise it. */
const explained = (cancellation: Error, loss: EtcdError): Error =>
  Object.assign(new Error(loss.message, { cause: cancellation.cause ?? loss }), {
    name: cancellation.name,
    code: Object(cancellation).code,
  });

/**
 * Whether the leader's key has been deleted or replaced. Returns false if the read fails.
 * @param signal the signal of `lead`. Once it has fired, the process will not campaign again, so it needs no answer.
 */
async function isGone(
  connection: Connection,
  { key, revision }: Election,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  const timeoutMs = Math.min(connection.timeoutMs, LOSS_CHECK_MS);
  try {
    const { kvs } = await read(connection, { key: keyBytes(key) }, { timeoutMs, signal });
    return kvs[0]?.create_revision !== revision;
  } catch (error) {
    if (isOutage(error)) connection.noteOutage();
    return false;
  }
}

async function proclaim(
  connection: Connection,
  elections: readonly Election[],
  value: string,
  options: CallOptions,
  lose: () => void,
): Promise<void> {
  check('value', value, STRING);
  checkFields('options', options, CALL);
  try {
    await connection.call({ method: 'KV/Txn', isWrite: true }, options, (_, bounds) =>
      Promise.all(elections.map((election) => election.proclaim(value, bounds))),
    );
  } catch (error) {
    if (!(error instanceof ConcurrencyError)) throw error;
    // The leadership is lost, but the watch may not have reported that yet.
    lose();
    throw new EtcdError('refused', error.message);
  }
}

function candidatesOf(scope: Scope<string>, name: string): WireRange {
  check('name', name, STRING);
  return scope.range({ prefix: `${name}/` });
}

/** See Etcd.leader. */
export async function readLeader(scope: Scope<string>, name: string, options: CallOptions): Promise<Entry | undefined> {
  checkFields('options', options, CALL);
  const request = rangeRequest(candidatesOf(scope, name), { sortBy: 'createRevision', limit: 1 });
  const [kv] = (await read(scope.connection, request, options)).kvs;
  return kv && scope.entry(kv);
}

/** See Etcd.observe. */
export function observe(
  scope: Scope<string>,
  name: string,
  options: CallOptions,
): AsyncIterableIterator<Entry | undefined> {
  async function* leaders(limits: CallOptions) {
    const replica = new LiveReplica(scope.connection, candidatesOf(scope, name));
    let shown: { readonly kv: KeyValue | undefined } | undefined;
    for await (const _ of replica.follow(limits)) {
      const kv = oldest(replica.stored.values());
      if (shown === undefined || shown.kv !== kv) yield [(shown = { kv })];
    }
  }
  return iterate(options, CALL, leaders, ({ kv }) => kv && scope.entry(kv), { endsOnSignal: true });
}

function oldest(candidates: Iterable<KeyValue>): KeyValue | undefined {
  let found: KeyValue | undefined;
  for (const kv of candidates) if (found === undefined || kv.create_revision < found.create_revision) found = kv;
  return found;
}
