import { type Clock, systemClock } from '../../../base/index.ts';
import { KubectlError } from './errors.ts';
import type { Forward, Kubectl } from './kubectl.ts';

const FIRST_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 4000;
/** A failure older than this is not reported as the cause of a new failure, and does not lengthen the back-off. */
const RECENT_MS = 10_000;

interface Failure {
  readonly error: KubectlError;
  readonly atMs: number;
  readonly backoffMs: number;
}

/**
 * Runs one `kubectl port-forward` for each pod and port. kubectl exits when the pod refuses a connection, so it is
 * started again when the port is next needed.
 */
export class Forwards {
  readonly #kubectl: Pick<Kubectl, 'forward'>;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #forwards = new Map<string, Promise<Forward>>();
  readonly #failures = new Map<string, Failure>();

  constructor(kubectl: Pick<Kubectl, 'forward'>, clock: Pick<Clock, 'nowMs'> = systemClock) {
    this.#kubectl = kubectl;
    this.#clock = clock;
  }

  /**
   * Returns the local port that is forwarded to a pod's port.
   * @throws {KubectlError} if kubectl fails. For a short time after a failure, the same error is thrown without a new
   * attempt, so that the client tries another member.
   */
  async localPort(pod: string, port: number): Promise<number> {
    const id = `${pod}:${port}`;
    const failure = this.#recent(id);
    if (failure !== undefined && this.#clock.nowMs() < failure.atMs + failure.backoffMs) throw failure.error;
    const forward = this.#forwards.getOrInsertComputed(id, () => this.#start(id, pod, port));
    return (await forward).localPort;
  }

  /** Stops a port-forward. If it is still starting, it is stopped as soon as it is open. */
  close(pod: string, port: number): void {
    this.#forwards.get(`${pod}:${port}`)?.then(
      (forward) => forward.stop(),
      () => undefined,
    );
  }

  recentFailure(pod: string, port: number): KubectlError | undefined {
    return this.#recent(`${pod}:${port}`)?.error;
  }

  async #start(id: string, pod: string, port: number): Promise<Forward> {
    try {
      const forward = await this.#kubectl.forward(pod, port);
      void forward.ended.then((error) => this.#fail(id, error));
      return forward;
    } catch (error) {
      if (error instanceof KubectlError) this.#fail(id, error);
      throw error;
    }
  }

  #fail(id: string, error: KubectlError): void {
    const previous = this.#recent(id);
    const backoffMs = previous === undefined ? FIRST_BACKOFF_MS : Math.min(2 * previous.backoffMs, MAX_BACKOFF_MS);
    this.#forwards.delete(id);
    this.#failures.set(id, { error, atMs: this.#clock.nowMs(), backoffMs });
  }

  #recent(id: string): Failure | undefined {
    const failure = this.#failures.get(id);
    return failure !== undefined && this.#clock.nowMs() - failure.atMs < RECENT_MS ? failure : undefined;
  }
}
