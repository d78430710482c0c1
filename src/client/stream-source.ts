import type { GrpcError } from '../protocol/grpc/index.ts';
import type { CallBounds } from './api.ts';

/** A bidirectional stream of requests and responses. */
export interface DuplexStream<Request, Response> extends AsyncIterable<Response> {
  write(request: Request): Promise<void>;
  cancel(): void;
}

/** The functions that a watch or lease renewal needs to open one stream after another. */
export interface StreamSource<Stream> {
  /** Opens a stream on a connected endpoint. @throws GrpcError when the bounds end before one is connected */
  open(bounds: CallBounds): Promise<Stream>;
  /** See Caller.expectResponse; for the stream that was opened last. */
  expectResponse?(withinMs?: number): () => void;
  /** Reports that this stream did not respond in time, so that the next one goes elsewhere. */
  unanswered?(): void;
  /** See StreamRetryPolicy. */
  readonly recovery: {
    readonly isClosed?: boolean;
    progressed(): void;
    after(error: GrpcError | undefined, bounds: CallBounds): Promise<void>;
  };
  fail(error: unknown, bounds: CallBounds): Promise<unknown>;
}
