import { encodeFrame, framePrefix } from '../framing.ts';
import type { Stream } from '../http2/server.ts';
import { addMetadata } from '../metadata.ts';
import { StatusCode } from '../status.ts';
import { encodePercent } from '../percent-encoding.ts';
import type { MessageParts, Outcome } from './types.ts';

/** The response on one stream: headers, messages and trailers, or only trailers if there is no message. */
export class Reply {
  readonly #stream: Stream;
  #hasBegun = false;

  constructor(stream: Stream) {
    this.#stream = stream;
  }

  write(frame: Uint8Array): void {
    this.#begin();
    this.#stream.write(frame);
  }

  /** Sends a single message and the OK status. */
  answer(message: Uint8Array | MessageParts): void {
    if (message instanceof Uint8Array) {
      this.write(encodeFrame(message, Number.POSITIVE_INFINITY));
    } else {
      this.write(framePrefix(message.byteLength));
      this.#stream.writeParts(message.parts(), message.byteLength);
    }
    this.#stream.halfClose(OK_STATUS);
  }

  finish(outcome: Outcome, httpStatus: number): void {
    const status = statusHeaders(outcome);
    if (this.#hasBegun) return this.#stream.halfClose(status);
    this.#hasBegun = true;
    this.#stream.sendHeaders({ ...PLAIN_HEAD, ':status': String(httpStatus), ...status });
    this.#stream.halfClose();
  }

  #begin(): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    this.#stream.sendHeaders(PLAIN_HEAD);
  }
}

const PLAIN_HEAD = Object.freeze({ ':status': '200', 'content-type': 'application/grpc' });
const OK_STATUS = Object.freeze({ 'grpc-status': '0' });

function statusHeaders({ code, details, trailers }: Outcome): Record<string, string> {
  const headers: Record<string, string> = { 'grpc-status': String(code) };
  if (code !== StatusCode.OK && details !== '') headers['grpc-message'] = encodePercent(details);
  if (trailers !== undefined) addMetadata(headers, trailers);
  return headers;
}
