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
import { lossOf, lostDuringWork, reportLoss } from './losses.ts';
import type { CallOptions, LeadOptions } from './options.ts';
import { rangeRequest, read } from './reads.ts';
import type { Recovery } from './recovery.ts';
import { LiveReplica } from './replica.ts';
import type { Scope } from './scope.ts';
import { type Claims, awaitTurn, hold, recoveryOf, TURN } from './lock-queue.ts';

/** The timeout of the read that asks whether the leadership was lost, after a leader's work has thrown. */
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
  const subject = `the leadership of ${JSON.stringify(name)}`;
  const recovery = recoveryOf(options);
  const enter = (session: Session, signal: AbortSignal) => campaign(scope, name, options, recovery, session, signal);
  for (;;) {
    const [session, elections] = await awaitTurn(connection, options, recovery, enter);
    const { lock, lose, finish } = hold(scope, session, elections, options);
    const { signal, key, revision } = lock;
    let loss: EtcdError | undefined;
    const onLost = (): void => {
      if (connection.closed.aborted) return;
      loss = lossOf(subject, session, signal.reason.cause);
      reportLoss(loss, options);
    };
    if (signal.aborted) onLost();
    else signal.addEventListener('abort', onLost);

    const onRefusal = (error: unknown): void => reportError(error, options.onError);
    const announce: Leadership['proclaim'] = (value, limits = {}) =>
      proclaim(connection, elections, value, limits, lose);
    let heedsSignal = false;
    const held = {
      get signal(): AbortSignal {
        heedsSignal = true;
        return signal;
      },
      key,
      revision,
      proclaim: announce,
    };
    let isFinished = false;
    try {
      const result = await work(held);
      // Work that returns because its signal has fired has only stopped, and goes on with the next leadership.
      isFinished = !(heedsSignal && signal.aborted);
      if (isFinished && !(await finish(onRefusal))) return result;
    } catch (error) {
      // `work` may have failed because the leadership is lost, before the watch has reported that.
      if (!signal.aborted && (await isGone(connection, elections[0], options.signal))) lose();
      if (!signal.aborted) throw error;
      // Libraries such as axios have their own cancellation errors, so no error is thrown once the leadership has ended.
      const isClosing = connection.closed.aborted && Object(error).name === 'AbortError';
      if (loss !== undefined && isCancellation(error, signal)) reportCancellation(error, loss, options);
      else if (!isClosing) reportError(error, options.onError);
    } finally {
      await lock.release().catch(onRefusal);
    }

    if (isFinished) throw lostDuringWork(subject, signal);
    const { cause } = signal.reason;
    if (cause === undefined) continue;
    const stop = childController(options.signal, connection.closed);
    await recovery.after(cause, { signal: stop.signal }).finally(() => stop.abort());
  }
}

/** Waits until the session leads. With `etcd3`, it also has to win in the directory that the package etcd3 uses. */
async function campaign(
  scope: Scope<string>,
  name: string,
  { value = '', etcd3 }: LeadOptions,
  recovery: Recovery,
  session: Session,
  signal: AbortSignal,
): Promise<Claims<Election>> {
  const accepted = (): void => recovery.accepted();
  const win = async (directory: string, onQueued?: () => void): Promise<Election> => {
    const election = new Election(session, rawText(scope.key(directory)), onQueued);
    await election.campaign(value, signal);
    return election;
  };
  if (!etcd3) return [await win(name, accepted)];
  return [await win(name), await win(`election/${name}`, accepted)];
}

/** Whether an error says only that the signal has fired, as the errors of `fetch` and of Node's own functions do. */
const isCancellation = (error: unknown, { reason }: AbortSignal): error is Error =>
  isError(error) && error.name === 'AbortError' && (error === reason || error.cause === reason);

/** Gives a cancellation the message of the loss. It keeps the name and code by which programs recognise it. */
function reportCancellation(cancellation: Error, loss: EtcdError, { onError }: LeadOptions): void {
  // Without `onError`, the loss has been logged already.
  if (onError === undefined) return;
  const explained = new Error(loss.message, { cause: cancellation.cause ?? loss });
  reportError(Object.assign(explained, { name: cancellation.name, code: Object(cancellation).code }), onError);
}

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
