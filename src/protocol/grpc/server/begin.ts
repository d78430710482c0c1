import { gunzipSync } from 'node:zlib';
import { isError, messageOf } from '../../../base/index.ts';
import { GrpcError } from '../errors.ts';
import { Deframer } from '../framing.ts';
import { StatusCode } from '../status.ts';
import { parseTimeout } from '../timeout-header.ts';
import type { CallInput, ServerCall } from './call.ts';
import { deadlineExceeded, internal, unknown } from './outcomes.ts';
import type { Intake, Route } from './routes.ts';
import type { GrpcServerOptions } from './types.ts';

/** Decompresses one message. @throws GrpcError */
type Inflate = (bytes: Uint8Array) => Uint8Array;

/**
 * Returns the decompressor for a `grpc-encoding`. It is used only for messages with the compressed flag.
 * @throws GrpcError (Unimplemented) if the encoding is not supported
 */
function inflaterFor(encoding: string | undefined, maxBytes: number): Inflate {
  if (encoding === undefined || encoding === 'identity') return refuseCompressed;
  if (encoding === 'gzip') return (bytes) => gunzip(bytes, maxBytes);
  const details = `grpc: Decompressor is not installed for grpc-encoding ${JSON.stringify(encoding)}`;
  throw new GrpcError(StatusCode.Unimplemented, details);
}

const refuseCompressed: Inflate = () => {
  throw new GrpcError(StatusCode.Internal, 'grpc: compressed flag set with identity or empty encoding');
};

function gunzip(bytes: Uint8Array, maxBytes: number): Uint8Array {
  try {
    return gunzipSync(bytes, { maxOutputLength: Math.max(1, maxBytes) });
  } catch (error) {
    if (isError(error) && error.name === 'RangeError') {
      const details = `grpc: received message after decompression larger than max ${maxBytes}`;
      throw new GrpcError(StatusCode.ResourceExhausted, details);
    }
    const why = messageOf(error);
    throw new GrpcError(StatusCode.Internal, `grpc: failed to decompress the message: ${why}`);
  }
}

const DEFAULT_MAX_RECEIVE_BYTES = 4 * 1024 * 1024;

/**
 * Starts a call: sets its deadline and calls its handler.
 * @returns the receiver of the request data, or undefined if the call has already ended
 */
export function beginCall(call: ServerCall, route: Route, options: GrpcServerOptions): CallInput | undefined {
  const timeout = call.header('grpc-timeout');
  if (timeout !== undefined && !boundCall(call, timeout)) return undefined;
  const maxBytes = options.maxReceiveBytes ?? DEFAULT_MAX_RECEIVE_BYTES;
  try {
    const inflate = inflaterFor(call.header('grpc-encoding'), maxBytes);
    return readMessages(call, new Deframer(maxBytes, inflate), route.begin(call));
  } catch (error) {
    call.refuse(error);
    return undefined;
  }
}

/** Sets the call's deadline. Returns false if this ended the call. */
function boundCall(call: ServerCall, timeout: string): boolean {
  const timeoutMs = parseTimeout(timeout);
  if (timeoutMs === undefined) call.refuseWith(internal(`malformed grpc-timeout: ${JSON.stringify(timeout)}`), 400);
  else if (timeoutMs === 0) call.refuseWith(deadlineExceeded);
  else call.endAfter(timeoutMs, deadlineExceeded);
  return !call.isOver;
}

function readMessages(call: ServerCall, deframer: Deframer, intake: Intake): CallInput {
  const deliver = (bytes: Uint8Array): void => {
    call.noteReceived(bytes);
    call.noteAllocated(bytes.byteLength);
    intake.message(bytes);
  };
  return {
    data: (chunk) => {
      try {
        const before = deframer.heldBytes;
        deframer.push(chunk, deliver);
        if (deframer.heldBytes > before) call.noteAllocated(deframer.heldBytes - before);
      } catch (error) {
        call.refuse(error);
      }
    },
    heldBytes: () => deframer.heldBytes + intake.heldBytes(),
    end: () => {
      if (deframer.isBetweenMessages) intake.end();
      else call.refuseWith(unknown('unexpected EOF'));
    },
  };
}
