import { Agent as HttpAgent, type ClientRequest, type IncomingMessage, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { codeOf, isError, messageOf } from '../../base/index.ts';
import { PeerError } from './errors.ts';
import { type PeerTls, TlsAgent } from './tls-agent.ts';

/** Go's error texts for TLS alerts. An alert is listed only if Go's text differs from the alert's name. */
const WORDS: Readonly<Record<string, string>> = {
  CERTIFICATE_EXPIRED: 'expired certificate',
  CERTIFICATE_REVOKED: 'revoked certificate',
  CERTIFICATE_UNKNOWN: 'unknown certificate',
  PROTOCOL_VERSION: 'protocol version not supported',
  UNKNOWN_CA: 'unknown certificate authority',
};

/** Describes why connecting to another member failed. TLS alerts from the peer have the same text as in etcd's logs. */
export function dialFailure(error: unknown): string {
  const code = codeOf(error) ?? '';
  const [, alert] = /^ERR_SSL_(?:SSLV3|TLSV1|TLSV13)_ALERT_(\w+)$/.exec(code) ?? [];
  if (alert === undefined) return messageOf(error);
  return `remote error: tls: ${WORDS[alert] ?? alert.toLowerCase().replaceAll('_', ' ')}`;
}

export interface DialOptions {
  /**
   * Returns the TLS settings. Called for each connection, because the certificate files can be replaced while a member
   * runs.
   */
  readonly tls: () => PeerTls | undefined;
  /** A connection without any traffic for this long is closed. */
  readonly idleTimeoutMs: number;
  /** The local address of outgoing connections. Default: chosen by the operating system. */
  readonly localAddress?: string | undefined;
}

export interface Outgoing {
  readonly method: 'GET' | 'POST';
  /** The peer URL, without a path. */
  readonly url: string;
  readonly path: string;
  readonly headers: Record<string, string>;
  /** Replaces the dialer's idle timeout, for a request whose response can take long. */
  readonly idleTimeoutMs?: number;
}

/** Makes requests to the peer URLs of other members. */
export class Dialer {
  readonly #options: DialOptions;
  readonly #http: HttpAgent;
  readonly #https: TlsAgent;
  #isClosed = false;

  constructor(options: DialOptions) {
    this.#options = options;
    // Each stream occupies a connection. POST requests reuse idle connections.
    const { localAddress } = options;
    const common = { keepAlive: true, maxFreeSockets: 4, ...(localAddress !== undefined && { localAddress }) };
    this.#http = new HttpAgent(common);
    this.#https = new TlsAgent(common, options.tls, options.idleTimeoutMs);
  }

  /** Starts a request. The caller must end it and listen for its errors. */
  open(outgoing: Outgoing): ClientRequest {
    const request = this.#request(outgoing);
    // Node reports the status 101 only with this event, and neither as a response nor as an error.
    return request.on('upgrade', (_, socket) => {
      socket.destroy();
      request.emit('error', new Error('the server switches to another protocol'));
    });
  }

  #request({ method, url, path, headers, idleTimeoutMs }: Outgoing): ClientRequest {
    if (this.#isClosed) throw new PeerError('unreachable', 'the transport is closed');
    const timeout = idleTimeoutMs ?? this.#options.idleTimeoutMs;
    // etcd's unix URLs contain `host:port` or a path; either is the file name of the socket.
    const unix = /^(unixs?):(?:\/\/)?(.*)$/.exec(url);
    if (unix !== null) {
      const isSecure = unix[1] === 'unixs';
      const common = { method, path, headers: { ...headers, Host: 'localhost' }, socketPath: unix[2] ?? '' };
      return isSecure ? httpsRequest({ ...common, timeout, agent: this.#https }) : httpRequest({ ...common, timeout });
    }
    const target = new URL(path, url);
    return target.protocol === 'https:'
      ? httpsRequest(target, { method, headers, timeout, agent: this.#https })
      : httpRequest(target, { method, headers, timeout, agent: this.#http });
  }

  /**
   * Sends a request with a small body and reads the whole response.
   * @throws PeerError `unreachable` or `malformed`
   */
  async exchange(outgoing: Outgoing, body?: Uint8Array, limitBytes = 1 << 20): Promise<Answer> {
    // etcd sends some GET requests with a body. Node needs an explicit Content-Length to send such a body correctly.
    const length = body === undefined ? {} : { 'Content-Length': String(body.length) };
    const complete = { ...outgoing, headers: { ...outgoing.headers, ...length } };
    const response = await this.send(complete, async (request) => void request.end(body));
    return { status: response.statusCode ?? 0, text: await readAll(response, limitBytes) };
  }

  /** Sends a request and resolves when the response headers arrive. @throws PeerError `unreachable` */
  async send(outgoing: Outgoing, write: (request: ClientRequest) => Promise<void>): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const fail = (error: unknown): void =>
        reject(
          new PeerError('unreachable', `${outgoing.url}${outgoing.path}: ${dialFailure(error)}`, { cause: error }),
        );
      try {
        const request = this.open(outgoing);
        request.on('timeout', () => request.destroy(new Error('the connection timed out')));
        request.on('error', fail);
        request.on('response', resolve);
        write(request).catch((error: unknown) => request.destroy(isError(error) ? error : undefined));
      } catch (error) {
        fail(error);
      }
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#http.destroy();
    this.#https.destroy();
  }
}

export interface Answer {
  readonly status: number;
  readonly text: Buffer;
}

/** Reads a whole body. @throws PeerError if it is longer than `limitBytes`, or if the connection is lost */
export async function readAll(response: IncomingMessage, limitBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of response) {
      if (!Buffer.isBuffer(chunk)) continue;
      length += chunk.length;
      if (length > limitBytes) throw new PeerError('malformed', `a body is longer than ${limitBytes} bytes`);
      chunks.push(chunk);
    }
  } catch (error) {
    if (error instanceof PeerError) throw error;
    throw new PeerError('unreachable', messageOf(error), { cause: error });
  }
  return Buffer.concat(chunks);
}
