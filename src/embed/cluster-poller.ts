import { sleep } from '../base/index.ts';
import type { ClusterEnvironment } from './cluster-environment.ts';
import { StartError } from './options.ts';

const POLL_MS = 2;
const STUCK_POLL_MS = 500;
const DEFAULT_TIMEOUT_MS = 10_000;

/** Waits for a condition in a cluster. Stopping the cluster cancels the wait. */
export class ClusterPoller {
  readonly #environment: ClusterEnvironment;
  #isOver = false;
  readonly #waiting = new Set<(error: Error) => void>();

  constructor(environment: ClusterEnvironment) {
    this.#environment = environment;
  }

  /** Rejects all pending waits. Called when the cluster is stopped. */
  end(): void {
    this.#isOver = true;
    for (const reject of this.#waiting) reject(new StartError('the cluster was stopped'));
    this.#waiting.clear();
  }

  /**
   * Waits for work that a killed member may never finish. The members' own timeouts do not expire on a virtual clock that
   * stands still, so there the wait also ends when nothing has happened for DEFAULT_TIMEOUT_MS of real time.
   * @param failure the beginning of the error message, such as "member m1 did not answer"
   * @throws StartError when the cluster is stopped or stands still
   */
  unlessStuck<Result>(work: Promise<Result>, failure: string): Promise<Result> {
    const { clock } = this.#environment;
    let timer: NodeJS.Timeout | undefined;
    let fail: (error: Error) => void;
    return new Promise<Result>((resolve, reject) => {
      fail = reject;
      this.#waiting.add(fail);
      work.then(resolve, reject);
      if (this.#isOver) this.end();
      if (!clock.isVirtual) return;
      let seen = clock.progress;
      let idleChecks = 0;
      timer = setInterval(() => {
        const { progress } = clock;
        idleChecks = progress !== undefined && progress === seen ? idleChecks + 1 : 0;
        seen = progress;
        if (idleChecks * STUCK_POLL_MS >= DEFAULT_TIMEOUT_MS) reject(this.#timeout(failure, DEFAULT_TIMEOUT_MS));
      }, STUCK_POLL_MS);
    }).finally(() => {
      clearInterval(timer);
      this.#waiting.delete(fail);
    });
  }

  /**
   * Calls `condition` until it returns a value. The timeout is in real time, even if the cluster has a virtual clock.
   * @param failure the beginning of the error message, such as "no member became leader"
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
      if (performance.now() > endMs) throw this.#timeout(failure, timeoutMs);
      await sleep(POLL_MS);
    }
  }

  #timeout(failure: string, timeoutMs: number): StartError {
    const { clock, log } = this.#environment;
    const hint = clock.isVirtual ? '; time stands still until clock.advance() is called' : '';
    return new StartError(`${failure} within ${timeoutMs} ms${hint}`, { cause: log.asCause() });
  }
}
