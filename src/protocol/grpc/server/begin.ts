import { Deframer } from '../framing.ts';
import type { CallInput, ServerCall } from './call.ts';
import { inflaterFor } from './compression.ts';
import { deadlineExceeded, internal, unknown } from './outcomes.ts';
import type { Intake, Route } from './routes.ts';
import { parseTimeout } from '../timeout-header.ts';
import type { GrpcServerOptions } from './types.ts';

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
