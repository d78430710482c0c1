import { quoteJson } from '../../../base/go/json.ts';
import { messageOf, TextError } from '../../../base/index.ts';
import { type Call, type CallOptions, type Channel, GrpcError, StatusCode } from '../../../protocol/grpc/index.ts';
import { messageFromJson } from '../../../protocol/wire/from-json.ts';
import { messageToJson } from '../../../protocol/wire/json.ts';
import { annotationsOf, type HeaderList } from './annotations.ts';
import { GATEWAY_ROUTES, type GatewayRoute } from './routes.ts';
import { jsonValues } from './values.ts';

/** An HTTP request, independent of the HTTP version. */
export interface GatewayRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: HeaderList;
  readonly body: AsyncIterable<Uint8Array>;
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal;
}

export interface GatewayReply {
  head(status: number, headers: Readonly<Record<string, string>>): void;
  /** Resolves when more data can be written. */
  write(text: string): Promise<void>;
  end(text?: string): void;
}

const JSON_TYPE = { 'content-type': 'application/json' };
const ANSWERED = { ...JSON_TYPE, 'grpc-metadata-content-type': 'application/grpc' };

/** The HTTP status for each gRPC status code, as in grpc-gateway. */
const HTTP_STATUS: Readonly<Record<number, number>> = {
  [StatusCode.Canceled]: 499,
  [StatusCode.InvalidArgument]: 400,
  [StatusCode.DeadlineExceeded]: 504,
  [StatusCode.NotFound]: 404,
  [StatusCode.AlreadyExists]: 409,
  [StatusCode.PermissionDenied]: 403,
  [StatusCode.ResourceExhausted]: 429,
  [StatusCode.FailedPrecondition]: 400,
  [StatusCode.Aborted]: 409,
  [StatusCode.OutOfRange]: 400,
  [StatusCode.Unimplemented]: 501,
  [StatusCode.Unavailable]: 503,
  [StatusCode.Unauthenticated]: 401,
};

export const isGatewayPath = (path: string): boolean => path.startsWith('/v3/');

/**
 * etcd's JSON gateway. It calls the gRPC services over an in-process connection, so its requests get the same checks as
 * those of any gRPC client. The services do not see the HTTP client's certificate.
 */
export class Gateway {
  readonly #channel: Channel;

  /** @param channel a channel to the services */
  constructor(channel: Channel) {
    this.#channel = channel;
  }

  /** Answers a request. Never throws. */
  async handle(request: GatewayRequest, reply: GatewayReply): Promise<void> {
    const route = GATEWAY_ROUTES.get(request.path.replace(/\?.*$/, ''));
    if (route === undefined) return refuse(reply, 404, StatusCode.NotFound, 'Not Found');
    if (request.method !== 'POST') return refuse(reply, 501, StatusCode.Unimplemented, 'Method Not Allowed');
    try {
      if (route.method.responseStream) await this.#stream(route, request, reply);
      else await this.#unary(route, request, reply);
    } catch (error) {
      const { code, text } = reasonOf(error);
      refuse(reply, HTTP_STATUS[code] ?? 500, code, text, isLine(route, error));
    }
  }

  close(): void {
    this.#channel.close();
  }

  async #unary(route: GatewayRoute, request: GatewayRequest, reply: GatewayReply): Promise<void> {
    const options = optionsOf(request);
    let message: object = {};
    for await (const value of jsonValues(request.body)) {
      message = messageFromJson(route.request, value);
      break;
    }
    const response = await this.#channel.unary(route.method, message, options);
    const text = messageToJson(route.response, response);
    reply.head(200, { ...ANSWERED, 'content-length': String(Buffer.byteLength(text)) });
    reply.end(text);
  }

  /** Writes each response as one line. An error after the first response is also written as a line. */
  async #stream(route: GatewayRoute, request: GatewayRequest, reply: GatewayReply): Promise<void> {
    const call = this.#channel.open(route.method, optionsOf(request));
    // The end of the responses does not wait for the end of the requests, which a WebSocket never sends.
    let sendFailure: unknown;
    sendAll(call, route, request).catch((error: unknown) => {
      sendFailure = error;
      if (error instanceof TextError) call.cancel();
    });
    let hasBegun = false;
    try {
      for await (const response of call) {
        if (!hasBegun) reply.head(200, ANSWERED);
        hasBegun = true;
        await reply.write(`{"result":${messageToJson(route.response, response)}}\n`);
      }
      if (sendFailure !== undefined) throw sendFailure;
    } catch (error) {
      const cause = sendFailure ?? error;
      if (!hasBegun) throw cause;
      const { code, text } = reasonOf(cause);
      await reply.write(`{"error":${errorJson(code, text)}}\n`);
    }
    if (!hasBegun) reply.head(200, ANSWERED);
    reply.end();
  }
}

async function sendAll(call: Call<object, object>, route: GatewayRoute, { body }: GatewayRequest): Promise<void> {
  const send = async (value: string): Promise<void> => call.write(messageFromJson(route.request, value));
  let count = 0;
  try {
    for await (const value of jsonValues(body)) {
      await send(value);
      count += 1;
      if (!route.method.requestStream) break;
    }
    // For a method with a single request, an empty body means an empty request.
    if (count === 0 && !route.method.requestStream) await call.write({});
    // Tell the service that no more requests follow (half-close), except for a watch. A watch must continue after the
    // request body has ended, because an HTTP client cannot keep the body open.
    if (!route.method.path.endsWith('/Watch')) call.end();
  } catch (error) {
    if (!(error instanceof TextError) || count === 0) throw error;
    // The requests that came before the invalid JSON have already been forwarded, so let the service answer them.
    call.end();
  }
}

const optionsOf = ({ headers, signal }: GatewayRequest): CallOptions => ({ ...annotationsOf(headers), signal });

function reasonOf(error: unknown): { readonly code: number; readonly text: string } {
  if (error instanceof GrpcError) return { code: error.code, text: error.details };
  if (error instanceof TextError) return { code: StatusCode.InvalidArgument, text: error.message };
  return { code: StatusCode.Unknown, text: messageOf(error) };
}

const errorJson = (code: number, text: string): string => `{"code":${code},"message":${quoteJson(text)}}`;

/**
 * Whether to format an error like a line of a response stream, `{"error":…}`. That is the case if the method streams
 * its responses and the error comes from the gRPC service.
 */
const isLine = ({ method }: GatewayRoute, error: unknown): boolean =>
  method.responseStream && error instanceof GrpcError;

function refuse(reply: GatewayReply, status: number, code: number, text: string, asLine = false): void {
  const error = errorJson(code, text);
  const body = asLine ? `{"error":${error}}\n` : error;
  reply.head(status, { ...JSON_TYPE, 'content-length': String(Buffer.byteLength(body)) });
  reply.end(body);
}
