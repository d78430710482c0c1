import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { formatAddress } from '../../protocol/grpc/index.ts';
import type { Reach } from '../config.ts';
import type { Endpoint } from '../endpoints/endpoints.ts';
import { handshake, tlsOptionsOf, withSocket } from './socket.ts';

export interface HttpRequest {
  readonly path: string;
  /** The timeout for the whole request. */
  readonly timeoutMs: number;
  /** The maximum size of the response body. A larger body makes the request fail. */
  readonly maxBytes: number;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

/**
 * Sends one HTTP/1.1 GET request to a member, using the same proxy, tunnel and certificates as the gRPC client.
 * @throws Error if there is no complete answer in time
 */
export async function httpGet(endpoint: Endpoint, reach: Reach, request: HttpRequest): Promise<HttpAnswer> {
  const tls = endpoint.secure ? await tlsOptionsOf(endpoint, reach) : undefined;
  const { address } = endpoint;
  const host = address.kind === 'tcp' ? formatAddress(address) : 'localhost';
  const { get } = await import('node:http');
  const send = (socket: Socket): Promise<HttpAnswer> =>
    new Promise((resolve, reject) => {
      get({ path: request.path, headers: { host }, createConnection: () => socket })
        .on('response', (response) => resolve(readAnswer(response, request.maxBytes)))
        // Node reports the status 101 only with this event, and neither as a response nor as an error.
        .on('upgrade', ({ statusCode = 0, headers }) => resolve({ status: statusCode, headers, text: '' }))
        .on('socket', () => socket.resume())
        .on('error', reject);
    });
  return withSocket(endpoint, reach, request.timeoutMs, async (socket) =>
    send(tls === undefined ? socket : await handshake(socket, endpoint, tls, ['http/1.1'])),
  );
}

async function readAnswer(response: IncomingMessage, maxBytes: number): Promise<HttpAnswer> {
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += String(chunk);
    if (text.length > maxBytes) throw new Error(`the response is larger than ${maxBytes} bytes`);
  }
  return { status: response.statusCode ?? 0, headers: response.headers, text };
}
