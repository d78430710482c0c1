import type { Deadline } from '../../base/index.ts';
import { GrpcError, OwnFailureCode, TransportFailure } from './errors.ts';
import { Http2ErrorCode } from './http2/index.ts';
import { goCodeName, http2CodeName, StatusCode, statusOfReset } from './status.ts';

/** Errors for calls that fail on the client's side, with the messages of Go's client. */

export function deadlineExceeded(cause: Error | undefined, unprocessed: boolean): GrpcError {
  return new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded', { cause, unprocessed });
}

export function canceled(reason: unknown, unprocessed: boolean): GrpcError {
  return new GrpcError(StatusCode.Canceled, 'context canceled', { cause: reason, unprocessed });
}

export function closedChannel(unprocessed: boolean): GrpcError {
  return new GrpcError(StatusCode.Canceled, 'the channel is closed', { unprocessed });
}

/** @param text the message of Go's client for an established connection that was lost */
export function lostConnection(failure: TransportFailure, unprocessed: boolean, text?: string): GrpcError {
  const { phase, peer, message } = failure;
  const ours = phase === 'http2' ? `connection to ${peer} failed: ${message}` : `cannot connect to ${peer}: ${message}`;
  return new GrpcError(StatusCode.Unavailable, text ?? ours, { cause: failure, unprocessed });
}

/** The connection takes no more streams, and the server has not processed this stream. */
export function drainedStream(peer: string): GrpcError {
  const cause = new TransportFailure('stream', OwnFailureCode.GoAway, peer, 'the connection was being closed');
  const details = 'the stream is rejected because server is draining the connection';
  return new GrpcError(StatusCode.Unavailable, details, { cause, unprocessed: true });
}

/** The peer sent RST_STREAM. */
export function closedStream(code: number, peer: string, deadline: Deadline | undefined): GrpcError {
  // The server enforces the deadline too, so its reset can arrive before the local timer fires.
  if (code === Http2ErrorCode.Cancel && deadline?.hasPassed === true) return deadlineExceeded(undefined, false);
  const name = http2CodeName(code);
  return new GrpcError(statusOfReset(code), `stream terminated by RST_STREAM with error code: ${goCodeName(code)}`, {
    cause: new TransportFailure('stream', name, peer, `the peer reset the stream with ${name}`),
    unprocessed: code === Http2ErrorCode.RefusedStream,
  });
}

/** The error for a call that should have exactly one response, but got none or several. */
export function wrongMessageCount(count: number): GrpcError {
  const details =
    count === 0
      ? 'cardinality violation: received no response message from non-server-streaming RPC'
      : 'cardinality violation: expected <EOF> for non server-streaming RPCs, but received another message';
  return new GrpcError(StatusCode.Internal, details);
}
