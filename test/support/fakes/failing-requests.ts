/** Fails one request of a client that talks to a real server. */
import { type Client, ClientError } from '../../../src/client/index.ts';
import { StatusCode } from '../../../src/protocol/grpc/index.ts';

const error = (message: string, code: number) => () => new ClientError('rpc', message, { code });

export const REQUEST_FAULTS = {
  refused: { isApplied: false, error: error('etcdserver: permission denied', StatusCode.PermissionDenied) },
  'timed out': { isApplied: false, error: error('etcdserver: request timed out', StatusCode.Unavailable) },
  'applied without an answer': {
    isApplied: true,
    error: error('error reading from server: EOF', StatusCode.Unavailable),
  },
  'applied with NOSPACE': {
    isApplied: true,
    error: error('etcdserver: mvcc: database space exceeded', StatusCode.ResourceExhausted),
  },
  'applied, and timed out behind a proxy': {
    isApplied: true,
    error: error('etcdserver: request timed out', StatusCode.Unknown),
  },
};

export type RequestFault = keyof typeof REQUEST_FAULTS;

/** Streams and local functions, which do not return one answer. */
const NOT_UNARY = /^(snapshot|keepAlive|rangeStream)$/;

/** Counts the requests of all clients that it wraps. */
export class FailingRequests {
  /** The methods that were called, such as `put`. */
  readonly methods: string[] = [];
  readonly #plan: { readonly method: string; readonly nth: number; readonly fault: RequestFault } | undefined;

  /** @param plan `nth` counts the calls of that method from 1, because the number of other requests may vary */
  constructor(plan?: { readonly method: string; readonly nth: number; readonly fault: RequestFault }) {
    this.#plan = plan;
  }

  wrap(client: Client): Client {
    return new Proxy(client, {
      get: (target, name) => {
        const value = Reflect.get(target, name);
        if (['kv', 'lease', 'cluster', 'maintenance'].includes(String(name))) return this.#wrapApi(value);
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });
  }

  #wrapApi(api: Record<string, (...args: unknown[]) => unknown>): object {
    const get =
      (_: object, method: string) =>
      (...args: unknown[]) => {
        const send = () => api[method]!(...args);
        return NOT_UNARY.test(method) ? send() : this.#send(method, send);
      };
    return new Proxy({}, { get });
  }

  async #send(method: string, send: () => unknown): Promise<unknown> {
    this.methods.push(method);
    const plan = this.#plan;
    if (plan?.method !== method || this.methods.filter((each) => each === method).length !== plan.nth) return send();
    const fault = REQUEST_FAULTS[plan.fault];
    if (fault.isApplied) await send();
    throw fault.error();
  }
}
