import type { ServerCall } from './call.ts';
import { decodeRequest, encodeResponse } from './codec.ts';
import { unknown } from './outcomes.ts';
import { ResponseStream } from './responses.ts';
import type { Intake, Route } from './routes.ts';
import type { ServedMethod, ServerStreamHandler, UnaryHandler } from './types.ts';

export function unaryRoute<Req, Res>(method: ServedMethod<Req, Res>, handle: UnaryHandler<Req, Res>): Route {
  const run = async (call: ServerCall, bytes: Uint8Array): Promise<void> => {
    const request = decodeRequest(call, method, bytes);
    if (request === undefined) return;
    try {
      const message = await handle(request.value, call);
      const response = method.encodeInParts?.(message) ?? encodeResponse(call, method, message);
      if (response !== undefined) call.answer(response);
    } catch (error) {
      call.end(error);
    }
  };
  return { path: method.path, span: 'finite', begin: (call) => takeOne(call, run) };
}

export function streamRoute<Req, Res>(
  method: ServedMethod<Req, Res>,
  handle: ServerStreamHandler<Req, Res>,
  isEndless: boolean,
): Route {
  const run = async (call: ServerCall, bytes: Uint8Array): Promise<void> => {
    const request = decodeRequest(call, method, bytes);
    if (request === undefined) return;
    try {
      await handle(request.value, new ResponseStream(call, method), call);
      call.end();
    } catch (error) {
      call.end(error);
    }
  };
  return { path: method.path, span: isEndless ? 'subscription' : 'finite', begin: (call) => takeOne(call, run) };
}

/** Runs the handler on the first message, without waiting for the half-close. Further messages are ignored. */
function takeOne(call: ServerCall, run: (call: ServerCall, bytes: Uint8Array) => Promise<void>): Intake {
  let isTaken = false;
  let requestBytes = 0;
  return {
    heldBytes: () => (call.isOver ? 0 : requestBytes),
    message: (bytes) => {
      if (isTaken) return;
      isTaken = true;
      requestBytes = bytes.byteLength;
      void run(call, bytes);
    },
    end: () => {
      if (!isTaken) call.refuseWith(unknown('EOF'));
    },
  };
}
