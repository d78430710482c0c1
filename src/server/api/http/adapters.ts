import http, { type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import type { PlainRequest } from '../../../protocol/grpc/server/index.ts';
import { fromHttp1, fromHttp2 } from '../gateway/adapters.ts';
import { type Gateway, isGatewayPath } from '../gateway/index.ts';
import { clientOf } from '../listen/tls.ts';
import { isWebSocketRequest, serveWebSocket } from '../websocket/index.ts';
import { type AccessRules, admit, type RequestInfo } from './access.ts';
import type { HttpRouter } from './router.ts';
import { destinationOf, toOriginForm } from './target.ts';

/** Headers that request a protocol upgrade. */
const UPGRADE_HEADER = /^(?:upgrade|connection|http2-settings)$/i;

/**
 * Answers an upgrade request as a normal request, which RFC 9110, section 7.8 allows. Node.js versions without
 * `shouldUpgradeCallback` pass every upgrade request to the `upgrade` listeners. This function therefore pushes the
 * request back onto the socket without its upgrade headers, to be parsed again.
 */
function answerWithoutUpgrade(server: Server, request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const { method, url, httpVersion, rawHeaders, headers } = request;
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  // Take the Host header from `headers` instead of `rawHeaders`, because `toOriginForm` may have replaced it in
  // `headers`.
  if (headers.host !== undefined) lines.push(`Host: ${headers.host}`);
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at] ?? '';
    if (!UPGRADE_HEADER.test(name) && name.toLowerCase() !== 'host') lines.push(`${name}: ${rawHeaders[at + 1] ?? ''}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]));
  server.emit('connection', socket);
}

/** The handlers for HTTP requests that are not gRPC. */
export interface HttpHandlers {
  readonly route: HttpRouter;
  /** If absent, /v3/ is not served. */
  readonly gateway?: Gateway | undefined;
  readonly access: AccessRules;
}

const HEADERS_TIMEOUT_MS = 300_000;

/** Maps the older gateway prefix /v3beta/ to /v3/. */
const normalizeLegacyPath = (target: string): string => target.replace(/^\/v3beta\//, '/v3/');

/** Creates an HTTP/1.1 server that does not listen. Pass it connections with `emit('connection')`. */
export function http1Server({ route, gateway, access }: HttpHandlers): Server {
  /**
   * Returns the function that serves the request as a WebSocket, or undefined if the request needs an ordinary HTTP
   * response.
   */
  function webSocketFor(request: IncomingMessage): ((socket: Socket, head: Buffer) => void) | undefined {
    toOriginForm(request);
    const path = normalizeLegacyPath(request.url ?? '');
    if (gateway === undefined || !isGatewayPath(path) || !isWebSocketRequest(request)) return undefined;
    const { headers: added, answer } = admit(infoOf(request, path), access);
    return answer ? undefined : (socket, head) => serveWebSocket(gateway, request, socket, { path, added, head });
  }
  const options = {
    // As in etcd, idle connections are never closed, and a request body has no time limit.
    keepAliveTimeout: 0,
    requestTimeout: 0,
    headersTimeout: HEADERS_TIMEOUT_MS,
    maxHeaderSize: 1024 * 1024,
    // Decline every upgrade other than WebSocket here. Doing so in the `upgrade` listener would be too late on Bun,
    // which has consumed the request body by then.
    shouldUpgradeCallback: (request: IncomingMessage) => webSocketFor(request) !== undefined,
  };
  /** The latest response of each connection, until it has been sent. */
  const unfinished = new WeakMap<Duplex, ServerResponse>();
  const server = http.createServer(options, (request, response) => {
    const { socket } = request;
    unfinished.set(socket, response);
    response.once('close', () => unfinished.get(socket) === response && unfinished.delete(socket));
    toOriginForm(request);
    const method = request.method ?? '';
    const asked = normalizeLegacyPath(request.url ?? '');
    const { target, redirect } = destinationOf(method, asked, gateway !== undefined);
    const { headers, answer = redirect } = admit(infoOf(request, target), access);
    for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
    if (answer === undefined && gateway !== undefined && isGatewayPath(target)) {
      const [adapted, reply] = fromHttp1(request, response);
      void gateway.handle({ ...adapted, path: target }, reply);
      return;
    }
    request.resume(); // Only gateway requests have a body that is read.
    void Promise.resolve(answer ?? route(method, target)).then(({ status, headers: fields, body }) => {
      // Send head and body together: some clients close the connection after they have read the head.
      const { socket } = response;
      socket?.cork();
      response.writeHead(status, { ...fields, 'content-length': Buffer.byteLength(body) });
      response.end(body);
      socket?.uncork();
    });
  });
  server.on('upgrade', (request, socket, head) => {
    const serve = webSocketFor(request);
    const answer = (): void => {
      if (serve !== undefined && socket instanceof Socket) serve(socket, head);
      else answerWithoutUpgrade(server, request, socket, head);
    };
    // A client can send this request before Node has released the socket from the previous response. An answer that
    // begins before then would never be sent.
    const previous = unfinished.get(socket);
    if (previous === undefined) return answer();
    socket.on('error', () => socket.destroy());
    previous.once('close', () => socket.destroyed || answer());
  });
  return server;
}

const infoOf = ({ method = '', headers, socket }: IncomingMessage, target: string): RequestInfo => {
  const isSecure = socket instanceof TLSSocket;
  return {
    method,
    host: headers.host ?? '',
    origin: headers.origin ?? '',
    isSecure,
    gatewayName: isSecure && isGatewayPath(target) ? clientOf(socket)?.commonName : undefined,
  };
};

/**
 * Answers an HTTP/2 request that is not gRPC. Most TLS clients use HTTP/2. Returns false if it does not handle the
 * request.
 */
export function answerPlain(handlers: HttpHandlers, request: PlainRequest): boolean {
  const { headers, peer } = request;
  if (peer.isGrpcOnly === true) return false;
  const method = String(headers[':method']);
  const asked = normalizeLegacyPath(String(headers[':path']));
  const { target, redirect } = destinationOf(method, asked, handlers.gateway !== undefined);
  const isGateway = handlers.gateway !== undefined && isGatewayPath(target);
  if (!isGateway && !redirect && method !== 'GET' && method !== 'HEAD' && method !== 'OPTIONS') return false;
  const info = {
    method,
    host: textOf(headers[':authority'] ?? headers['host']),
    origin: textOf(headers['origin']),
    isSecure: peer.isSecure === true,
    gatewayName: isGateway ? peer.commonName : undefined,
  };
  const { headers: added, answer = redirect } = admit(info, handlers.access);
  if (isGateway && answer === undefined) {
    const [adapted, reply] = fromHttp2(request);
    const head: typeof reply.head = (status, fields) => reply.head(status, { ...added, ...fields });
    void handlers.gateway?.handle({ ...adapted, path: target }, { ...reply, head });
    return true;
  }
  void Promise.resolve(answer ?? handlers.route(method, target)).then(({ status, headers: fields, body }) => {
    request.respond(status, { ...added, ...fields });
    request.end(body);
  });
  return true;
}

const textOf = (value: string | number | undefined): string => String(value ?? '');
