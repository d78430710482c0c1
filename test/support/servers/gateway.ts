/**
 * A small client for etcd's JSON gateway. Tests prepare and inspect servers through it, so that they depend on neither
 * of the tools being compared.
 */
import { request as httpRequest, Agent as HttpAgent } from 'node:http';
import { request as httpsRequest, Agent as HttpsAgent } from 'node:https';

/** The request timeout. It is long enough for an election and a slow disk on a busy machine. */
const ANSWER_MS = 30_000;

export interface GatewayTls {
  readonly ca: string;
  readonly cert?: string;
  readonly key?: string;
}

export interface GatewayUser {
  readonly name: string;
  readonly password: string;
}

/** The gateway writes 64-bit numbers as strings, so nothing is lost in JSON. */
export interface Header {
  readonly revision: string;
  readonly raft_term: string;
  readonly member_id: string;
}

export class Gateway {
  /** The token that is sent with each call. */
  token: string | undefined;
  readonly #url: string;
  readonly #agent: HttpAgent | HttpsAgent;
  #api = 'v3';

  /** `endpoint` is host:port. */
  constructor(endpoint: string, tls?: GatewayTls) {
    this.#url = `${tls ? 'https' : 'http'}://${endpoint}`;
    this.#agent = tls ? new HttpsAgent({ keepAlive: true, ...tls }) : new HttpAgent({ keepAlive: true });
  }

  async health(): Promise<boolean> {
    return (await this.#send('GET', '/health')).status === 200;
  }

  /** The version that the members have agreed on, or `not_decided`. */
  async clusterVersion(): Promise<string> {
    const { etcdcluster }: { etcdcluster: string } = JSON.parse((await this.#send('GET', '/version')).text);
    return etcdcluster;
  }

  /** Posts to /v3/<path> and returns the answer; throws with the server's message on failure. */
  async call<Answer extends object = object>(path: string, body: object = {}): Promise<Answer> {
    const api = this.#api;
    const route = api === 'v3beta' ? path.replace(/^lease\/(leases|revoke|timetolive)/, 'kv/$&') : path;
    const { status, text } = await this.#send('POST', `/${api}/${route}`, JSON.stringify(body));
    // etcd 3.3 has the gateway at /v3beta only, with other paths for leases.
    if (api === 'v3' && text.startsWith('404 page not found')) {
      this.#api = 'v3beta';
      return this.call(path, body);
    }
    if (status !== 200) throw new Error(`${path}: HTTP ${status}: ${text.trim()}`);
    const answer: Answer = JSON.parse(text);
    return answer;
  }

  /** Sends further calls as this user. */
  async login(user: GatewayUser): Promise<void> {
    this.token = (await this.call<{ token: string }>('auth/authenticate', user)).token;
  }

  /** The value of a metric without labels. */
  async metric(name: string): Promise<number> {
    const { text } = await this.#send('GET', '/metrics');
    const value = text.split('\n').find((line) => line.startsWith(`${name} `));
    if (value === undefined) throw new Error(`there is no metric ${name}`);
    return Number(value.slice(name.length));
  }

  close(): void {
    this.#agent.destroy();
  }

  #send(method: string, path: string, body = ''): Promise<{ status: number; text: string }> {
    const request = this.#url.startsWith('https') ? httpsRequest : httpRequest;
    const headers = this.token === undefined ? {} : { authorization: this.token };
    return new Promise((resolve, reject) => {
      const sent = request(
        this.#url + path,
        { method, agent: this.#agent, headers, timeout: ANSWER_MS },
        (response) => {
          const chunks: Buffer[] = [];
          response.on('data', (chunk: Buffer) => chunks.push(chunk));
          response.on('error', reject);
          response.on('end', () => {
            resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() });
          });
        },
      );
      sent.on('timeout', () => sent.destroy(new Error(`${path}: no answer within ${ANSWER_MS} ms`)));
      sent.on('error', reject);
      sent.end(body);
    });
  }
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
