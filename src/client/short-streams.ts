/** The streams that end by themselves. Loaded when the first of them starts, because most commands have none. */
import { GrpcError } from '../protocol/grpc/index.ts';
import type { Init, RangeRequest, RangeStreamResponse } from '../protocol/wire/index.ts';
import type { CallBounds } from './api.ts';
import type { Callable, Fail } from './callable.ts';
import type { Caller } from './caller.ts';
import { etcd3Streams } from './etcd3-clients.ts';
import { keepAliveOnce } from './lease/lease-keepalive-once.ts';
import { StreamRetryPolicy } from './stream-retry-policy.ts';

export interface StreamParts {
  readonly caller: Caller;
  readonly callable: Callable;
  readonly fail: Fail;
}

export function rangeStream({ caller, fail }: StreamParts, request: Init<RangeRequest>, bounds: CallBounds) {
  const open = async (): Promise<AsyncIterable<RangeStreamResponse>> => {
    // The etcd3 package has no RangeStream method, so this calls the channel directly.
    const [node, { kv }] = await Promise.all([caller.ready(bounds), import('../protocol/wire/services/kv.ts')]);
    const call = caller.open(node, kv.rangeStream, bounds, {});
    void call.status.then(({ code, details }) => caller.failed(node, new GrpcError(code, details)));
    call.write(request).catch(() => undefined);
    call.end();
    return call;
  };
  return readStream(open, new StreamRetryPolicy(caller, 'read'), bounds, fail);
}

export function snapshot({ caller, callable, fail }: StreamParts, bounds: CallBounds) {
  return readStream(
    () => etcd3Streams.snapshot(callable.forStream(bounds)),
    new StreamRetryPolicy(caller, 'read'),
    bounds,
    (error) => fail(error, bounds, '/etcdserverpb.Maintenance/Snapshot'),
  );
}

export function renewOnce({ caller, callable, fail }: StreamParts, id: bigint, bounds: CallBounds) {
  const open = (limits: CallBounds) => etcd3Streams.keepAlive(callable.forStream(limits));
  const responded = caller.expectResponse(caller.currentNode, bounds.deadline?.remainingMs());
  return keepAliveOnce(id, { open, recovery: new StreamRetryPolicy(caller, 'read'), fail }, bounds).finally(responded);
}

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
