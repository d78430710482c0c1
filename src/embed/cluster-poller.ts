import type { ClusterEnvironment } from './cluster-environment.ts';
import { StartError } from './options.ts';

const POLL_MS = 2;
const DEFAULT_TIMEOUT_MS = 10_000;

/** Waits until something holds in a cluster, until the cluster is stopped. */
export class ClusterPoller {
  readonly #environment: ClusterEnvironment;
  #isOver = false;
  readonly #waiting = new Set<(error: Error) => void>();

  constructor(environment: ClusterEnvironment) {
    this.#environment = environment;
  }

  /** Ends all waiting: the cluster was stopped. */
  end(): void {
    this.#isOver = true;
    for (const reject of this.#waiting) reject(new StartError('the cluster was stopped'));
    this.#waiting.clear();
  }

  /** Waits for work that a killed member may never finish. @throws StartError when the cluster is stopped */
  unlessStopped<Result>(work: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.#waiting.add(reject);
      work.finally(() => this.#waiting.delete(reject)).then(resolve, reject);
      if (this.#isOver) this.end();
    });
  }

  /**
   * Calls `condition` until it returns something. Measures real time, whatever clock the cluster has.
   * @param failure what did not happen
   * @throws StartError after `timeoutMs`
   */
  async waitFor<Result>(
    condition: () => Result | undefined | Promise<Result | undefined>,
    failure: string,
    timeoutMs = DEFAULT_TIMEOUT_MS,
  ): Promise<Result> {
    const endMs = performance.now() + timeoutMs;
    for (;;) {
      const result = await condition();
      if (result !== undefined) return result;
      if (this.#isOver) throw new StartError('the cluster was stopped');
      if (performance.now() > endMs) {
        const { clock, log } = this.#environment;
        const hint = clock.isVirtual ? '; time stands still until clock.advance() is called' : '';
        throw new StartError(`${failure} within ${timeoutMs} ms${hint}`, { cause: log.asCause() });
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }
}
