import { messageOf } from '../../../base/index.ts';
import type { ServerCall } from './call.ts';
import { internal } from './outcomes.ts';
import type { ServedMethod } from './types.ts';

/**
 * Decodes a request and returns it in an object. If it is malformed, ends the call with an error and returns undefined.
 */
export function decodeRequest<Req>(
  call: ServerCall,
  method: Pick<ServedMethod<Req, never>, 'decodeRequest'>,
  bytes: Uint8Array,
): { readonly value: Req } | undefined {
  try {
    return { value: method.decodeRequest(bytes) };
  } catch (error) {
    call.refuseWith(internal(`grpc: error unmarshalling request: ${messageOf(error)}`));
    return undefined;
  }
}

/** Encodes a response. If that fails, ends the call with an error and returns undefined. */
export function encodeResponse<Res>(
  call: ServerCall,
  method: Pick<ServedMethod<never, Res>, 'encodeResponse'>,
  response: Res,
): Uint8Array | undefined {
  try {
    return method.encodeResponse(response);
  } catch (error) {
    call.refuseWith(internal(`grpc: error while marshaling: ${messageOf(error)}`));
    return undefined;
  }
}
