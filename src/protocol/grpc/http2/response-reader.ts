import { http2Error, Http2ErrorCode } from './errors.ts';
import type { ReceivedHeaders } from './hpack-decoder.ts';
import type { StreamListener } from './stream.ts';

/** Callbacks for the response to a request, in the order in which they are called; `close` is the last. */
export interface ResponseListener extends Pick<StreamListener, 'data' | 'end' | 'drain' | 'close'> {
  /** @param isEnd true if END_STREAM is set, so that these headers are also the trailers */
  response(headers: ReceivedHeaders, isEnd: boolean): void;
  trailers(headers: ReceivedHeaders): void;
}

/** Distinguishes the headers of a response from its trailers. */
export function readResponse(listener: ResponseListener, closed: () => void): StreamListener {
  let hasResponse = false;
  return {
    headers: (headers, isEnd) => {
      if (!hasResponse) {
        const status = headers[':status'] ?? 0;
        if (status >= 100 && status < 200 && !isEnd) return; // informational (1xx) responses precede the final response
        hasResponse = true;
        listener.response(headers, isEnd);
      } else if (isEnd) {
        listener.trailers(headers);
      } else {
        throw http2Error(Http2ErrorCode.ProtocolError, 'trailers do not end their stream');
      }
    },
    data: (chunk) => listener.data(chunk),
    end: () => listener.end(),
    drain: () => listener.drain(),
    close: () => {
      closed();
      listener.close();
    },
  };
}
