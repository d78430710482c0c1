import { GrpcError, StatusCode } from '../../protocol/grpc/index.ts';
import type { LeaseKeepAliveResponse } from '../../protocol/wire/index.ts';
import type { CallBounds } from '../api.ts';
import type { KeepAliveSource } from './lease-renewal.ts';

/** Renews a lease once, on its own stream. @throws ClientError, also when the lease does not exist */
export async function keepAliveOnce(
  id: bigint,
  source: KeepAliveSource,
  bounds: CallBounds,
): Promise<LeaseKeepAliveResponse> {
  try {
    for (;;) {
      const outcome = await oneAnswer(id, source, bounds);
      if (!(outcome instanceof GrpcError)) return outcome;
      await source.recovery.after(outcome, bounds);
    }
  } catch (error) {
    throw await source.fail(error, bounds);
  }
}

async function oneAnswer(
  id: bigint,
  source: KeepAliveSource,
  bounds: CallBounds,
): Promise<LeaseKeepAliveResponse | GrpcError> {
  const stream = await source.open(bounds);
  stream.write({ ID: id }).catch(() => undefined);
  try {
    for await (const answer of stream) {
      // For a missing lease, the server returns TTL 0 instead of an error. Create the same error as etcd's Go client
      // does.
      if (answer.TTL <= 0n) return new GrpcError(StatusCode.NotFound, 'etcdserver: requested lease not found');
      return answer;
    }
  } catch (error) {
    if (error instanceof GrpcError) return error;
    throw error;
  }
  return new GrpcError(StatusCode.Unavailable, 'the server ended the stream without an answer');
}
