import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Readable, Writable } from 'node:stream';
import { onRelease } from '../../../base/index.ts';
import type { PlainRequest } from '../../../protocol/grpc/server/index.ts';
import type { GatewayReply, GatewayRequest } from './gateway.ts';

/** Adapts an HTTP/1.1 request and its response to the gateway. */
export function fromHttp1(request: IncomingMessage, response: ServerResponse): [GatewayRequest, GatewayReply] {
  const gone = new AbortController();
  response.on('close', () => gone.abort());
  return [
    {
      method: request.method ?? '',
      path: request.url ?? '',
      headers: headersOf(request),
      body: kept(request),
      signal: gone.signal,
    },
    {
      head: (status, headers) => void response.writeHead(status, headers),
      write: (text) => writeWithRoom(response, text),
      end: (text) => void response.end(text),
    },
  ];
}

/** Uses the raw headers, because Node joins the values of repeated names. */
const headersOf = ({ rawHeaders }: IncomingMessage): [name: string, value: string][] =>
  rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [[name.toLowerCase(), rawHeaders[at + 1] ?? '']] : []));

/** Adapts an HTTP/2 request, which most TLS clients use. */
export function fromHttp2(request: PlainRequest): [GatewayRequest, GatewayReply] {
  const { headers, body, signal } = request;
  const { ':method': method, ':path': path } = headers;
  return [
    {
      method: String(method),
      path: String(path),
      headers: Object.entries(headers).map(([name, value]) => [name, String(value)]),
      body,
      signal,
    },
    {
      head: (status, fields) => request.respond(status, fields),
      write: (text) => request.write(text),
      end: (text) => request.end(text),
    },
  ];
}

/**
 * Reads the body without destroying the request at the end, because that would close the socket of the response. The part
 * that is not read is discarded. Otherwise the server would notice neither the next request nor the end of the connection.
 */
async function* kept(body: Readable): AsyncGenerator<Uint8Array> {
  using _body = onRelease(() => body.resume());
  yield* body.iterator({ destroyOnReturn: false });
}

/** Writes, and waits until the target can take more data or is closed. */
export async function writeWithRoom(target: Writable, data: string | Uint8Array): Promise<void> {
  if (target.write(data) || target.destroyed) return;
  const over = new AbortController();
  const options = { signal: over.signal };
  await Promise.race([once(target, 'drain', options), once(target, 'close', options)]).catch(() => undefined);
  over.abort();
}
