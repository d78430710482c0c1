/** Chooses the endpoint for each request, and decides when another endpoint may be tried. */
import { STATUS_CODES } from 'node:http';
import { Deadline, quote } from '../../base/index.ts';
import type { ClientConfig } from '../config.ts';
import { type Endpoint, readEndpoints } from '../endpoints/endpoints.ts';
import { EndpointFailure, TimedOut, Unavailable, V2Error } from './errors.ts';
import { type Answer, DEADLINE_EXCEEDED, exchange, type ExchangeOptions } from './exchange.ts';
import type { V2Request } from './request.ts';

interface ClientOptions {
  /** The time for one endpoint to begin its answer, and the time for a request on all endpoints. Either may be Infinity. */
  readonly headerTimeoutMs: number;
  readonly totalTimeoutMs: number;
  readonly debug?: ((line: string) => void) | undefined;
}

const MAX_REDIRECTS = 10;

const MAY_BE_APPLIED = {
  cause: 'the change may have been applied',
  hint: 'check its result before you repeat it',
};

export class V2Client {
  readonly #config: ClientConfig;
  readonly #options: ClientOptions;
  /** The endpoint that has answered last comes first. */
  #urls: readonly string[] = [];

  constructor(config: ClientConfig, options: ClientOptions) {
    this.#config = config;
    this.#options = options;
    this.useEndpoints(config.endpoints);
  }

  /** The endpoints without any passwords. */
  get endpoints(): string[] {
    return readEndpoints(this.#urls, false).map(({ text }) => text);
  }

  useEndpoints(urls: readonly string[]): void {
    const [preferred] = this.#urls;
    this.#urls = withFirst(
      urls.filter((url) => url.trim() !== ''),
      preferred,
    );
    if (this.#urls.length === 0) throw new V2Error('client: no endpoints available');
  }

  /**
   * Tries the endpoints in turn. A change goes to the next endpoint only if it has certainly not reached the last one.
   * @throws V2Error
   */
  async send(request: V2Request, signal?: AbortSignal): Promise<Answer> {
    const { headerTimeoutMs, totalTimeoutMs } = this.#options;
    const extraMs = request.triesAll && headerTimeoutMs < Infinity ? headerTimeoutMs * this.#urls.length : 0;
    const deadline = request.watchSockets ? Deadline.never : Deadline.after(totalTimeoutMs + extraMs);
    const failures: EndpointFailure[] = [];
    let isInDoubt = false;
    for (const url of this.#urls) {
      try {
        const answer = await this.sendTo(url, request, { totalTimeoutMs: deadline.remainingMs(), signal });
        if (answer.status >= 500) throw serverFailure(answer);
        this.#urls = withFirst(this.#urls, url);
        return answer;
      } catch (error) {
        if (!(error instanceof EndpointFailure) || signal?.aborted) throw error;
        failures.push(error);
        isInDoubt ||= request.method !== 'GET' && error.progress === 'sent';
        const all = new Unavailable(failures, isInDoubt ? [MAY_BE_APPLIED] : []);
        if (error.message === DEADLINE_EXCEEDED) throw new TimedOut(error.message, all.explanations);
        if (isInDoubt && !request.isRepeatable) throw all;
      }
    }
    throw new Unavailable(failures, isInDoubt ? [MAY_BE_APPLIED] : []);
  }

  /**
   * Sends a request to one URL, and follows redirects. A path in the URL is a prefix, as behind a reverse proxy.
   * @throws EndpointFailure
   */
  async sendTo(url: string, request: V2Request, changes: Partial<ExchangeOptions>): Promise<Answer> {
    const options = { ...this.#options, reach: this.#config, user: this.#config.user, ...changes };
    const [, origin = url, prefix = ''] = /^(https?:\/\/[^/]*)(.*?)\/*$/i.exec(url) ?? [];
    const first = this.#endpointAt(origin);
    let [endpoint, path] = [first, prefix + request.path];
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      this.#options.debug?.(curlLine(endpoint.text + path, request));
      const keepsLogin = endpoint.serverName === first.serverName && (endpoint.secure || !first.secure);
      const answer = await exchange(
        endpoint,
        { ...request, path },
        keepsLogin ? options : { ...options, user: undefined },
      );
      const { location } = answer.headers;
      if (Math.floor(answer.status / 100) !== 3 || !location || !URL.canParse(location, endpoint.text)) return answer;
      const next = new URL(location, endpoint.text);
      [endpoint, path] = [this.#endpointAt(next.origin), next.pathname + next.search];
    }
    throw new EndpointFailure('sent', 'client: too many redirects');
  }

  #endpointAt(url: string): Endpoint {
    const [endpoint = { text: url, problem: 'it is empty' }] = readEndpoints([url], this.#config.tls !== undefined);
    if (!('problem' in endpoint)) return endpoint;
    throw new EndpointFailure('unconnected', `invalid endpoint ${quote(endpoint.text)}: ${endpoint.problem}`);
  }
}

const withFirst = (urls: readonly string[], first: string | undefined): string[] =>
  urls.toSorted((a, b) => Number(b === first) - Number(a === first));

function serverFailure({ endpoint, status, text }: Answer): EndpointFailure {
  const problem =
    status === 500 || status === 503 ? 'has no leader' : `returns server error [${STATUS_CODES[status] ?? ''}]`;
  const cause = `the answer has status ${status}, and begins with ${quote(text.slice(0, 120))}`;
  return new EndpointFailure('sent', `client: etcd member ${endpoint} ${problem}`, [{ endpoint, cause }]);
}

function curlLine(url: string, { method, body }: V2Request): string {
  const data = body?.text.replace(/"password":"(?:[^"\\]|\\.)*"/, '"password":"***"');
  return `cURL Command: curl -X ${method} ${url}${data === undefined ? '' : ` -d ${quote(data)}`}`;
}
