import { rawText } from '../base/index.ts';
import { ConcurrencyError, Election } from '../client/concurrency/index.ts';
import type { KeyValue } from '../protocol/wire/index.ts';
import { CALL, check, checkFields, FUNCTION, STRING } from './check.ts';
import type { Connection } from './connection.ts';
import type { Entry } from './data.ts';
import { EtcdError, isOutage, reportError } from './errors.ts';
import type { Leadership } from './handles.ts';
import { iterate } from './iterate.ts';
import type { WireRange } from './keys.ts';
import type { CallOptions, TurnOptions } from './options.ts';
import { rangeRequest, read } from './reads.ts';
import { Replica } from './replica.ts';
import type { Scope } from './scope.ts';
import { type Claims, acquire, hold, TURN } from './lock-queue.ts';

/** See Etcd.lead. */
export async function lead<T>(
  scope: Scope<string>,
  name: string,
  work: (held: Leadership) => Promise<T>,
  options: TurnOptions & { readonly value?: string },
): Promise<T> {
  check('name', name, STRING);
  check('work', work, FUNCTION);
  checkFields('options', options, { ...TURN, value: STRING });
  const { connection } = scope;
  for (;;) {
    const [session, elections] = await acquire(connection, options, async (own, signal): Promise<Claims<Election>> => {
      const campaign = async (directory: string): Promise<Election> => {
        const election = new Election(own, rawText(scope.key(directory)));
        await election.campaign(options.value ?? '', signal);
        return election;
      };
      const first = await campaign(name);
      return options.etcd3 ? [first, await campaign(`election/${name}`)] : [first];
    });
    const { lock, lose } = hold(scope, session, elections, options);
    const { signal, key, revision } = lock;
    try {
      const result = await work({
        signal,
        key,
        revision,
        proclaim: (value, limits = {}) => proclaim(connection, elections, value, limits, lose),
      });
      if (!signal.aborted) return result;
    } catch (error) {
      if (!signal.aborted || !followsFromLoss(error)) throw error;
    } finally {
      await lock.release().catch(reportError);
    }
    // Another term would end in the same way.
    const { cause } = signal.reason;
    if (cause instanceof EtcdError && cause.reason === 'denied') throw cause;
  }
}

class NotLeaderError extends EtcdError {}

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
    // The watch may not have reported it yet.
    lose();
    throw new NotLeaderError('refused', error.message);
  }
}

/** Whether work has failed because of its signal, of `proclaim` or of the outage, and not for a reason of its own. */
function followsFromLoss(failure: unknown): boolean {
  const seen = new Set<unknown>();
  for (let error = failure; isError(error) && !seen.has(error); error = error.cause) {
    if (error.name === 'AbortError' || error instanceof NotLeaderError || isOutage(error)) return true;
    seen.add(error);
  }
  return false;
}

/** In Jest, the errors of Node's functions are not instances of the test's Error. */
const isError = (value: unknown): value is Error => 'name' in Object(value);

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
    const replica = new Replica(scope.connection, candidatesOf(scope, name));
    let shown: { readonly kv: KeyValue | undefined } | undefined;
    const batches = replica.follow(limits, (error) => {
      throw error;
    });
    for await (const _ of batches) {
      const kv = oldest(replica.stored.values());
      if (shown === undefined || shown.kv !== kv) yield [(shown = { kv })];
    }
  }
  return iterate(options, CALL, leaders, ({ kv }) => kv && scope.entry(kv));
}

function oldest(candidates: Iterable<KeyValue>): KeyValue | undefined {
  let found: KeyValue | undefined;
  for (const kv of candidates) if (found === undefined || kv.create_revision < found.create_revision) found = kv;
  return found;
}
