import { GrpcError } from '../protocol/grpc/index.ts';
import type { CallBounds } from './api.ts';
import type { Fail } from './callable.ts';
import type { StreamRetryPolicy } from './stream-retry-policy.ts';

/**
 * Reads the responses of a server-streaming RPC. If the connection is lost before the first response, sends the request
 * again, perhaps to another endpoint.
 * @throws ClientError
 */
export async function* readStream<Res>(
  open: () => Promise<AsyncIterable<Res>>,
  recovery: StreamRetryPolicy,
  bounds: CallBounds,
  fail: Fail,
): AsyncGenerator<Res, undefined, undefined> {
  try {
    for (;;) {
      const failure = yield* relay(await open());
      if (failure === undefined) return;
      await recovery.after(failure, bounds);
    }
  } catch (error) {
    throw await fail(error, bounds);
  }
}

/** Returns the error if the stream failed before the first response; throws any later error. */
async function* relay<Res>(stream: AsyncIterable<Res>): AsyncGenerator<Res, GrpcError | undefined, undefined> {
  let isEmpty = true;
  try {
    for await (const message of stream) {
      isEmpty = false;
      yield message;
    }
    return undefined;
  } catch (error) {
    if (isEmpty && error instanceof GrpcError) return error;
    throw error;
  }
}
