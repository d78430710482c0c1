/** Sends one request to one URL. Only a watch uses a connection more than once. */
import { type IncomingHttpHeaders, type IncomingMessage, request as httpRequest } from 'node:http';
import type { Socket } from 'node:net';
import { childController, rawTextBytes, readLimited, Timer, utf8Decode } from '../../base/index.ts';
import { formatAddress } from '../../protocol/grpc/index.ts';
import type { Credentials, Reach } from '../config.ts';
import type { Endpoint } from '../endpoints/endpoints.ts';
import { handshake, tlsOptionsOf, withSocket } from '../inspect/socket.ts';
import { within } from '../pause.ts';
import { EndpointFailure, type Progress } from './errors.ts';
import { failureOf } from './failures.ts';
import type { V2Request } from './request.ts';

export interface Answer {
  readonly endpoint: string;
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export interface ExchangeOptions {
  readonly reach: Reach;
  readonly user: Credentials | undefined;
  /** The time until the headers of the answer, and the time until its end. Either may be Infinity. */
  readonly headerTimeoutMs: number;
  readonly totalTimeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

export const DEADLINE_EXCEEDED = 'context deadline exceeded';

/** A little less than the longest string of V8. */
const ANSWER_LIMIT = { name: 'the response', maxBytes: 500 * 1024 * 1024 };

/** Lets a watch notice that its server's host has gone. */
const KEEP_ALIVE_MS = 30_000;

/** @throws EndpointFailure; ClientError if a TLS file is unusable */
export async function exchange(endpoint: Endpoint, request: V2Request, options: ExchangeOptions): Promise<Answer> {
  const kept = request.watchSockets?.get(endpoint.text);
  if (!kept?.writable) return exchangeOnNewSocket(endpoint, request, options);
  const { signal, user } = options;
  try {
    return await within(answerOn(kept, endpoint, request, user), { ...(signal && { signal }) });
  } catch (error) {
    kept.destroy();
    if (signal?.aborted) throw error;
    // The server or a proxy may have closed the connection between two requests.
    return exchangeOnNewSocket(endpoint, request, options);
  }
}

async function exchangeOnNewSocket(endpoint: Endpoint, request: V2Request, options: ExchangeOptions): Promise<Answer> {
  // Unlike gRPC, Go's HTTP client does not send plain requests through HTTPS_PROXY.
  const reach = endpoint.secure ? options.reach : { ...options.reach, variables: undefined };
  const tls = endpoint.secure ? await tlsOptionsOf(endpoint, reach) : undefined;
  // The start of kubectl does not count against the timeouts.
  await reach.tunnel?.prepare([endpoint.address]);
  using controller = childController(options.signal);
  const failAfter = (ms: number, text: string) => new Timer(ms, () => controller.abort(text));
  using headerTimer = failAfter(options.headerTimeoutMs, `client: endpoint ${endpoint.text} exceeded header timeout`);
  using totalTimer = failAfter(options.totalTimeoutMs, DEADLINE_EXCEEDED);
  let progress: Progress = 'unconnected';
  const { watchSockets } = request;
  const use = async (plain: Socket): Promise<Answer> => {
    progress = 'connected';
    if (watchSockets) plain.setKeepAlive(true, KEEP_ALIVE_MS);
    const socket = tls === undefined ? plain : await handshake(plain, endpoint, tls, ['http/1.1']);
    progress = 'sent';
    if (watchSockets) for (const timer of [headerTimer, totalTimer]) timer.cancel();
    watchSockets?.set(endpoint.text, socket);
    return answerOn(socket, endpoint, request, options.user, () => headerTimer.cancel());
  };
  try {
    return await withSocket(endpoint, reach, controller.signal, use, watchSockets !== undefined);
  } catch (error) {
    if (!controller.signal.aborted) throw failureOf(error, endpoint, progress, reach);
    const hint =
      'check that the member is running and has a quorum, or raise --timeout=DURATION and --total-timeout=DURATION';
    const explanation = { endpoint: endpoint.text, cause: 'no answer in time', hint };
    throw new EndpointFailure(progress, String(controller.signal.reason), [explanation]);
  }
}

async function answerOn(
  socket: Socket,
  { address, text: endpoint }: Endpoint,
  { method, path, body, watchSockets }: V2Request,
  user: Credentials | undefined,
  onHeaders?: () => void,
): Promise<Answer> {
  // As in Go, `-u "$NAME:$PASSWORD"` with empty variables means the guest.
  const login = user?.name && rawTextBytes(`${user.name}:${user.password}`).toBase64();
  const headers = {
    host: address.kind === 'tcp' ? formatAddress(address) : 'localhost',
    ...(watchSockets && { connection: 'keep-alive' }),
    ...(login && { authorization: `Basic ${login}` }),
    ...(body && { 'content-type': body.type, 'content-length': Buffer.byteLength(body.text) }),
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    httpRequest({ method, path, headers, createConnection: () => socket })
      .on('response', resolve)
      .on('upgrade', () => reject(new Error('unexpected status code 101')))
      .on('socket', () => socket.resume())
      .on('error', reject)
      .end(body?.text);
  });
  onHeaders?.();
  const text = utf8Decode(await readLimited(response, ANSWER_LIMIT));
  return { endpoint, status: response.statusCode ?? 0, headers: response.headers, text };
}
