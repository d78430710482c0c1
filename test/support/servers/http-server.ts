/** An HTTP server on loopback that ends with its test. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';

export interface Seen {
  readonly method: string;
  readonly path: string;
  readonly body: string;
  /** Only the login, and the type of a body. */
  readonly headers: Record<string, string>;
}

export interface Reply {
  readonly status: number;
  readonly body: string;
  readonly headers?: Record<string, string>;
}

/** @param answer returns nothing if it has dealt with the response itself */
export async function serveHttp(
  answer: (request: Seen, response: ServerResponse) => Reply | undefined | Promise<Reply>,
) {
  const seen: Seen[] = [];
  const handle = async (message: IncomingMessage, response: ServerResponse): Promise<void> => {
    const body = await text(message);
    const { authorization, 'content-type': type = '' } = message.headers;
    const headers = { ...(authorization && { authorization }), ...(body && { 'content-type': type }) };
    const request = { method: message.method!, path: message.url!, body, headers };
    seen.push(request);
    const reply = await answer(request, response);
    if (reply) response.writeHead(reply.status, reply.headers).end(reply.body);
  };
  const server = createServer((message, response) => void handle(message, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, seen };
}
