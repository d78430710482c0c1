import { Deadline, rawText, sharedSignal } from '../base/index.ts';
import type { CallBounds, Client } from '../client/index.ts';
import { EtcdError, toEtcdError } from './errors.ts';
import type { CallOptions } from './options.ts';
import { RetryQueue } from './retry-queue.ts';
import { isTraced, trace } from './tracing.ts';

interface Request {
  readonly method: string;
  readonly key?: Uint8Array | undefined;
  readonly isWrite?: boolean;
}

/** What all namespaces and codecs of one `connect` share. */
export class Connection {
  readonly client: Client;
  readonly timeoutMs: number;
  readonly retries = new RetryQueue();
  /** The leases of locks and elections that were released while etcd was unavailable. */
  readonly abandonedLeases = new Set<bigint>();
  readonly #closed = new AbortController();

  constructor(client: Client, timeoutMs: number) {
    this.client = client;
    this.timeoutMs = timeoutMs;
  }

  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  bounds({ signal, timeoutMs = this.timeoutMs }: CallOptions = {}): CallBounds & { readonly deadline: Deadline } {
    return { deadline: Deadline.after(timeoutMs), ...sharedSignal(signal) };
  }

  /** Sends a request. @throws EtcdError, or the reason of the signal */
  async call<T>(
    request: Request,
    options: CallOptions,
    send: (client: Client, bounds: CallBounds) => Promise<T>,
  ): Promise<T> {
    try {
      return await this.send(request, options, send);
    } catch (error) {
      throw toEtcdError(error, options.signal, request.isWrite ? request.method : undefined);
    }
  }

  /** Like `call`, for code of the client that handles its errors. @throws ClientError */
  send<T>(
    { method, key }: Request,
    options: CallOptions,
    send: (client: Client, bounds: CallBounds) => Promise<T>,
  ): Promise<T> {
    const { client } = this;
    if (!isTraced()) return send(client, this.bounds(options));
    return trace({ method, key: key && rawText(key), endpoints: client.endpoints }, () =>
      send(client, this.bounds(options)),
    );
  }

  close(): void {
    this.client.close();
    this.#closed.abort(new EtcdError('unavailable', 'the client is closed'));
  }
}
