import type { ClientConfig } from './config.ts';
import type { BadEndpoint, Endpoint } from './endpoints/endpoints.ts';
import { type Explanation, explanationLines } from './errors.ts';
import type { MemberAccess, SharedDiagnosis, Situation } from './explain/index.ts';

type GrpcAccess = Omit<MemberAccess, 'health' | 'metrics'>;

/** Collects the client's current state, from which explain/ derives the explanations of an error. */
export class DiagnosticContext {
  readonly #config: ClientConfig;
  readonly #endpoints: readonly (Endpoint | BadEndpoint)[];
  readonly #access: GrpcAccess;
  #quorum: SharedDiagnosis<Situation['quorum']> | undefined;

  constructor(config: ClientConfig, endpoints: readonly (Endpoint | BadEndpoint)[], access: GrpcAccess) {
    this.#config = config;
    this.#endpoints = endpoints;
    this.#access = access;
  }

  async quorum(): Promise<Situation['quorum']> {
    // Without a connection there is nobody to ask, and the limited diagnoses are saved for later.
    if (!this.#access.nodes.some(({ isConnected }) => isConnected)) return undefined;
    const explain = await import('./explain/index.ts');
    // A call that succeeds may mean that the quorum is back.
    this.#quorum ??= new explain.SharedDiagnosis(() => this.#access.successes());
    return this.#quorum.find(() => explain.askQuorum({ ...this.#access, ...explain.overHttp(this.#config) }));
  }

  now(): Situation {
    const { user, jwt, tls, variables, tunnel, redirects } = this.#config;
    const endpoints = new Set([...this.#endpoints, ...this.#access.nodes.map(({ endpoint }) => endpoint)]);
    return {
      endpoints: Array.from(endpoints, (endpoint) => {
        const node = this.#access.nodes.find((candidate) => candidate.endpoint === endpoint);
        return { endpoint, failure: node?.failure, isConnected: node?.isConnected ?? false };
      }),
      tls,
      variables,
      tunnel,
      redirects,
      userName: jwt === undefined && user?.name !== '' ? user?.name.replace(/:.*/s, ':***') : undefined,
      lacksPassword: jwt === undefined && user !== undefined && user.password === '',
      usesJwt: jwt !== undefined,
    };
  }
}

/** Reports why calls are waiting, each time the reasons change. */
export class WaitingNotice {
  readonly #situation: DiagnosticContext;
  readonly #report: (explanations: readonly Explanation[]) => void;
  #reported = '';

  constructor(situation: DiagnosticContext, report: (explanations: readonly Explanation[]) => void) {
    this.#situation = situation;
    this.#report = report;
  }

  /**
   * Call this when no call is waiting any more. The next waiting call is then reported, even if it waits for the same
   * reasons as the last one.
   */
  reset(): void {
    this.#reported = '';
  }

  async update(): Promise<void> {
    const { explainEndpoints, withPeerPorts } = await import('./explain/index.ts');
    const quorum = await this.#situation.quorum();
    const explanations = explainEndpoints({ ...(await withPeerPorts(this.#situation.now())), quorum });
    const text = JSON.stringify(explanationLines(explanations));
    if (text === this.#reported) return;
    this.#reported = text;
    this.#report(explanations);
  }
}
