import type { GrpcError } from '../protocol/grpc/index.ts';
import type { CallBounds } from './api.ts';

/** A bidirectional stream of requests and responses. */
export interface DuplexStream<Request, Response> extends AsyncIterable<Response> {
  write(request: Request): Promise<void>;
  cancel(): void;
}

/** The functions that a watch or lease renewal needs to open one stream after another. */
export interface StreamSource<Stream> {
  /**
   * Opens a stream on a connected endpoint. @throws GrpcError if the deadline passes or the signal fires before an
   * endpoint is connected
   */
  open(bounds: CallBounds): Promise<Stream>;
  /**
   * Starts a timer that checks the connection of a stream if a response is overdue. See Caller.expectResponse.
   */
  expectResponse?(withinMs: number | undefined, stream: Stream): () => void;
  /** Reports that a stream has brought no response, so that the next stream takes another way. */
  unanswered?(stream: Stream): void;
  /** See StreamRetryPolicy. */
  readonly recovery: {
    readonly isClosed?: boolean;
    progressed(): void;
    after(error: GrpcError | undefined, bounds: CallBounds): Promise<void>;
  };
  fail(error: unknown, bounds: CallBounds): Promise<unknown>;
}
