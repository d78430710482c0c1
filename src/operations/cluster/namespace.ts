/** `etcd grpc-proxy --namespace` renames the keys of reads and writes, but not the keys of a snapshot. */
import { cause, hint, NO_BYTES } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type CallBounds, type Client, ClientError, failedWith } from '../../client/index.ts';
import { GrpcError, StatusCode } from '../../protocol/grpc/index.ts';
import { isTransient, requestFailure } from './failures.ts';
import type { MetricsDependencies } from './member-metrics.ts';
import { type Connection, takesReadingTxns } from './quotas.ts';

/** A transaction without compares never runs its failure branch, so this request reads and writes nothing. */
const WITH_EMPTY_KEY = { failure: [{ request_range: { key: NO_BYTES } }] };
/** More than the 1.5 MiB that a proxy sends on by default, and less than the 2 MiB that we send. */
const OVERSIZED_BYTES = 1_600_000;

type Namespace = 'present' | 'absent' | ClientError;

export interface ProbeOptions {
  /** The command writes keys next, so a full member would raise its alarm anyway. */
  readonly isWriting?: boolean | undefined;
  /** Reads the quota. Without it, an old member counts as full, and the evidence is weaker. */
  readonly metrics?: MetricsDependencies | undefined;
}

/**
 * Finds out whether the endpoint puts a namespace before each key. The proxy does not report its namespace, and may look
 * like a member. The evidence is who refuses an empty key, so it does not depend on the stored keys.
 * @returns the error of the request if it proves neither answer
 */
export async function probeNamespace({ client, bounds }: Connection, options?: ProbeOptions): Promise<Namespace> {
  // The proxy does not pass the code of a refusal on, and so that code proves that no proxy is in between.
  const read = await client.kv.range({ key: NO_BYTES }, bounds()).catch(requestFailure);
  if (read instanceof ClientError && read.code === StatusCode.InvalidArgument && failedWith(read, 'empty-key'))
    return 'absent';
  if (options?.isWriting || (await takesReadingTxns(options?.metrics, { client, bounds }))) {
    const namespace = await probeByTransaction(client, bounds());
    if (!(namespace instanceof ClientError && failedWith(namespace, 'no-space'))) return namespace;
  }
  return probeBySize(client, bounds());
}

/**
 * Every member refuses an empty key, even before it checks permissions, and with a namespace before it the key is no
 * longer empty. Outside a transaction, a proxy with a namespace refuses an empty key itself.
 */
async function probeByTransaction({ kv }: Client, bounds: CallBounds): Promise<Namespace> {
  const answer = await kv.txn(WITH_EMPTY_KEY, bounds).catch(requestFailure);
  if (!(answer instanceof ClientError) || failedWith(answer, 'permission-denied')) return 'present';
  return failedWith(answer, 'empty-key') ? 'absent' : answer;
}

/**
 * A proxy with a namespace refuses an empty key before it notices that the read is too large to send on. This evidence is
 * weaker than a transaction's. It speaks only of the first proxy of a chain, and a proxy without a namespace looks like a
 * proxy with a namespace if its limit and the member's limit have both been raised.
 */
async function probeBySize({ kv }: Client, bounds: CallBounds): Promise<Namespace> {
  const request = { key: NO_BYTES, range_end: new Uint8Array(OVERSIZED_BYTES) };
  const answer = await kv.range(request, bounds).catch(requestFailure);
  if (!(answer instanceof ClientError) || failedWith(answer, 'empty-key')) return 'present';
  const isOwnLimit = answer.cause instanceof GrpcError && answer.cause.unprocessed;
  return failedWith(answer, 'send-limit') && !isOwnLimit ? 'absent' : answer;
}

/**
 * Requires proof that the keys have the same names at the endpoint as in a snapshot.
 * @throws OperationError `unfit-snapshot`; ClientError
 */
export async function requireSnapshotNames(connection: Connection, options?: ProbeOptions): Promise<void> {
  const namespace = await probeNamespace(connection, options);
  if (namespace === 'absent') return;
  if (namespace !== 'present' && isTransient(namespace)) throw namespace;
  const reason =
    namespace === 'present'
      ? 'the endpoint is a gRPC proxy with a namespace, which does not apply to a snapshot'
      : `cannot tell whether the endpoint is a gRPC proxy with a namespace: ${namespace.message}`;
  throw new OperationError('unfit-snapshot', 'a snapshot cannot be used through this endpoint: nothing was changed', {
    details: [
      cause`${reason}`,
      hint`give a member's own address with --only-endpoints=URL, and the keys with their full names`,
    ],
  });
}
